/** Code that runs on every start of a process, as opposed to code behind a test that tells a first start from a restart. */

import {
  type CallSite,
  calleesOf,
  depth,
  isClauseFor,
  libraryOf,
  placeOf,
  type Search,
  stepAt,
  stepsIn,
} from '../../../analysis/calls/call-graph';
import { acrossFiles, type Makeup, makeupOf, merged } from '../../../analysis/calls/value-composition';
import type { Code } from '../../../analysis/summaries/project-code';
import type { Summary } from '../../../analysis/summaries/summary';
import { conditionsAt } from '../../../analysis/values/control-dependence';
import { collect, exprsIn, type FileFacts, functionClauseOf, groupBy, type ModuleDef, onceFor, parentOf } from '../../../elixir/facts';
import { atomOrTagOf, type Call, type Expr, isAtom, tagOf } from '../../../elixir/ir';
import { environmentOf, environmentsAt } from '../../../project/environment';
import { contains, type Range } from '../../../text/positions';

/** Code that only runs if a value passes a test. */
interface Guard {
  readonly range: Range;
  readonly tested: Makeup;
  readonly skipsProduction: boolean;
}

const readsTable = /^:ets\.(?:first|last|info|lookup|lookup_element|member|whereis|tab2list|match\w*|select\w*|insert_new|update_counter)$/;
const readsOtherState =
  /^(?::persistent_term\.get|:atomics\.\w+|:counters\.get|Agent\.get\w*|Process\.whereis|GenServer\.whereis|Registry\.(?:lookup|count\w*)|:global\.whereis_name|File\.exists\?)$/;

const maxTests = 20;

const guardsIn = (file: FileFacts): readonly Guard[] =>
  collect(file.exprs, (branch) => {
    const parent = parentOf(file, branch);
    const tested = parent ? conditionsAt(parent, branch).slice(0, maxTests) : [];
    if (tested.length === 0) return [];
    const environment = environmentOf(environmentsAt(file, branch));
    return { range: branch.range, tested: makeupOf(file, tested), skipsProduction: environment === 'dev' || environment === 'test' };
  });

/** Whether one of the calls reads something that outlives the process: a table of another process, a flag, or the other nodes. */
function readsLastingState(code: Code, process: string, calls: readonly string[]): boolean {
  const creates = stepsIn(code, process).filter(({ calls }) => calls === ':ets.new');
  const losesTable = creates.length > 0 && !code.gatherAt(process, heirsIn).includes(true);
  return calls.some((name) =>
    readsTable.test(name) ? !losesTable : readsOtherState.test(name) || libraryOf(code, { calls: name })?.visible,
  );
}

const heirsIn = (file: FileFacts): readonly boolean[] => [file.exprs.some((e) => isAtom(e, 'heir'))];

function isGuarded(code: Code, process: string, path: string, range: Range, isGivenState = false): boolean {
  return code
    .gatherIn(path, guardsIn)
    .filter((guard) => contains(guard.range, range))
    .some(
      ({ tested, skipsProduction }) =>
        skipsProduction || (isGivenState && tested.isGiven) || readsLastingState(code, process, acrossFiles(code, tested).calls),
    );
}

/** What the search finds from a call in a start callback, on a path that no test for a first start guards. */
export function findOnEveryStart(search: Search, code: Code, start: CallSite): CallSite | undefined {
  const process = start.function.module;
  const visit = (site: CallSite, hops: number, isGivenState: boolean): CallSite | undefined => {
    const found = search(code, site, hops);
    const { path, range } = placeOf(site);
    if (!found || isGuarded(code, process, path, range, isGivenState)) return undefined;
    if (found.function === site.function && found.at === site.at) return found;
    const { args } = stepAt(site);
    const calls = args.flatMap(({ from }) => from.filter((source) => typeof source === 'string'));
    const given = acrossFiles(code, { ...merged([]), calls });
    const passesState = readsLastingState(code, process, given.calls);
    for (const fn of calleesOf(code, stepAt(site))) {
      if (passesState && choosesClause(fn)) continue;
      for (const [at, { clause }] of fn.steps.entries()) {
        const inner = (fn.callback || isClauseFor(fn, clause, args)) && visit({ function: fn, at }, hops - 1, passesState);
        if (inner) return inner;
      }
    }
    return undefined;
  };
  return visit(start, depth, false);
}

const choosesClause = ({ heads }: Summary): boolean => heads.length > 1;

/** Whether the call stands in a `handle_continue/2` clause that is only asked for behind such a test, or on request. */
export function isContinuedConditionally(code: Code, file: FileFacts, call: Call): boolean {
  const own = functionClauseOf(file, call);
  const tag = own?.def.name === 'handle_continue' ? atomOrTagOf(own.clause.patterns[0]) : undefined;
  if (!own || tag === undefined) return false;
  const { module } = own.def;
  const isOnRequest = (e: Expr): boolean => /^handle_(?:call|cast)$/.test(functionClauseOf(file, e)?.def.name ?? '');
  const requests = continuationsIn(module, file).get(tag);
  return requests?.every((e) => isOnRequest(e) || isGuarded(code, module.name, file.path, e.range)) ?? false;
}

/** The `{:continue, message}` tuples of a module, by the tag of the message. */
const continuationsIn = onceFor((module: ModuleDef, file: FileFacts) =>
  groupBy(exprsIn(file, module), (e) => (e.kind === 'tuple' && tagOf(e) === 'continue' ? atomOrTagOf(e.items[1]) : undefined)),
);
