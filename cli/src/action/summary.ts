/** Renders the job summary. GitHub drops a summary over 1 MiB, so each table and report is truncated to a part of that. */
import { codeSpan, fencedCodeLines, proseMarkdown } from '../../../core/text/markdown';
import { countWithNoun } from '../../../core/text/words';
import type { CommandResult } from './execute';
import type { Plan } from './plan';

const maxSectionBytes = 100_000;

const verdictsByStatus = ['passed', 'failed', 'could not run, or could not tell'] as const;

export function summaryOf(
  results: readonly CommandResult[],
  { folder, warning }: Pick<Plan, 'folder' | 'warning'>,
  leftOut: number,
): string {
  return [
    ...(warning ? [proseMarkdown(warning), ''] : []),
    ...results.flatMap((result) => sectionOf(result, folder)),
    ...(leftOut > 0 ? [`${countWithNoun(leftOut, 'annotation')} left out: GitHub shows only ten of each level.`, ''] : []),
    '',
  ].join('\n');
}

function sectionOf({ command: { name, since, shard }, status, problem, report }: CommandResult, folder: string): readonly string[] {
  const scope = [
    folder && `In ${codeSpan(folder)}.`,
    shard && `Shard ${shard}.`,
    since && `Compared with ${codeSpan(since.slice(0, 12))}.`,
  ].filter(Boolean);
  const json = status === 0 && name !== 'check' ? JSON.parse(report('json') || '{}') : {};
  const isUnchecked = json.inconclusive || json.summary?.crossed === 0 || (json.scenarios ?? json.drills)?.length === 0;
  const verdict = json.findings?.length > 0 ? 'has findings that do not fail the step' : verdictsByStatus[status];
  // For `check`, keep the end of the report, which has the most severe findings.
  const details = truncateReport(report('pretty'), name === 'check' ? 'end' : 'start');
  return [
    `## Netsplit ${name}: ${isUnchecked ? 'nothing was checked' : json.unfinished ? 'stopped at the time budget' : verdict}`,
    '',
    ...(scope.length > 0 ? [scope.join(' '), ''] : []),
    ...(problem ? fencedCodeLines('text', problem) : []),
    truncateReport(report('markdown').replace(/^## .*\n\n/, '')),
    '',
    ...(details.includes('\n') ? ['<details><summary>Report</summary>', '', ...fencedCodeLines('text', details), '</details>', ''] : []),
  ];
}

/** Drops whole lines to fit `maxSectionBytes`. Always keeps the last line, which has the totals. */
function truncateReport(text: string, keep: 'start' | 'end' = 'start'): string {
  const lines = text.trimEnd().split('\n');
  const last = lines.pop()?.slice(0, 2000);
  if (keep === 'end') lines.reverse();
  let bytes = 0;
  const kept = lines.filter((line) => (bytes += Buffer.byteLength(line) + 1) <= maxSectionBytes);
  const cut = lines.length - kept.length;
  const shown = [...kept, ...(cut > 0 ? ['', `${countWithNoun(cut, 'line')} left out. The log has the whole report.`, ''] : [])];
  return [...(keep === 'end' ? shown.reverse() : shown), last].join('\n');
}
