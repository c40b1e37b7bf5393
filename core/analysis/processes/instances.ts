/** Infers how many processes run a module's callbacks, from the name that it registers and from where it is started. */

import { ancestorsOf, callsIn, collect, type FileFacts, moduleOf, parentOf } from '../../elixir/facts';
import { type Call, descendants, type Expr, isAlias, isAtom } from '../../elixir/ir';
import { clusterRegistryModules, modulesWithEffect, restartsOnOtherNode, singletonModules } from '../../libraries/functions';
import { isOneOf } from '../../text/one-of';
import { stepsIn } from '../calls/call-graph';
import { hasClusterRegistryName } from '../nodes/cluster-registry';
import { registerDerive } from '../sources/file-queries';
import { lastPart } from '../sources/project-sources';
import { perModule } from '../summaries/descriptions';
import type { Code } from '../summaries/project-code';
import { definitionOf } from '../values/data-flow';
import { optionsIn } from '../values/evaluation/evaluate';
import { mayComeFrom } from '../values/origins';
import { defaultProcessNameOf } from '../values/process-state';

export interface InstanceScope {
  /** The scope that has one instance. `some nodes` means that the code does not show which nodes run one. */
  readonly per: 'cluster' | 'node' | 'some nodes';
  /** Whether there is one instance per key, because the registered name has a variable part. */
  readonly isKeyed: boolean;
}

/** Returns how many instances of the module's process run, or undefined if the code does not show it. */
export function instancesOf(code: Code, module: string, hops = 2): InstanceScope | undefined {
  const taken = code.gatherAt(module, instancesByModuleIn).find((each) => each.module === module)?.data;
  const named = taken && taken.per !== 'some nodes' ? taken : (instancesFromClientCalls(code, module) ?? taken);
  if (named?.per === 'cluster') return named;
  const starts = code.gather([lastPart(module)], childStartsIn).filter((each) => each.module === module);
  const [start, other] = starts;
  if (start && starts.every(({ how }) => how === 'singleton')) return { per: 'cluster', isKeyed: named?.isKeyed ?? false };
  const isEverywhere = !starts.some(({ how }) => how === 'conditional' || how === 'singleton');
  if (named?.per === 'node') return isEverywhere ? named : { ...named, per: 'some nodes' };
  if (!start || other || start.how === 'dynamic' || code.mayCall(`${module}.start_link`)) return named;
  const isRoot = code.moduleNamed(start.within)?.behaviours.includes('Application');
  const above = isRoot ? oneOnEachNode : hops > 0 ? instancesOf(code, start.within, hops - 1) : undefined;
  if (!above || above.isKeyed) return named;
  // The name could not be resolved (it may be passed in), so it may be cluster-wide.
  if (named) return { per: above.per === 'cluster' ? 'cluster' : 'some nodes', isKeyed: false };
  return above.per === 'node' && !isEverywhere ? { ...above, per: 'some nodes' } : above;
}

/** Whether no supervisor lists the module, and at most one place in other modules starts it. */
export function hasOneDynamicStart(code: Code, module: string): boolean {
  const starts = code.gather([lastPart(module)], childStartsIn).filter((each) => each.module === module);
  return starts.every(({ how }) => how === 'dynamic') && starts.length + code.callsTo(`${module}.start_link`).length <= 1;
}

const oneOnEachNode: InstanceScope = { per: 'node', isKeyed: false };

/** Infers one instance per node if the module calls `GenServer.call(__MODULE__, …)` or the equivalent cast. */
const instancesFromClientCalls = (code: Code, module: string): InstanceScope | undefined =>
  stepsIn(code, module).some(({ calls, args }) => /^GenServer\.(?:call|cast)$/.test(calls) && args[0]?.constant === module)
    ? oneOnEachNode
    : undefined;

const instancesByModuleIn = (file: FileFacts) =>
  perModule(file, (module) => {
    const calls = callsIn(file, module).filter((call) => moduleOf(file, call) === module);
    const all = collect(calls, (call) => instancesRegisteredBy(file, call) ?? []);
    return all.find(({ per }) => per === 'cluster') ?? all[0];
  });

