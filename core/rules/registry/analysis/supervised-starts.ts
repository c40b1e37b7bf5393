/** Determines how a process with a cluster-wide name is started: on every node, or on demand. */

import { roleOf } from '../../../analysis/sources/file-role';
import { lookUpDefinitionData, perModule } from '../../../analysis/summaries/descriptions';
import { codeAround } from '../../../analysis/summaries/project-code';
import { calledFunction, definitionOf, dependenciesInFileOf, resultsOfFunction } from '../../../analysis/values/data-flow';
import { constantOf, optionsIn } from '../../../analysis/values/evaluation/evaluate';
import { atomsIn, callsIn, callsTo, exprsAt, type FileFacts, findFunction, functionClauseOf, type ModuleDef } from '../../../elixir/facts';
import { type Call, descendants, isAtom, labelOf } from '../../../elixir/ir';
import { singletonModules } from '../../../libraries/functions';
import { childListFunctions, childrenIn } from '../../../project/children';
import { restartModeOf, type StartedChild, startedOnDemand } from '../../../project/on-demand';
import type { ChildPlace, ProjectFacts } from '../../../project/project';
import { resultWhenNameTaken } from '../../../project/usage/already-started';
import { lookupOf, nameSharingOf } from '../../../project/usage/cluster-names';
import { isOneOf } from '../../../text/one-of';
import { contains, type Range } from '../../../text/positions';

/** Returns where supervisors list the module as a child, outside tests and singleton wrappers. Every node is assumed to start these. */
export function staticChildren(project: ProjectFacts, module: string): readonly ChildPlace[] {
  return (project.children.get(module) ?? []).filter((place) => roleOf(place.path) !== 'test' && !isUnderSingleton(project, place));
}

/** Whether the child, or one of the supervisors above it, runs on one node of the cluster. */
function isUnderSingleton(project: ProjectFacts, place: ChildPlace, hops = 3): boolean {
  const wrapped = singletonModules.flatMap((name) => project.children.get(name) ?? []);
  if (wrapped.some((w) => w.path === place.path && contains(w.range, place.range))) return true;
  const above = place.supervisor && hops > 0 ? (project.children.get(place.supervisor) ?? []) : [];
  return above.length > 0 && above.every((each) => isUnderSingleton(project, each, hops - 1));
}

/** Returns the offsets of child specs that are templates of a `:simple_one_for_one` supervisor, and so are not started at boot. */
export const simpleOneForOneSpecsIn = (file: FileFacts): readonly number[] =>
  callsTo(file, childListFunctions)
    .filter(({ args }) => constantOf(file, optionsIn(file, args[1]).get('strategy')) === ':simple_one_for_one')
    .flatMap(({ args: [children] }) => (children ? dependenciesInFileOf(file, children).map(({ range }) => range.start) : []));

/** Returns the offsets of child specs whose argument is the same on every node. */
export const childrenWithSharedArgumentIn = (file: FileFacts) =>
  childrenIn(file)
    .flatMap(({ range }) => exprsAt(file, range))
    .flatMap((e) => (e.kind === 'tuple' && e.items[1] && nameSharingOf(file, e.items[1]) === 'same' ? e.range.start : []));

/** Whether only child specs start the module, and each is a literal without the option. A setting or a call may supply any option. */
export function isNeverPassed(option: string, module: ModuleDef, project: ProjectFacts): boolean {
  const { code } = project;
  const lacksOption = ({ path, range }: ChildPlace): boolean =>
    code.gatherIn(path, literalChildrenIn).some(({ start, labels }) => start === range.start && !labels.includes(option));
  const hasOtherStart = code.mayCall(`${module.name}.start_link`) || startedOnDemand(code).some((child) => child.module === module.name);
  return !hasOtherStart && !findFunction(module, 'child_spec', 1) && staticChildren(project, module.name).every(lacksOption);
}

const literalChildrenIn = (file: FileFacts) =>
  childrenIn(file).flatMap(({ range }) => {
    const parts = exprsAt(file, range).flatMap((e) => [...descendants(e)]);
    return parts.some(({ kind }) => isOneOf(kind, 'call', 'variable', 'attribute'))
      ? []
      : { start: range.start, labels: parts.map(labelOf) };
  });

/** Finds an on-demand start of the module whose supervisor would restart the process after it loses a name conflict. */
export function findRestartedOnDemandChild(
  file: FileFacts,
  module: string,
  registry: string,
  shared: 'same' | 'given',
  project: ProjectFacts | undefined,
): StartedChild | undefined {
  const code = codeAround(file, project);
  const { restart, trapsExits, takesConflict } = lookUpDefinitionData(file, code, module, conflictHandlingByModule) ?? {};
  const started = startedOnDemand(code).filter((child) => child.module === module);
  // If the process traps exits, Horde's conflict signal is only a message. The process keeps running, or stops with a reason that restarts
  // only a permanent child.
  const isTold = registry !== ':global' && trapsExits;
  return started.find((child) => {
    const mode = child.restart ?? restart;
    if (mode === 'temporary' || (isTold && (mode === 'transient' || !takesConflict))) return false;
    // Without Horde, a generated per-process name is started only once, unless the code itself expects a duplicate.
    return (
      child.isTakenOver ||
      shared === 'same' ||
      code.gatherIn(child.path, clausesExpectingDuplicateIn).some((range) => contains(range, child.range))
    );
  });
}

export const conflictHandlingByModule = (file: FileFacts) =>
  perModule(file, (module) => ({
    restart: restartModeOf(module),
    trapsExits: atomsIn(module, file).has('trap_exit'),
    takesConflict: atomsIn(module, file).has('name_conflict'),
    failsIfTaken: callsIn(file, module).some((call) => call.name === 'start_link' && resultWhenNameTaken(file, call)?.kind === 'error'),
    passesName: startsWithGivenName(file, module).length > 0,
  }));

/**
 * Returns the ranges of clauses that expect the process to be running already (a lookup or `:already_started`), and of their local callees.
 */
function clausesExpectingDuplicateIn(file: FileFacts): readonly Range[] {
  const signs = file.exprs.filter((e) => isAtom(e, 'already_started') || (e.kind === 'call' && lookupOf(file, e)));
  const clauses = [...new Set(signs.flatMap((e) => functionClauseOf(file, e) ?? []))];
  const called = clauses.flatMap((clause) => callsIn(file, clause)).flatMap((call) => calledFunction(file, call)?.clauses ?? []);
  return [...clauses, ...called].map(({ clause }) => clause.range);
}

/**
 * Returns the `start_link` tail calls in the module's `start_link/1` that may pass on the caller's name: their last argument is a variable,
 * or has a `name:` read from options.
 */
export const startsWithGivenName = (file: FileFacts, module: ModuleDef): readonly Call[] =>
  resultsOfFunction(findFunction(module, 'start_link', 1)).filter((e): e is Call => e.kind === 'call' && mayPassCallersName(file, e));

function mayPassCallersName(file: FileFacts, call: Call): boolean {
  const last = call.name === 'start_link' ? call.args.at(-1) : undefined;
  if (!last || last.kind === 'variable') return last !== undefined;
  const name = optionsIn(file, last).get('name');
  const given = name && definitionOf(file, name);
  return isAtom(
    given?.kind === 'access' ? given.key : given?.kind === 'call' && given.module === 'Keyword' ? given.args[1] : undefined,
    'name',
  );
}
