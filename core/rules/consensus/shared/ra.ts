/** `:ra`: which modules are state machines, and what runs inside their deterministic part. */

import { calledFunction, definitionOf } from '../../../analysis/values';
import { ancestorsOf, callsTo, type FileFacts, type FunctionClause, findFunction, type ModuleDef } from '../../../elixir/facts';
import { type Call, descendants, type Expr, tagOf } from '../../../elixir/ir';
import { argumentOf, functionsThat } from '../../../libraries/functions';
import { machineTags } from '../../../libraries/ra';
import type { ProjectContext } from '../../../project/project';

/** Modules that are `:ra` machines: by behaviour, or named as one where a server is started in this file or the project. */
export function machinesIn(file: FileFacts, context: ProjectContext): readonly ModuleDef[] {
  const isStarted = (name: string): boolean =>
    [...startedMachines(file), ...(context.project?.code.gather([':module,', /:ra\b/], startedMachines) ?? [])].includes(name);
  return file.modules.filter((m) => findFunction(m, 'apply', 3) && (m.behaviours.includes(':ra_machine') || isStarted(m.name)));
}

/** Modules of `{:module, Machine, config}` in calls that start `:ra` servers. */
function startedMachines(file: FileFacts): readonly string[] {
  const names = new Set<string>();
  for (const call of callsTo(file, [':ra.start_cluster', ':ra.start_or_restart_cluster', ':ra.start_server'])) {
    for (const arg of call.args) {
      const [tag, module] = arg.kind === 'tuple' ? arg.items : [];
      if (tag?.kind === 'atom' && tag.value === 'module' && module?.kind === 'alias') names.add(module.name);
    }
  }
  return [...names];
}

/** Everything that runs on each replica when a command is applied: calls in the clauses of `apply/3` and in the functions of the module that they call. */
function appliedCalls(file: FileFacts, machine: ModuleDef): readonly Call[] {
  const found: Call[] = [];
  const seen = new Set<FunctionClause>();
  const pending: FunctionClause[] = [...(findFunction(machine, 'apply', 3)?.clauses ?? [])];
  for (let clause = pending.pop(); clause; clause = pending.pop()) {
    if (seen.has(clause)) continue;
    seen.add(clause);
    for (const e of descendants(clause.clause)) {
      if (e.kind !== 'call' || isInEffect(file, e)) continue;
      found.push(e);
      const def = calledFunction(file, e);
      if (def?.module === machine) pending.push(...def.clauses);
    }
  }
  return found.sort((a, b) => a.range.start - b.range.start || a.id - b.id);
}

/** The same calls by what is wrong with them, so that one cause is told once. */
export function appliedCallsBy<Cause>(
  file: FileFacts,
  machine: ModuleDef,
  causeOf: (call: Call) => Cause | undefined,
): Map<Cause, [Call, ...Call[]]> {
  const groups = new Map<Cause, [Call, ...Call[]]>();
  for (const call of appliedCalls(file, machine)) {
    const cause = causeOf(call);
    if (cause === undefined) continue;
    const group = groups.get(cause);
    if (group) group.push(call);
    else groups.set(cause, [call]);
  }
  return groups;
}

/** Inside a function that is put into an effect, such as `{:log, indexes, fn … end}`: the leader runs it, once. */
function isInEffect(file: FileFacts, e: Expr): boolean {
  let inFunction = false;
  for (const ancestor of ancestorsOf(file, e)) {
    if (ancestor.kind === 'fn') inFunction = true;
    else if (inFunction && ancestor.kind === 'tuple') {
      const [tag] = ancestor.items;
      if (tag?.kind === 'atom' && /^(?:log|log_ext|mod_call|aux)$/.test(tag.value)) return true;
    }
  }
  return false;
}

/** Starts of clusters and servers that are given the machine and, behind it, the first members. */
function raStarts(file: FileFacts): readonly { readonly machine: Expr; readonly members: Expr }[] {
  return callsTo(file, functionsThat('starts voters')).flatMap((call) => {
    const members = argumentOf(call, 'members');
    const machine = members && call.args[call.args.indexOf(members) - 1];
    return members && machine && machineTags.includes(tagOf(definitionOf(file, machine)) ?? '') ? [{ machine, members }] : [];
  });
}

/** The last element of `{:module, Machine, config}` wherever a server is given one, with what is written there. */
export function machineArguments(file: FileFacts): readonly Expr[] {
  const machines = raStarts(file).map(({ machine }) => machine);
  for (const e of file.exprs) {
    if (e.kind === 'pair' && e.key.kind === 'atom' && e.key.value === 'machine') machines.push(e.value);
  }
  const found = machines.flatMap((machine) => {
    const value = definitionOf(file, machine);
    const [tag, module, config] = value.kind === 'tuple' && value.items.length === 3 ? value.items : [];
    return config && tag?.kind === 'atom' && tag.value === 'module' && (module?.kind === 'alias' || module?.kind === 'atom')
      ? [config]
      : [];
  });
  return [...new Set(found)];
}

/** Where the first members of a cluster are given: to a start, or as `initial_members:` in the configuration of a server. */
export function firstMembers(file: FileFacts): readonly Expr[] {
  const given = raStarts(file).map(({ members }) => members);
  if (!file.calls.has(':ra.start_server') && !file.calls.has(':ra.start_cluster')) return given;
  const configured = file.exprs.flatMap((e) =>
    e.kind === 'pair' && e.key.kind === 'atom' && e.key.value === 'initial_members' ? [e.value] : [],
  );
  return [...given, ...configured];
}

export const isScript = (path: string): boolean => path.endsWith('.exs') || /(?:^|\/)(?:test|bench)\//.test(path);
