import { ownProcessOf } from '../../analysis/ranking';
import { lockOver, namedLockOver } from '../../analysis/stores/guards';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import { usesVariableBoundIn } from '../../analysis/values/bindings';
import { clausesCalledBy, exprsRunBy, resultsOf } from '../../analysis/values/data-flow';
import { notFoundBranches } from '../../analysis/values/not-found-branches';
import { mayMatch } from '../../analysis/values/pattern-matching';
import { answersOf, branchesFor, isDiscarded, takesError, usesOfValue } from '../../analysis/values/result-branches';
import { callsTo, type FileFacts, type FunctionClause, functionClauseOf, groupBy, onceFor, parentOf } from '../../elixir/facts';
import { atomOrTagOf, type Call, calledName, callsBelow, descendants, type Expr, isAtom } from '../../elixir/ir';
import { doesAny, libraryFunctionOf } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { type Lookup, lookupOf, lookups, registrationsIn, starterOf } from '../../project/usage/cluster-names';
import { startRaceSuggestions } from './edits/start-race';

/** The registry of one node. */
const onThisNode = 'Registry.lookup/2';

export default {
  id: 'registry-check-then-act',
  summary: 'Check-then-act race: a process is started because a lookup found none, and another node or caller can do the same.',
  category: 'consistency',
  severity: 'info',
  hasSuggestions: true,
  triggers: { calls: [...lookups, onThisNode] },

  *check(file, { project }) {
    const code = codeAround(file, project);
    for (const call of callsTo(file, [...lookups, onThisNode])) {
      const lookup = lookupOf(file, call) ?? { call, absent: 'empty' as const, registry: undefined };
      const start = blindStart(code, file, lookup);
      if (!start) continue;
      // One process at a time is enough among the callers of one node.
      const alone = lookup.registry === undefined ? ownProcessOf(file, start) : undefined;
      const who = lookup.registry === undefined ? 'callers' : 'nodes';
      const registration = isRegistration(start) ? start : registrationAfter(file, start);
      const remedy = registration
        ? 'Stop the new process if its registration fails'
        : 'Treat `{:error, {:already_started, pid}}` as success';
      yield {
        range: call.callee,
        silencedBy: alone ?? lockOver(file, project, { reads: [lookupBefore(file, start) ?? call], write: start }),
        message: `Check-then-act race: two ${who} can both find no process and both start one. ${remedy}${lookup.registry === ':global' ? ', or take a lock' : ''}.`,
        ...(lookup.registry === ':global' && !namedLockOver(file, start) && { severity: 'warning' as const }),
        ...(lookup.registry !== undefined && { designKind: 'entity' as const }),
        related: [{ message: 'The process is started here, after the lookup.', range: start.callee }],
        suggestions: () => startRaceSuggestions(file, { lookup: call, start, registration }),
      };
    }
  },
} satisfies Rule;

const lookupsIn = onceFor((part: FunctionClause | FileFacts, file: FileFacts) =>
  callsTo(file, [...lookups, onThisNode], 'ids' in part ? part : undefined),
);

/** The last look before a start is the one that counts. */
const lookupBefore = (file: FileFacts, start: Call): Call | undefined =>
  lookupsIn(functionClauseOf(file, start) ?? file, file)
    .filter(({ range }) => range.end <= start.range.start)
    .at(-1);

/** A start in the branch for "not found" that cannot be answered with "someone else has it". */
function blindStart(
  code: Code,
  file: FileFacts,
  lookup: Pick<Lookup, 'call' | 'absent'> & { readonly registry: string | undefined },
): Call | undefined {
  const starts = notFoundBranches(file, lookup).flatMap((branch) => callsBelow(branch).filter((call) => isStart(code, call)));
  return starts.find((start) => {
    // A process without a name always starts: what counts is what becomes of its registration.
    const registration = isRegistration(start) ? undefined : registrationAfter(file, start);
    if (registration && branchesFor(file, registration).some(({ pattern }) => !isSuccess(pattern))) return false;
    if (registration && isTested(file, registration)) return false;
    if (
      isAsserted(file, start) ||
      (!registration && !isRegistration(start) && !refusesFound(file, lookup.call, start) && refusesLoser(code, file, start))
    )
      return true;
    // With `:global` a second start under the name fails, and only a process that was started without it is left over.
    return (
      lookup.registry !== undefined && isDiscarded(file, start) && (lookup.registry !== ':global' || starterOf(file, start) !== undefined)
    );
  });
}

