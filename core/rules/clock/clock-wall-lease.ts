import { defineFlow } from '../../analysis/solver/flow';
import { fieldWritesIn } from '../../analysis/summaries/field-writes';
import { dependenciesOf, localCallsOf } from '../../analysis/values/data-flow';
import { clockReads } from '../../analysis/values/known-functions';
import { hasWord } from '../../analysis/values/name-words';
import { type FileFacts, fullNameOf, functionClauseOf } from '../../elixir/facts';
import { type Call, calledName, type Expr } from '../../elixir/ir';
import { ectoFunctions } from '../../libraries/ecto';
import { offering } from '../../lint/edits/attempt';
import type { Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import type { Place } from '../../text/positions';
import { isClockReading } from './analysis/clocks';
import { escapesModule } from './analysis/escapes';
import { decidesLease } from './analysis/lease-words';
import { isStoredByProject } from './analysis/persisted-fields';
import { purposeOf } from './analysis/purposes';
import { skewMarginIn } from './analysis/skew-margin';
import { recordedTimeKey, type TimeCheck, timeChecksIn } from './analysis/time-checks';
import { hasReadingIn, isDuration, isOwnWallReading, readingsIn, traceAll } from './analysis/time-flow';
import { findCrossNodeUse, holderNodeOf, staysInLocalServer } from './analysis/travels';
import { leaseSuggestions } from './edits/monotonic';

export default {
  id: 'clock-wall-lease',
  summary: 'The expiry of a lease, lock or leadership is checked against the wall clock.',
  category: 'time',
  designKind: 'lock',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit must find and rewrite every place that sets or checks this deadline, and here it cannot.',
  triggers: {
    calls: clockReads.wall,
    pattern: /(?:(?<![a-z])(?:lease|leader|lock|mutex)|Lease|Leader|Lock|Mutex)(?:s|er|ship)?(?![a-z])/,
  },

  *check(file, { project }) {
    const reported = new Set<Expr>();
    const checks = timeChecksIn(file).filter((check) => {
      const { expr, time } = check;
      if (isClockReading(file, time, 'wall') || !decidesLease(file, check) || purposeOf(file, expr) === 'shown') return false;
      if ([...dependenciesOf(file, expr)].some((e) => reported.has(e))) return false;
      reported.add(expr);
      return true;
    });
    for (const check of checks.sort((a, b) => a.expr.range.start - b.expr.range.start)) {
      const { expr } = check;
      const about = recordedTimeKey(file, check);
      const isLocal = !needsWallClock(file, check, project);
      const query = findLeaseQuery(file, check, project);
      const strict = isDuration(file, check.time);
      if (query || (!isLocal && staysInLocalServer(file, check, project))) {
        const message = `The lease is kept in ${query ? 'a database' : 'one local process, and its clients set the expiry'}.`;
        yield { range: expr.range, message: sharedLeaseMessage, silencedBy: { message, range: expr.range, ...query } };
        continue;
      }

      const isOwn = isLocal && !isSetByCallers(file, check, project);
      const travel = isLocal ? (holderNodeOf(file, check) ?? findCrossNodeUse(file, expr, check.trace, project)) : undefined;
      const edits = offering(() => leaseSuggestions(file, check, project, isLocal && !travel));
      if (isOwn && !travel && !isOfUnknownOrigin(file, check)) {
        yield { range: expr.range, about, strict, message: localLeaseMessage, ...edits };
        continue;
      }

      // A long skew margin can be told from the lease duration only by its name, so such a name makes the finding strict-only.
      const namesMargin = [...dependenciesOf(file, expr)].some((e) => 'name' in e && hasWord(e.name, /^(?:skew|drift)$/));
      const margin = skewMarginIn(file, expr);
      yield {
        range: expr.range,
        about,
        ...(!isOwn && { severity: 'info' }),
        strict: strict || namesMargin,
        silencedBy: margin && { message: 'This margin enters the comparison.', range: margin.range },
        message: isLocal ? possiblySharedMessage : sharedLeaseMessage,
        ...(travel && { related: [travel] }),
        ...edits,
      };
    }
  },
} satisfies Rule;

const localLeaseMessage =
  'Lease checked against the wall clock: a clock step can extend it, so two nodes hold it. Time this node’s own deadline with `System.monotonic_time/1`.';
const sharedLeaseMessage =
  'Shared lease checked against the local wall clock: with clock skew two nodes can hold it. Allow a margin for skew, and use a fencing token.';

const possiblySharedMessage =
  'Lease checked against the wall clock: a clock step makes it expire early or late. Add a skew margin, or use monotonic time if it stays on this node.';

/**
 * Whether the deadline is traced to no clock reading, and another file calls the checking function. The deadline may then come from a
 * database or from another node.
 */
function isSetByCallers(file: FileFacts, { expr, trace }: TimeCheck, project: ProjectFacts | undefined): boolean {
  const def = functionClauseOf(file, expr)?.def;
  if (!def || !project || trace.readings.size > 0) return false;
  return project.code.callsTo(fullNameOf(def)).some(({ path }) => path !== file.path);
}

/** Whether the module itself may supply the deadline from a source that cannot be traced, in which case no edit can switch its clock. */
function isOfUnknownOrigin(file: FileFacts, { expr, trace }: TimeCheck): boolean {
  const def = functionClauseOf(file, expr)?.def;
  if (!def || isOwnWallReading(trace)) return false;
  const isWritten = trace.readings.size > 0 || [...trace.fields.keys()].some((name) => fieldWritesIn(file, def.module, name).length > 0);
  return isWritten || def.callback !== undefined || localCallsOf(file, def).length > 0;
}

/** Whether the deadline is stored, shared or comes from outside. */
function needsWallClock(file: FileFacts, { expr, trace }: TimeCheck, project: ProjectFacts | undefined): boolean {
  if (trace.isExternal || escapesModule(file, expr, trace, project) || traceAll(file, [...trace.fields.values()]).isExternal) return true;
  return isStoredByProject(file, expr, [...trace.fields.keys()], project);
}

/**
 * Finds the query that stores or loads the lease. Such leases are not reported: the database clients' wall clock is often the only clock
 * available.
 */
function findLeaseQuery(file: FileFacts, { time, trace }: TimeCheck, project: ProjectFacts | undefined): Place | undefined {
  const queries = [...file.calls].flatMap(([name, calls]) => (ectoFunctions.test(name) ? calls : []));
  if (queries.length === 0) return undefined;
  const stores = ({ args }: Call) => hasReadingIn(trace, readingsIn(file, args));
  const write = trace.readings.size > 0 ? queries.slice(0, maxQueriesChecked).find(stores) : undefined;
  return write ? { path: file.path, range: write.callee } : databaseReadFlow.into(file, time, project?.code).sources[0]?.at;
}

const maxQueriesChecked = 50;

const databaseReadFlow = defineFlow('read from a database', {
  isComputed: true,
  crosses: ['result', 'caller'],
  from: (_file, e) => ectoFunctions.test(calledName(e)),
});
