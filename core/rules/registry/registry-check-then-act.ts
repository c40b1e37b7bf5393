import { callSiteOf, placeOf } from '../../analysis/calls/call-graph';
import { ownProcessGuardOf } from '../../analysis/ranking';
import { alreadyStartedResult, outcomesAcrossFiles, outcomesOf, type TrackedResult } from '../../analysis/solver/outcomes';
import { lockProtecting } from '../../analysis/stores/guards';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import { branchesOf, calledFunction, clausesCalledBy, exprsRunBy, resultsOf } from '../../analysis/values/data-flow';
import { comesOnlyFrom } from '../../analysis/values/origins';
import { branchesMatchingResultOf, isDiscarded, isErrorPattern, resultOccurrencesOf } from '../../analysis/values/result-branches';
import { callsTo, type FileFacts, firstFound, functionClauseOf, groupBy, lowerBoundIndex, onceFor, parentOf } from '../../elixir/facts';
import { atomOrTagOf, type Call, calledName, type Expr } from '../../elixir/ir';
import { hasAnyEffect, libraryFunctionOf } from '../../libraries/functions';
import type { RelatedPlace, Rule } from '../../lint/rule';
import { nameOfStart, placeOfClusterName, registrationsIn, starterOf } from '../../project/usage/cluster-names';
import { type LostStart, lostStartBehind, matchesAlreadyStarted } from './analysis/indirect-starts';
import { allLookups, isLookup, missedLookupsIn } from './analysis/missed-lookups';
import { startRaceSuggestions } from './edits/start-race';

export default {
  id: 'registry-check-then-act',
  summary: 'Check-then-act race: a process is started because a lookup found none, and another node or caller can do the same.',
  category: 'consistency',
  severity: 'info',
  hasSuggestions: true,
  whyNoEdit: 'The edit needs the lookup and the start in one function, with the result of the start matched as `{:ok, pid}`.',
  triggers: { calls: allLookups, words: ['start_child'] },

  *check(file, { project }) {
    const code = codeAround(file, project);
    for (const lookup of missedLookupsIn(file, code)) {
      const { call } = lookup;
      const starts = [...lookup.calls].filter((each) => isStart(code, file, each));
      // After the first start, ignore starts in helper functions, which are assumed to be for other processes.
      const isHere = (each: Call): boolean => functionClauseOf(file, each) === functionClauseOf(file, call);
      const indirect = starts.length === 0 ? harmfulIndirectStartOf(code, file, lookup) : undefined;
      const start = indirect?.call ?? starts.find((each, at) => (at === 0 || isHere(each)) && harmsRaceLoser(code, file, lookup, each));
      if (!start) continue;
      const isDirect = !indirect && isLookup(call) && isHere(start);
      // With a node-local registry, there is no race if a single process does the starting.
      const alone = lookup.registry === undefined ? ownProcessGuardOf(file, start) : undefined;
      const who = lookup.registry === undefined ? 'callers' : 'nodes';
      const registration = isRegistration(start) ? start : registrationAfter(file, start);
      const advice = registration
        ? 'Stop the new process if its registration fails'
        : 'Treat `{:error, {:already_started, pid}}` as success';
      yield {
        range: call.callee,
        about: String(start.id),
        silencedBy:
          alone ??
          (indirect ? handlingCallerOf(code, file, start, indirect.result) : silencingReasonOf(code, file, start)) ??
          lockProtecting(file, project, { reads: [lookupBefore(file, start) ?? call], write: start }),
        message: `Check-then-act race: two ${who} can both find no process and both start one. ${advice}${lookup.registry === ':global' ? ', or take a lock' : ''}.`,
        ...(lookup.registry !== undefined && { designKind: 'entity' as const }),
        related: [
          { message: 'The process is started here, after the lookup.', ...(indirect ? placeOf(indirect.start) : { range: start.callee }) },
        ],
        suggestions: () => (isDirect ? startRaceSuggestions(file, { lookup: call, start, registration }) : []),
      };
    }
  },
} satisfies Rule;

/** Returns the clause's last lookup before the start. */
function lookupBefore(file: FileFacts, start: Call): Call | undefined {
  const lookups = lookupsByClause(file).get(functionClauseOf(file, start)) ?? [];
  return lookups[lowerBoundIndex(lookups, start.range.start + 1, ({ range }) => range.end) - 1];
}

const lookupsByClause = onceFor((file: FileFacts) =>
  groupBy(
    [...callsTo(file, allLookups)].sort((a, b) => a.range.end - b.range.end),
    (call) => functionClauseOf(file, call),
  ),
);

type Lookup = ReturnType<typeof missedLookupsIn>[number];