const isRegistration = (call: Call): boolean => doesAny(call, 'registers name');

const isTested = (file: FileFacts, call: Call): boolean =>
  answersOf(file, call).some((result) => parentOf(file, result)?.kind === 'binary');

const registrationsByStart = onceFor((file: FileFacts) => groupBy(registrationsIn(file), ({ call }) => starterOf(file, call)));

/** The call that gives the started process its name afterwards. */
const registrationAfter = (file: FileFacts, start: Call): Call | undefined => registrationsByStart(file).get(start)?.[0]?.call;

/** `{:ok, pid} = …`, or a `case` without a clause for anything else. */
function isAsserted(file: FileFacts, start: Call): boolean {
  const parent = parentOf(file, start);
  if (parent?.kind === 'match') return parent.value === start && isSuccess(parent.pattern);
  return parent?.kind === 'case' && parent.subject === start && parent.clauses.every((c) => c.patterns.every(isSuccess));
}

const alreadyStarted = ['error', ['already_started', undefined]];

/** Whether `{:error, {:already_started, pid}}` ends in the clause for any error, which gives up. */
function refusesLoser(code: Code, file: FileFacts, start: Call): boolean {
  const clauses = usesOfValue(file, start).flatMap((use) => {
    const holder = use.kind === 'matched' ? parentOf(file, use.at) : undefined;
    if (use.kind !== 'matched' || holder?.kind !== 'with' || use.at.kind !== 'arrow') return (use.kind === 'matched' && use.clauses) || [];
    return use.patterns.every(isSuccess) ? holder.otherwise : [];
  });
  const taker = clauses.find(({ patterns }) => mayMatch(patterns[0], alreadyStarted));
  const findsWinner = (e: Expr) => asksForWinner(e) || clausesCalledBy(file, e).some((clause) => leadsToWinner(clause, file));
  if (!taker || [...descendants(taker), ...descendants(start)].some(findsWinner)) return false;
  const results = resultsOf(taker.body);
  // A reason that is passed on may be handled by a caller.
  const passesReason = results.some((e) => usesVariableBoundIn(file, e, taker.range));
  if (passesReason ? code.names('already_started') : code.mayReach(calledName(start), /already_started/, 2)) return false;
  return results.every((e) => atomOrTagOf(e) !== 'ok');
}

const asksForWinner = (e: Expr): boolean => isAtom(e, 'already_started') || (e.kind === 'call' && isLookup(e));
const leadsToWinner = onceFor((clause: Expr, file: FileFacts) => exprsRunBy(file, [clause]).some(asksForWinner));

/** A caller that finds the process gets an error too, so the loser is no worse off. */
const refusesFound = (file: FileFacts, lookup: Call, start: Call): boolean =>
  branchesFor(file, lookup).some(({ body }) => !callsBelow(body).includes(start) && resultsOf(body).every(takesError));

const isLookup = (call: Call): boolean => [...lookups, onThisNode].some((name) => name.split('/')[0] === calledName(call));

function isSuccess(pattern: Expr): boolean {
  return /^(?:ok|yes)$/.test(atomOrTagOf(pattern) ?? '');
}

function isStart(code: Code, call: Expr): boolean {
  if (call.kind !== 'call' || libraryFunctionOf(call)?.idempotent) return false;
  if (/^(?:start_child|start_link|register_name)$/.test(call.name)) return call.module !== undefined || call.receiver !== undefined;
  return (
    doesAny(call, 'registers name', 'starts child') ||
    (call.name === 'start' && (/^(?:GenServer|Agent)$/.test(call.module ?? '') || code.mayReach(calledName(call), /\.start/, 0)))
  );
}
