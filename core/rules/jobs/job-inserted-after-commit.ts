import { callSitesIn, defineCallSearch, findInExpr, placeOf } from '../../analysis/calls/call-graph';
import { mayRunInside } from '../../analysis/solver/call-paths';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import { capturesOf, dependenciesOf, precedes } from '../../analysis/values/data-flow';
import { type FileFacts, functionClauseOf, functionsIn } from '../../elixir/facts';
import { type Call, callsBelow, type Expr } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { contains } from '../../text/positions';

export default {
  id: 'job-inserted-after-commit',
  summary: 'An Oban job is inserted after its row is committed, outside of the transaction.',
  category: 'consistency',
  severity: 'info',
  strict: true,
  readsSummaries: true,
  whyNoEdit: 'One transaction for the row and the job changes what a failed insert of the job does, so the cure is your decision.',
  triggers: { words: ['Oban', 'Repo', 'Worker'] },

  *check(file, { project }) {
    if (project && !project.dependencies.has('oban')) return;
    const code = codeAround(file, project);
    for (const { clause } of functionsIn(file).flatMap((def) => def.clauses)) {
      const seen = new Set<Call>();
      for (const job of jobInsertsIn(code, file, clause.body)) {
        const row = precedingRowInsert(code, file, job);
        if (!row || seen.has(row) || isInTransaction(code, file, job)) continue;
        seen.add(row);
        yield {
          range: job.callee,
          message:
            'Job inserted outside the transaction: if the node stops after the row is committed, the job is lost. Insert the row and the job in one transaction.',
          related: [{ message: 'The row is committed here.', range: row.callee }],
        };
      }
    }
  },
} satisfies Rule;

const jobInsertSearch = defineCallSearch(/Oban/, (_, { calls, arity }) => /^Oban\.insert!?$/.test(calls) && arity === 1);
const rowInsertSearch = defineCallSearch(/[Rr]epo/, (_, { calls }) =>
  /(?:^|\.)\w*Repo\.insert(?:_or_update)?!?$|^repo\.insert/.test(calls),
);

/** Returns the calls that insert a job, directly or through a function of the project. */
function jobInsertsIn(code: Code, file: FileFacts, body: Expr): readonly Call[] {
  const places = new Set(callSitesIn(file, body).flatMap((site) => (jobInsertSearch(code, site, 2) ? [placeOf(site).range.end] : [])));
  if (places.size === 0) return [];
  const found = callsBelow(body).filter((e) => places.has(e.callee.end));
  return found.filter((call) => !found.some((other) => other !== call && contains(call.range, other.range)));
}

/** Returns an earlier call in the same function that inserts a row on which the job's arguments depend. */
function precedingRowInsert(code: Code, file: FileFacts, job: Call): Call | undefined {
  const calls = [...dependenciesOf(file, job)].filter((e) => e.kind === 'call');
  return calls.find((call) => precedes(file, call, job) && findInExpr(rowInsertSearch, code, file, call, 2));
}

/** Whether the call may run in a transaction opened by its enclosing function or by a caller. */
function isInTransaction(code: Code, file: FileFacts, call: Call): boolean {
  const def = functionClauseOf(file, call)?.def;
  // A captured function may be called anywhere, including in a transaction.
  if (def && capturesOf(file, def).length > 0) return true;
  return callSitesIn(file, call).some((site) => mayRunInside(code, site, 'transaction'));
}
