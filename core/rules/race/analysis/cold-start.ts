/** Distinguishes code that runs on every start of a process from code guarded by a check for the first start. */

import {
  type CallSearch,
  type CallSite,
  calleesOf,
  callSitesInFunction,
  libraryEntryOf,
  maxCallDepth,
  maySelectClause,
  placeOf,
  stepAt,
  stepsIn,
} from '../../../analysis/calls/call-graph';
import { compositionOf, extendAcrossFiles, mergeCompositions, type ValueComposition } from '../../../analysis/calls/value-composition';
import { someCallPath } from '../../../analysis/solver/call-paths';
import type { Code } from '../../../analysis/summaries/project-code';
import { conditionsAt } from '../../../analysis/values/control-dependence';
import { collect, exprsIn, type FileFacts, functionClauseOf, groupBy, type ModuleDef, onceFor, parentOf } from '../../../elixir/facts';
import { atomOrTagOf, type Call, type Expr, isAtom, tagOf } from '../../../elixir/ir';
import { environmentsAt, singleEnvironmentOf } from '../../../project/environment';
import { contains, type Place, type Range } from '../../../text/positions';

/** A conditional branch and the values that its condition tests. */
interface Guard {
  readonly range: Range;
  readonly tested: ValueComposition;
  readonly skipsProduction: boolean;
}

const etsReadPattern =
  /^:ets\.(?:first|last|info|lookup|lookup_element|member|whereis|tab2list|match\w*|select\w*|insert_new|update_counter)$/;
const nonEtsStateReadPattern =
  /^(?::persistent_term\.get|:atomics\.\w+|:counters\.get|Agent\.get\w*|Process\.whereis|GenServer\.whereis|Registry\.(?:lookup|count\w*)|:global\.whereis_name|File\.exists\?)$/;

const maxConditionsPerBranch = 20;

const guardsIn = (file: FileFacts): readonly Guard[] =>
  collect(file.exprs, (branch) => {
    const parent = parentOf(file, branch);
    const tested = parent ? conditionsAt(parent, branch).slice(0, maxConditionsPerBranch) : [];
    if (tested.length === 0) return [];
    const environment = singleEnvironmentOf(environmentsAt(file, branch));
    return { range: branch.range, tested: compositionOf(file, tested), skipsProduction: environment === 'dev' || environment === 'test' };
  });

/** Whether the value comes from something that outlives the process: a table of another process, a flag, or the other nodes. */
function readsLastingState(code: Code, process: string, value: ValueComposition): boolean {
  const creates = stepsIn(code, process).filter(({ calls }) => calls === ':ets.new');
  const losesTable = creates.length > 0 && !code.gatherAt(process, mentionsEtsHeirIn).includes(true);
  return extendAcrossFiles(code, value).calls.some((name) =>
    etsReadPattern.test(name) ? !losesTable : nonEtsStateReadPattern.test(name) || libraryEntryOf(code, { calls: name })?.visible,
  );
}

/** Whether the value comes from both rows and a clock, as in a test of how old the rows are. */
function readsAgeOfRows(code: Code, value: ValueComposition): boolean {
  const { calls } = extendAcrossFiles(code, value);
  const effects = calls.map((name) => libraryEntryOf(code, { calls: name })?.does);
  const readsRows = effects.includes('reads rows') || calls.some((name) => name.endsWith('Repo.aggregate'));
  return readsRows && effects.some((does) => does?.endsWith(' clock'));
}

const mentionsEtsHeirIn = (file: FileFacts): readonly boolean[] => [file.exprs.some((e) => isAtom(e, 'heir'))];

function isSkippedOnRestart(code: Code, process: string, { path, range }: Place, isGivenState = false): boolean {
  return code
    .gatherIn(path, guardsIn)
    .filter((guard) => contains(guard.range, range))
    .some(
      ({ tested, skipsProduction }) =>
        skipsProduction || (isGivenState && tested.isGiven) || readsLastingState(code, process, tested) || readsAgeOfRows(code, tested),
    );
}

/**
 * Runs `search` from a call in a start callback. Skips paths that run only outside production, or behind a test of state that outlives the
 * process (taken as a first-start check).
 */
export function findOnEveryStart(search: CallSearch, code: Code, start: CallSite): CallSite | undefined {
  const process = start.function.module;
  const first = { site: start, hops: maxCallDepth, isGivenState: false };
  const stopAt = ({ site, hops, isGivenState }: typeof first): boolean | undefined => {
    if (!search(code, site, hops) || isSkippedOnRestart(code, process, placeOf(site), isGivenState)) return false;
    return search(code, site, 0) ? true : undefined;
  };
  const callees = ({ site, hops }: typeof first) => {
    const { args } = stepAt(site);
    const calls = args.flatMap(({ from }) => from.filter((source) => typeof source === 'string'));
    const isGivenState = readsLastingState(code, process, { ...mergeCompositions([]), calls });
    // Assume that a multi-clause function tests, in its clause heads, any argument read from state that outlives the process.
    return calleesOf(code, stepAt(site))
      .flatMap((fn) => (isGivenState && fn.heads.length > 1 ? [] : callSitesInFunction(fn)))
      .filter((inner) => inner.function.callback || maySelectClause(inner.function, stepAt(inner).clause, args))
      .map((inner) => ({ site: inner, hops: hops - 1, isGivenState }));
  };
  return someCallPath(first, { callers: callees, stopAt }).found?.site;
}

/**
 * Whether the call is in a `handle_continue/2` clause that is triggered only behind a first-start check, or from `handle_call` or
 * `handle_cast`.
 */
export function isContinuedConditionally(code: Code, file: FileFacts, call: Call): boolean {
  const own = functionClauseOf(file, call);
  const tag = own?.def.name === 'handle_continue' ? atomOrTagOf(own.clause.patterns[0]) : undefined;
  if (!own || tag === undefined) return false;
  const { module } = own.def;
  const isOnRequest = (e: Expr): boolean => /^handle_(?:call|cast)$/.test(functionClauseOf(file, e)?.def.name ?? '');
  const requests = continuationsIn(module, file).get(tag);
  return requests?.every((e) => isOnRequest(e) || isSkippedOnRestart(code, module.name, { path: file.path, range: e.range })) ?? false;
}

/** The `{:continue, message}` tuples of a module, by the tag of the message. */
const continuationsIn = onceFor((module: ModuleDef, file: FileFacts) =>
  groupBy(exprsIn(file, module), (e) => (e.kind === 'tuple' && tagOf(e) === 'continue' ? atomOrTagOf(e.items[1]) : undefined)),
);
