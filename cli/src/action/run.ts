/** Runs the commands of a plan, and publishes their annotations, summary and outputs. */
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { annotationsOf } from './annotations';
import { type CommandResult, drillHtmlPath, runPlannedCommand } from './execute';
import type { Plan } from './plan';
import { addSummary, setOutputs, withoutWorkflowCommands } from './runner';
import { summaryOf } from './summary';

export async function runPlan(plan: Plan): Promise<void> {
  // A cancelled job signals only this process. The lab must still stop its nodes and drop its databases.
  const cancel = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => cancel.abort());
  const results: CommandResult[] = [];
  for (const command of plan.commands)
    if (!cancel.signal.aborted) results.push(await withoutWorkflowCommands(() => runPlannedCommand(command, plan, cancel.signal)));

  const { shown, leftOut } = annotationsOf(results, plan.warning);
  for (const line of shown) console.log(line);
  addSummary(summaryOf(results, plan, leftOut));
  const { reports } = plan;
  const hasDrilled = results.some(
    ({ command, report }) => command.name === 'drill' && JSON.parse(report('json') || '{}').drills?.length > 0,
  );
  setOutputs({
    status: String(cancel.signal.aborted ? 2 : Math.max(...results.map(({ status }) => status))),
    sarif: writeSarif(results, reports),
    picture: hasDrilled && existsSync(drillHtmlPath(reports)) ? drillHtmlPath(reports) : '',
    reports,
  });
}

/**
 * Merges the commands' SARIF reports and returns the path, or '' if there are none. Skips a command with status 2: uploading its incomplete
 * report would close alerts that it never checked.
 */
function writeSarif(results: readonly CommandResult[], reports: string): string {
  const logs = results.flatMap(({ command, status, report }) => {
    if (status === 2) return [];
    const log: { runs: readonly object[] } = JSON.parse(report('sarif'));
    return { ...log, runs: log.runs.map((run) => ({ ...run, automationDetails: { id: command.category } })) };
  });
  if (logs.length === 0) return '';
  const file = path.join(reports, 'netsplit.sarif');
  writeFileSync(file, JSON.stringify({ ...logs[0], runs: logs.flatMap(({ runs }) => runs) }));
  return file;
}
