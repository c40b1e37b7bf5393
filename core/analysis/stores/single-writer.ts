/** Whether only one process at a time gets to a write. */

import { collect, type FileFacts, fullNameOf, functionClauseOf } from '../../elixir/facts';
import { knownBehaviours } from '../../libraries/functions';
import { type Answer, type Spot, spotsOf, stepAt } from '../calls/call-graph';
import { type Entry, entriesOf, entriesOfFunction, isInTask } from '../processes/entry-points';
import type { Code } from '../summaries/project-code';
import type { Summary } from '../summaries/summary';
import { isExternal } from './backing';

/** Helpers for tests and benchmarks that are compiled with the production code. */
export const isTestSupport = ({ module, path }: Summary): boolean =>
  /(?:^|\.)(?:Test(?:Support|Helpers?|Utils?)|Bench(?:marks?)?)(?:\.|$)/.test(module) || /test_support\//.test(path);

/** Whether every production call chain starts at boot, in the one server of a node, or in the server of the key that is written. */
export function isRunByOneServer(code: Code, call: Spot): Answer {
  const all = entriesOf(code, call)
    .flatMap((entry) => dispatchersOf(code, entry))
    .filter(({ by }) => !isTestSupport(by) && !by.path.endsWith('.exs'));
  // Nodes that boot together do race for an external store.
  const entries = all.some(isBoot) && !isExternal(code, call) ? all.filter((entry) => !isBoot(entry)) : all;
  if (entries.length === 0)
    return all.length > 0 ? { holds: true, because: 'Only application startup reaches this code.' } : { holds: false };
  const module = entries[0]?.by.module ?? '';
  const isOwn = ({ kind, by }: Entry) => kind === 'callback' && by.module === module && knownBehaviours.get(by.behaviour ?? '')?.isProcess;
  if (!entries.every(isOwn)) return { holds: false };
  const spots = code.functionsOf(module).flatMap(spotsOf);
  const nameAt = (spot: Spot) => (/\.start(?:_link)?$/.test(stepAt(spot).calls) ? stepAt(spot).args.at(-1)?.options : undefined);
  const isAddressed = (spot: Spot) => /^GenServer\.(?:call|cast)$/.test(stepAt(spot).calls) && stepAt(spot).args[0]?.constant === module;
  const single = spots.find((spot) => nameAt(spot)?.name === module) ?? spots.find(isAddressed);
  if (single)
    return { holds: true, because: `Only ${module} reaches this code, and each node has one process with this name.`, at: single };
  const named = spots.find((spot) => 'name' in (nameAt(spot) ?? {}));
  return named && entries.every((entry) => isKeyedByState(entry, call))
    ? { holds: true, because: `Only ${module} reaches this code, and each of its processes writes its own key.`, at: named }
    : { holds: false };
}

/** A captured function that takes arguments is a handler, which runs later. */
const isBoot = ({ kind, by, through }: Entry): boolean =>
  kind === 'callback' && by.behaviour === 'Application' && through.map(stepAt).every(({ args, arity }) => args.length === arity);

/** Whether an argument of the write before its value comes from the state, the last parameter of the callback. */
function isKeyedByState({ by, through }: Entry, write: Spot): boolean {
  const { args } = stepAt(write);
  let sources = [...args.slice(0, -1).flatMap(({ from }) => from), args.at(-1)?.first];
  for (const spot of [...through].reverse()) {
    sources = [...new Set(sources)].flatMap((at) => (typeof at === 'number' ? (stepAt(spot).args[at]?.from ?? []) : []));
  }
  return sources.includes(by.arity - 1);
}

/** For a callback of one of the project's own behaviours, the entries of the functions that call `module.callback(…)`. */
function dispatchersOf(code: Code, entry: Entry): readonly Entry[] {
  const { kind, by } = entry;
  if (kind !== 'uncalled' || !code.moduleNamed(by.module)?.behaviours.some((name) => code.defines(name))) return [entry];
  const found = code
    .gather([by.name], dynamicCalls)
    .filter(({ name, arity }) => name === by.name && arity === by.arity)
    .flatMap(({ within, isElsewhere }) =>
      code.functionsNamed(within).flatMap((caller): readonly Entry[] => {
        return isElsewhere ? [{ kind: 'task', by: caller, through: [] }] : entriesOfFunction(code, caller);
      }),
    );
  // The arguments are not followed through the dispatch.
  return found.length > 0 ? found.map((each) => ({ ...each, through: [] })) : [entry];
}

const dynamicCalls = (file: FileFacts) =>
  collect(file.exprs, (e) => {
    const def = e.kind === 'call' && e.receiver && e.module === undefined ? functionClauseOf(file, e)?.def : undefined;
    return def && e.kind === 'call'
      ? [{ name: e.name, arity: e.args.length, within: fullNameOf(def), isElsewhere: isInTask(file, e) }]
      : [];
  });
