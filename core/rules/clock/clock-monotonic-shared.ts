import { tableWrittenBy } from '../../analysis/stores/mnesia-tables';
import { codeAround } from '../../analysis/summaries/project-code';
import { containedIn } from '../../analysis/values/contained-values';
import { definitionOf } from '../../analysis/values/data-flow';
import { clockReads } from '../../analysis/values/known-functions';
import type { FileFacts } from '../../elixir/facts';
import { calledName, type Expr } from '../../elixir/ir';
import { isOfMnesia } from '../../libraries/mnesia';
import { noEdit, offering } from '../../lint/edits/attempt';
import type { Rule } from '../../lint/rule';
import { sinksIn } from '../../project/usage/sinks';
import { contains } from '../../text/positions';
import { isMonotonic, readingOf } from './analysis/clocks';
import { systemTimeSuggestions } from './edits/reading';

export default {
  id: 'clock-monotonic-shared',
  summary: 'Monotonic time is sent to another node or persisted.',
  category: 'time',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit cannot tell which clock readings belong to this time.',
  triggers: { calls: clockReads.monotonic },

  *check(file, { project }) {
    const reported = new Set<number>();
    for (const sink of sinksIn(file, project?.code.versions)) {
      for (const value of sink.data.flatMap((data) => containedIn(file, data))) {
        if (reported.has(value.id) || !isMonotonic(file, value)) continue;
        const table = isOfMnesia(calledName(sink.call)) ? tableWrittenBy(codeAround(file, project), file, sink.call) : undefined;
        if (table?.storage === 'local' && !project?.deploymentFiles.some(({ text }) => text.includes('extra_db_nodes'))) continue;
        reported.add(value.id);
        const reading = readingOf(file, value);
        const deadline = isDeadline(file, value);
        const isMessage = /(?:broadcast|sent) to (?:an)?other node/.test(sink.what);
        const advice = isMessage ? 'Let the receiver read its own clock, or send a duration.' : 'Use `System.system_time/1`.';
        const elsewhere = !contains(sink.call.range, value.range);
        yield {
          range: value.range,
          ...(table?.name && { cause: `table ${table.name}` }),
          ...(/broadcast/.test(sink.what) && !deadline && { severity: 'info' as const, strict: true }),
          message: `Monotonic time ${sink.what}: it is meaningless on another node or after a restart. ${advice}`,
          ...offering(() =>
            isMessage
              ? noEdit('Whether the receiver reads its own clock or gets a duration is a matter of design.', sink.call)
              : systemTimeSuggestions(file, value, sink.call, project),
          ),
          related: [
            ...(elsewhere ? [{ message: 'The value leaves the VM here.', range: sink.call.callee }] : []),
            ...(reading && reading !== value ? [{ message: 'The clock is read here.', range: reading.range }] : []),
          ],
        };
      }
    }
  },
} satisfies Rule;

/** Whether the value is a sum such as `now + ttl`, which the receiver will compare with its own clock. */
function isDeadline(file: FileFacts, e: Expr): boolean {
  const value = definitionOf(file, e);
  return value.kind === 'binary' && value.operator === '+';
}