function instancesRegisteredBy(file: FileFacts, { module, name, args }: Call): InstanceScope | undefined {
  const [first, second] = args;
  if (module === ':global' && name === 'register_name' && first && second && mayComeFrom(file, second, 'self'))
    return instancesForKey(file, first, 'cluster');
  if (!/^start(?:_link)?$/.test(name) || !args.some((arg) => isAlias(definitionOf(file, arg), moduleOf(file, arg)?.name ?? '')))
    return undefined;
  const given = optionsIn(file, args.at(-1)).get('name');
  return given && (instancesForName(file, given) ?? { per: 'some nodes', isKeyed: true });
}

function instancesForName(file: FileFacts, given: Expr): InstanceScope | undefined {
  const name = defaultProcessNameOf(file, given);
  if (name.kind === 'atom' || name.kind === 'alias') return oneOnEachNode;
  const [tag, second, third] = name.kind === 'tuple' ? name.items : [];
  if (isAtom(tag, 'global') && second) return instancesForKey(file, second, 'cluster');
  if (!isAtom(tag, 'via') || !second || !third) return undefined;
  const registry = second.kind === 'alias' ? second.name : second.kind === 'atom' ? `:${second.value}` : '';
  if (registry === 'Registry') return instancesForKey(file, third, 'node');
  return clusterRegistryModules.includes(registry) || hasClusterRegistryName(registry)
    ? instancesForKey(file, third, 'cluster')
    : undefined;
}

function instancesForKey(file: FileFacts, key: Expr, per: InstanceScope['per']): InstanceScope {
  const parts = [...descendants(definitionOf(file, key))].map((part) => definitionOf(file, part));
  const variable = parts.filter(({ kind }) => kind === 'variable' || kind === 'call' || kind === 'field');
  const others = variable.filter((part) => !mayComeFrom(file, part, 'this-node'));
  return { per: others.length < variable.length ? 'node' : per, isKeyed: others.length > 0 };
}

interface ChildStart {
  readonly module: string;
  readonly within: string;
  /**
   * `singleton`: under a cluster singleton. `listed`: in a literal list. `conditional`: in a list that depends on a branch. `dynamic`: any
   * other way, possibly many times.
   */
  readonly how: 'singleton' | 'listed' | 'conditional' | 'dynamic';
}

export const singletonStarters = [...singletonModules, ...modulesWithEffect('starts child').filter(restartsOnOtherNode)];

/** Finds the places where a module appears as a possible child spec: `Poller`, `{Poller, options}`. */
const childStartsIn = (file: FileFacts): readonly ChildStart[] =>
  collect(file.exprs, (e): readonly ChildStart[] => {
    const within = e.kind === 'alias' ? moduleOf(file, e)?.name : undefined;
    if (e.kind !== 'alias' || within === undefined || within === e.name) return [];
    const holder = parentOf(file, e);
    const around = holder?.kind === 'tuple' && holder.items[0] === e ? parentOf(file, holder) : holder;
    if (!around || around.kind === 'map' || (around.kind === 'call' && !/child|start/.test(around.name))) return [];
    const above = [...ancestorsOf(file, e)];
    const starterOf = (at: Expr) =>
      at.kind === 'call' ? at.module : at.kind === 'tuple' && at.items[0]?.kind === 'alias' && at.items[0].name;
    const start = (how: ChildStart['how']) => [{ module: e.name, within, how }];
    if (above.some((at) => singletonStarters.includes(starterOf(at) || ''))) return start('singleton');
    if (around.kind !== 'list' || above.some(({ kind }) => kind === 'for' || kind === 'fn')) return start('dynamic');
    // A list that a function returns directly is usually one of several, selected by the function's clauses.
    const isChosen =
      above.some(({ kind }) => isOneOf(kind, 'if', 'case', 'cond')) || !above.some(({ kind }) => isOneOf(kind, 'match', 'call'));
    return start(isChosen ? 'conditional' : 'listed');
  });
registerDerive(childStartsIn);
