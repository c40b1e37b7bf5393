import { calleeOf, lookUpDefinitionData, perFunction } from '../../analysis/summaries/descriptions';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import { clausesCalledBy, exprsRunBy, localCallsOf, precedes } from '../../analysis/values/data-flow';
import { branchesMatchingResultOf } from '../../analysis/values/result-branches';
import { callsTo, type FileFacts, functionClauseOf, groupBy, onceFor } from '../../elixir/facts';
import { atomOrTagOf, type Call, type Clause, calledName, descendants, type Expr } from '../../elixir/ir';
import { firstUpTo, noteDepth } from '../../incremental/caps';
import { genServerLikeModules } from '../../libraries/functions';
import type { Finding, Rule } from '../../lint/rule';
import { contains } from '../../text/positions';
import { argumentTermsOf, isSameTerm, nameOfChild, resolve, type Term, termOf } from './analysis/name-terms';
import { castToPidSuggestions } from './edits/started-pid';

const startFunctions = ['Horde.DynamicSupervisor.start_child', 'Horde.Supervisor.start_child'];
const castFunctions = [...new Set([...genServerLikeModules, ':gen_server', ':gen_statem', 'Agent'])].map((module) => `${module}.cast`);

export default {
  id: 'horde-cast-after-start',
  summary: "A cast by name follows Horde's `start_child`, and is dropped if the name has not reached this node.",
  category: 'consistency',
  severity: 'info',
  hasSuggestions: true,
  whyNoEdit: 'The edit needs `{:ok, pid}` matched in the function that casts, since a new match would crash on `:already_started`.',
  triggers: { calls: startFunctions },

  *check(file, { project }) {
    const code = codeAround(file, project);
    for (const start of firstInEachClause(file, callsTo(file, startFunctions))) {
      const [, spec] = argumentTermsOf(file, code, start);
      if (spec) yield* findingsAfter(file, code, start, spec);
    }
  },
} satisfies Rule;

/** These bound the work, since the code after each start is scanned, and again in each caller. */
const maxStartsPerClause = 8;
const maxExprsAfterStart = 500;

const firstInEachClause = (file: FileFacts, starts: readonly Call[]): readonly Call[] =>
  [...groupBy(starts, (start) => functionClauseOf(file, start)).values()].flatMap((own) =>
    firstUpTo(own, maxStartsPerClause, 'starts of a function'),
  );

/** Looks for casts after `start` in its function, and then in the file's callers, until the code may wait for the name. */
function* findingsAfter(file: FileFacts, code: Code, start: Call, spec: Term, hops = 2): Iterable<Finding> {
  const clause = functionClauseOf(file, start);
  if (!clause) return;
  const name = nameOfChild(file, code, spec);
  const branches = branchesMatchingResultOf(file, start);
  const successAt = branches.findIndex(({ pattern }) => atomOrTagOf(pattern) === 'ok');
  const failures = branches.filter(
    ({ pattern }, at) => (atomOrTagOf(pattern) ?? (successAt >= 0 && at > successAt ? 'error' : 'ok')) !== 'ok',
  );
  const end = Math.min(clause.ids.end, start.id + maxExprsAfterStart);
  for (const e of file.byId.slice(start.id + 1, end)) {
    if ((e.kind !== 'call' && e.kind !== 'receive') || !precedes(file, start, e)) continue;
    if (failures.some(({ body }) => contains(body.range, e.range) && !contains(body.range, start.range))) continue;
    if (e.kind === 'receive') return;
    if (name?.parts[1]?.label === 'Horde.Registry' && namesCastBy(file, code, e).some((target) => isSameTerm(target, name))) {
      const isDirect = startFunctions.includes(calledName(start)) && castFunctions.includes(calledName(e));
      yield {
        range: e.callee,
        message:
          'Cast can be dropped: the child may start on another node before its Horde name reaches this one. Cast to the pid that `start_child` returns.',
        related: [{ message: 'The child is started here.', range: start.callee }],
        suggestions: () => (isDirect ? castToPidSuggestions(file, start, e) : []),
      };
    } else if (mayWait(file, e) || code.mayReach(calledName(e), waitPattern, 1)) return;
  }
  if (name && end < clause.ids.end) noteDepth(`it checks only the first ${maxExprsAfterStart} expressions after a start`);
  // Code that was not scanned may wait.
  if (hops === 0 || end < clause.ids.end) return;
  for (const call of firstInEachClause(file, localCallsOf(file, clause.def)))
    if (functionClauseOf(file, call)?.def !== clause.def)
      yield* findingsAfter(file, code, call, resolve(file, code, spec, argumentTermsOf(file, code, call)), hops - 1);
}

const waitPattern = /\.(?:sleep|lookup|whereis(?:_name)?)\b|GenServer\.call\b/;

/** Whether the code pauses, or may find out that the name is missing. */
const mayWait = (file: FileFacts, code: Expr): boolean =>
  [...descendants(code)].some((e) => isWait(e) || clausesCalledBy(file, e).some((clause) => clauseMayWait(clause, file)));

const clauseMayWait = onceFor((clause: Clause, file: FileFacts): boolean => exprsRunBy(file, [clause]).some(isWait));

const isWait = (e: Expr): boolean => e.kind === 'receive' || waitPattern.test(calledName(e));

function namesCastBy(file: FileFacts, code: Code, call: Call): readonly Term[] {
  if (castFunctions.includes(calledName(call))) return argumentTermsOf(file, code, call).slice(0, 1);
  const targets = lookUpDefinitionData(file, code, calleeOf(call), castTargetsIn) ?? [];
  return targets.map((target) => resolve(file, code, target, argumentTermsOf(file, code, call)));
}

const castTargetsIn = (file: FileFacts) =>
  perFunction(file, ({ clauses }) =>
    clauses.flatMap((clause) =>
      callsTo(file, castFunctions, clause).flatMap(({ args: [target] }) =>
        target && !clauseMayWait(clause.clause, file) ? termOf(file, target) : [],
      ),
    ),
  );
