import { dependenciesOf } from '../../analysis/values/data-flow';
import { clockReads } from '../../analysis/values/known-functions';
import { wordsOf } from '../../analysis/values/name-words';
import { type FileFacts, fullNameOf, functionClauseOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { ectoFunctions } from '../../libraries/ecto';
import type { Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { isReading } from './analysis/clocks';
import { escapes } from './analysis/escapes';
import { decidesLease } from './analysis/lease-words';
import { isStoredByProject } from './analysis/persisted-fields';
import { purposeOf } from './analysis/purposes';
import { recordedTimeOf, type TimeCheck, timeChecksIn } from './analysis/time-checks';
import { traceAll } from './analysis/time-flow';
import { monotonicSuggestions } from './edits/monotonic';
import { skewSuggestions } from './edits/skew';

export default {
  id: 'clock-wall-lease',
  summary: 'The expiry of a lease, lock or leadership is checked against the wall clock.',
  category: 'time',
  severity: 'warning',
  hasSuggestions: true,
  triggers: {
    calls: clockReads.wall,
    pattern: /(?:(?<![a-z])(?:lease|leader|lock|mutex)|Lease|Leader|Lock|Mutex)(?:s|er|ship)?(?![a-z])/,
  },

  *check(file, { project }) {
    const reported = new Set<Expr>();
    const checks = timeChecksIn(file).filter((check) => {
      const { expr, time } = check;
      if (isReading(file, time, 'wall') || !decidesLease(file, check) || inDatabase(file) || purposeOf(file, expr) === 'shown')
        return false;
      if ([...dependenciesOf(file, expr)].some((e) => reported.has(e))) return false;
      reported.add(expr);
      return true;
    });
    for (const check of checks.sort((a, b) => a.expr.range.start - b.expr.range.start)) {
      const { expr } = check;
      const about = recordedTimeOf(file, check);
      const isLocal = !needsWallClock(file, check, project);
      if (isLocal && !isSetByCallers(file, check, project)) {
        yield { range: expr.range, about, message: localMessage, suggestions: () => monotonicSuggestions(file, check, project) };
      } else if (![...wordsOf(...dependenciesOf(file, expr))].some((word) => word === 'skew' || word === 'drift')) {
        const suggestions = () => [...skewSuggestions(file, check), ...(isLocal ? monotonicSuggestions(file, check, project) : [])];
        yield { range: expr.range, about, severity: 'info', message: isLocal ? givenMessage : sharedMessage, suggestions };
      }
    }
  },
} satisfies Rule;

const localMessage =
  'Lease checked against the wall clock: a clock step can extend it, so two nodes hold it. Time this node’s own deadline with `System.monotonic_time/1`.';
const sharedMessage =
  'Shared lease checked against the local wall clock: with clock skew two nodes can hold it. Allow a margin for skew, and use a fencing token.';

const givenMessage =
  'Lease checked against the wall clock: a clock step makes it expire early or late. Use monotonic time if it stays on this node, or add a skew margin.';

/** Whether other files pass in a deadline that this module never sets. It may then come from a database or from another node. */
function isSetByCallers(file: FileFacts, { expr, trace }: TimeCheck, project: ProjectFacts | undefined): boolean {
  const def = functionClauseOf(file, expr)?.def;
  if (!def || !project || trace.readings.size > 0) return false;
  return project.code.callsTo(fullNameOf(def)).some(({ path }) => path !== file.path);
}

/** Whether the deadline is stored, shared or comes from outside. */
function needsWallClock(file: FileFacts, { expr, trace }: TimeCheck, project: ProjectFacts | undefined): boolean {
  if (trace.isExternal || escapes(file, expr, trace, project) || traceAll(file, [...trace.fields.values()]).isExternal) return true;
  return isStoredByProject(file, expr, [...trace.fields.keys()], project);
}

/** A lease kept in a database is compared with the clock of the database's clients: another matter, and often the only clock there is. */
function inDatabase(file: FileFacts): boolean {
  return [...file.calls.keys()].some((name) => ectoFunctions.test(name));
}