/** Returns the first call after the miss that starts the process in another module, and fails for the caller that loses the race. */
function harmfulIndirectStartOf(code: Code, file: FileFacts, lookup: Lookup): (LostStart & { readonly call: Call }) | undefined {
  return firstFound(lookup.calls, (call) => {
    const site = calledFunction(file, call) ? undefined : callSiteOf(file, call);
    const lost = site && lostStartBehind(code, site, lookup.registry);
    if (!lost) return undefined;
    const isHarmful = lost.result === 'raises' || (!isDiscarded(file, call) && harmsRaceLoser(code, file, lookup, call, lost.result));
    return isHarmful ? { ...lost, call } : undefined;
  });
}

/** Whether the caller that loses the race crashes, gives up or keeps a duplicate. */
function harmsRaceLoser(
  code: Code,
  file: FileFacts,
  { call, registry, branches }: Lookup,
  start: Call,
  result = alreadyStartedResult,
): boolean {
  // An unnamed process always starts, so check how the result of its registration is handled.
  const registration = isRegistration(start) ? start : registrationAfter(file, start);
  if (
    registration &&
    (isTested(file, registration) || !branchesMatchingResultOf(file, registration).every(({ pattern }) => isSuccess(pattern)))
  )
    return false;
  const outcomes = outcomesOf(file, start, result);
  if (matchesAlreadyStarted(file, start) || outcomes.some(({ kind }) => kind === 'named')) return false;
  if (outcomes.some(({ kind }) => kind === 'unmatched')) return true;
  // With `:global`, a second named start just fails. Only a process that is registered after its start remains as a duplicate.
  if (isDiscarded(file, start)) return registry !== undefined && (registry !== ':global' || starterOf(file, start) !== undefined);
  // If a caller that finds the process gets an error too, the loser is no worse off.
  const test = parentOf(file, call);
  const others = test?.kind === 'if' ? branchesOf(test) : branchesMatchingResultOf(file, call).map(({ body }) => body);
  if (registration || others.some((body) => !branches.includes(body) && resultsOf(body).every(isErrorPattern))) return false;
  const bodies = outcomes.flatMap(({ branch }) => branch?.body ?? []);
  const mayBeRefused =
    !/^start(?:_link)?$/.test(start.name) || !!(nameOfStart(file, start) ?? placeOfClusterName(file, code, start.module ?? ''));
  if (bodies.length === 0) return mayBeRefused && outcomesAcrossFiles(code, file, start, result).some(({ kind }) => kind === 'unmatched');
  const own = functionClauseOf(file, call)?.clause;
  const isOwn = (e: Expr): boolean => e === own;
  const looksAgain = exprsRunBy(file, bodies, isOwn).some(
    (e) => isLookup(e) || calledName(e) === calledName(call) || clausesCalledBy(file, e).some(isOwn),
  );
  return !looksAgain && !bodies.flatMap(resultsOf).some(isSuccess);
}

function silencingReasonOf(code: Code, file: FileFacts, start: Call): RelatedPlace | undefined {
  const own = registrationsIn(file).find(({ call }) => call === start);
  if (own && (own.process ? comesOnlyFrom(file, own.process, 'self') : start.args.length <= 3))
    return { message: 'The caller registers itself, and starts no process.', range: start.callee };
  if (code.mayReach(calledName(start), /already_started/, 2))
    return { message: 'This function deals with `:already_started` itself.', range: start.callee };
  return handlingCallerOf(code, file, start, alreadyStartedResult);
}

function handlingCallerOf(code: Code, file: FileFacts, start: Call, result: TrackedResult | 'raises'): RelatedPlace | undefined {
  const fates = result === 'raises' ? [] : outcomesAcrossFiles(code, file, start, result);
  const handler = fates.some(({ kind }) => kind === 'unmatched') ? undefined : fates.find(({ kind }) => kind === 'named');
  return handler && { ...handler, message: 'A caller takes `:already_started` in this clause.' };
}

const isRegistration = (call: Call): boolean => hasAnyEffect(call, 'registers name');

const isTested = (file: FileFacts, call: Call): boolean =>
  resultOccurrencesOf(file, call).some((result) => parentOf(file, result)?.kind === 'binary');

const registrationsByStart = onceFor((file: FileFacts) => groupBy(registrationsIn(file), ({ call }) => starterOf(file, call)));

/** The call that gives the started process its name afterwards. */
const registrationAfter = (file: FileFacts, start: Call): Call | undefined => registrationsByStart(file).get(start)?.[0]?.call;

function isSuccess(pattern: Expr): boolean {
  return /^(?:ok|yes)$/.test(atomOrTagOf(pattern) ?? '');
}

function isStart(code: Code, file: FileFacts, call: Call): boolean {
  if (libraryFunctionOf(call)?.idempotent) return false;
  if (/^(?:start_child|start_link|register_name)$/.test(call.name)) return call.module !== undefined || call.receiver !== undefined;
  return (
    hasAnyEffect(call, 'registers name', 'starts child') ||
    (/^start_/.test(call.name) && !calledFunction(file, call) && code.mayReach(calledName(call), /\.start_child/, 0)) ||
    (call.name === 'start' && (/^(?:GenServer|Agent)$/.test(call.module ?? '') || code.mayReach(calledName(call), /\.start/, 0)))
  );
}
