/** Follows a call into other modules to the start of a named process, and that start's `:already_started` error back to the call. */

import {
  type CallSite,
  calleesOf,
  callSitesInFunction,
  defineCallSearch,
  libraryEntryOf,
  maxCallDepth,
  maySelectClause,
  placeOf,
  runsInOtherProcess,
  stepAt,
} from '../../../analysis/calls/call-graph';
import { parameterizedFind } from '../../../analysis/solver/flow';
import { alreadyStartedResult, outcomesOf, type TrackedResult } from '../../../analysis/solver/outcomes';
import { type Code, onceForSummary } from '../../../analysis/summaries/project-code';
import type { Step, Summary } from '../../../analysis/summaries/summary';
import { exprsRunBy } from '../../../analysis/values/data-flow';
import { patternsMatching } from '../../../analysis/values/result-branches';
import { callsAt, type FileFacts, firstFound } from '../../../elixir/facts';
import { type Call, hasPart, isAtom } from '../../../elixir/ir';
import { functionsWhere } from '../../../libraries/functions';

/** What a call does for the caller that loses the race for `start`: it returns a result with the error in it, or it raises. */
export interface LostStart {
  readonly start: CallSite;
  readonly result: TrackedResult | 'raises';
}

/** Finds a start, at most `hops` calls below `site`, whose error no function in between handles. `registry` is undefined if node-local. */
export function lostStartBehind(code: Code, site: CallSite, registry: string | undefined, hops = maxCallDepth): LostStart | undefined {
  const step = stepAt(site);
  if (runsInOtherProcess(step) || !startSearch(code, site, hops)) return undefined;
  if (isStart(code, step)) return mayGiveName(code, site, registry) ? { start: site, result: alreadyStartedResult } : undefined;
  // A request to a server runs in another process, and has another result than its callback.
  if (libraryEntryOf(code, step)) return undefined;
  return firstFound(calleesOf(code, step), (callee) =>
    lostStartsMemo(code, callee, `${registry} ${hops}`, () => lostStartsIn(code, callee, registry, hops - 1)).find(({ clause }) =>
      maySelectClause(callee, clause, step.args),
    ),
  );
}

type LostStartOfClause = LostStart & { readonly clause: number };

const nameLookups = functionsWhere(({ does, absent }) => does === 'finds processes' && absent);
const lookupPattern = new RegExp(['whereis', 'Registry.lookup', ...nameLookups].join('|').replaceAll('.', '\\.'));

const lostStartsMemo = onceForSummary<readonly LostStartOfClause[]>();

function lostStartsIn(code: Code, fn: Summary, registry: string | undefined, hops: number): readonly LostStartOfClause[] {
  // A function with a lookup of its own either recovers by it, or is reported at that lookup.
  if (code.mayReach(`${fn.module}.${fn.name}`, lookupPattern, 1)) return [];
  return callSitesInFunction(fn).flatMap((site) => {
    const { clause, under } = stepAt(site);
    const lost = lostStartBehind(code, site, registry, hops);
    if (!lost) return [];
    const result = lost.result === 'raises' ? lost.result : resultPassedOn(code, site, lost.result);
    const isRescued = result === 'raises' && under.includes('rescue');
    return result && !isRescued ? { start: lost.start, result, clause } : [];
  });
}

function resultPassedOn(code: Code, site: CallSite, result: TrackedResult): LostStart['result'] | undefined {
  const { path, range } = placeOf(site);
  const find = parameterizedFind('lost start', [range.start, result] as const, resultsPassedOnIn);
  return code.gatherIn(path, find)[0] as LostStart['result'] | undefined;
}

/** Returns what the function around the call at `offset` does with the result. Empty if it handles the error, or may do so. */
function resultsPassedOnIn(file: FileFacts, [offset, result]: readonly [number, TrackedResult]): readonly LostStart['result'][] {
  return callsAt(file, offset).flatMap((call): readonly LostStart['result'][] => {
    const outcomes = outcomesOf(file, call, result);
    if (matchesAlreadyStarted(file, call) || outcomes.some(({ kind }) => kind === 'named')) return [];
    if (outcomes.some(({ kind }) => kind === 'unmatched')) return ['raises'];
    const bodies = outcomes.flatMap(({ branch }) => branch?.body ?? []);
    if (exprsRunBy(file, bodies).some((e) => isAtom(e, 'already_started'))) return [];
    return outcomes.flatMap(({ kind, shape }) => (kind === 'returned' ? { ...result, shape } : []));
  });
}

/** Whether a pattern for the call's result has `:already_started` at any depth: a supervisor wraps its child's error. */
export const matchesAlreadyStarted = (file: FileFacts, call: Call): boolean =>
  patternsMatching(file, call).some((pattern) => hasPart(pattern, (e) => isAtom(e, 'already_started')));

function isStart(code: Code, step: Step): boolean {
  const library = libraryEntryOf(code, step);
  if (library?.does === 'starts child') return !library.idempotent;
  return /^(?:GenServer|Agent)\.start(?:_link)?$/.test(step.calls) && 'name' in (step.args.at(-1)?.options ?? {});
}

const startSearch = defineCallSearch(/\bstart_child\b|(?:GenServer|Agent)\.start/, isStart);

/** Whether the starting function or the child's `start_link` builds a name of the registry's kind. Without one, both starts succeed. */
function mayGiveName(code: Code, site: CallSite, registry: string | undefined): boolean {
  const { function: fn } = site;
  const child = stepAt(site).args[1]?.constant;
  const starters = [`${fn.module}.${fn.name}`, ...(child ? [child] : fn.names).map((module) => `${module}.start_link`)];
  return starters.some((name) => code.mayReach(name, registry === ':global' ? /:global\s*,/ : /:via\s*,/, 2));
}
