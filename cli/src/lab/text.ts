/** The parts of the text that `race` and `drill` have in common. */
import type { LintFinding } from '../../../core/lint/linter';
import { maskElixir } from '../../../core/text/mask';
import { countWithNoun } from '../../../core/text/words';
import { codeFrame } from '../format/frame';
import { severityColour } from '../format/severity-colour';
import { type Report, regionOf } from '../output/report';
import { type Colours, oneLine } from '../terminal/text';

/** Renders a finding's message, location and code frame as `check` does. Omits the frame if the source is missing. */
export function findingHead(report: Report, path: string, { rule, severity, message, range }: LintFinding, colours: Colours): string[] {
  const colour = severityColour(colours, severity);
  const { line, column } = regionOf(report, path, range).start;
  const gutter = String(line + 1).length;
  const document = report.documents.get(path);
  return [
    `${colour(colours.bold(`${severity}[${rule.id}]`))}${colours.bold(`: ${oneLine(message)}`)}`,
    `${' '.repeat(gutter)}${colours.dim('-->')} ${oneLine(path)}:${line}:${column}`,
    ...(document && range.end > range.start
      ? codeFrame(document, range, { gutter, context: 0, colours, mark: colour }).map(maskElixir)
      : []),
  ];
}

export function countByStatus<Status extends string>(statuses: readonly Status[], results: readonly { readonly status: Status }[]) {
  return Object.fromEntries(statuses.map((status) => [status, results.filter((result) => result.status === status).length]));
}

/** Formats counts as `1 failed, 2 not run`. */
export function describeStatusCounts(amounts: Readonly<Record<string, number>>): string {
  return Object.entries(amounts)
    .flatMap(([status, amount]) => (amount > 0 ? [`${amount} ${status.replace('-', ' ')}`] : []))
    .join(', ');
}

/** Shortens a list to `most` steps by replacing its middle with `gap('… 12 steps')`. */
export function withoutMiddle<Step>(steps: readonly Step[], most: number, gap: (text: string) => Step): readonly Step[] {
  if (steps.length <= most) return steps;
  return [...steps.slice(0, most / 2), gap(`… ${countWithNoun(steps.length - most, 'step')}`), ...steps.slice(-most / 2)];
}
