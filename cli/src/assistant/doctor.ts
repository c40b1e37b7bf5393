/** Implements the MCP tool `doctor`. */

import path from 'node:path';
import { forAssistant } from '../../../core/lab/advice';
import type { Diagnosis } from '../../../doctor/diagnosis';
import { createDoctor } from '../../../doctor/doctor';
import { probeScript } from '../../../doctor/probe/script';
import type { CacheStore } from '../../../host/cache-files';
import { withForwardSlashes } from '../../../host/disk';
import { bytesOfFile, finishReading, streamText } from '../doctor/input';
import { deploymentSummariesOf, diagnoseFiles, findFileMistakenForLog, readProject } from '../doctor/project';
import { diagnosisText, observationText } from '../doctor/text';
import { Failure } from '../failure';
import { projectAt } from '../options/project-argument';
import { noColours, oneLine, printableLines } from '../terminal/text';
import { openProject } from './project';

/** The maximum number of causes shown in detail, and of evidence lines per cause. */
const maxDetailedItems = 3;

export async function diagnose(cwd: string, store: CacheStore, text?: string, file?: string, probe = false): Promise<string> {
  if (probe && (text || file)) throw new Failure('`probe` only returns the script. Pass its output as `text`, in another call.');
  if (probe) return probeScript;
  const run = await openProject(cwd, store);
  const host = { cwd, note: () => undefined };
  if (text === undefined && file === undefined) {
    const project = await readProject(await projectAt('.', cwd, run), host, run);
    const summaries = deploymentSummariesOf(project.formation).map(
      ({ title, rows }) => `${title}: ${rows.map(({ label, value }) => `${label}: ${value}`).join('; ')}.`,
    );
    return [briefDiagnosis(diagnoseFiles(project)), ...summaries.map(oneLine)].join('\n');
  }
  const reader = createDoctor();
  let hasText = text !== undefined && text.trim() !== '';
  if (text !== undefined) reader.push(text);
  if (file !== undefined) {
    run.assertContains(file);
    reader.open(file);
    hasText = (await streamText(bytesOfFile(path.resolve(cwd, file)), `\`${file}\``, reader.push)) || hasText;
  }
  if (!hasText) throw new Failure('The log is empty.');
  const root = await run.workspace.projects.rootOf(withForwardSlashes(cwd));
  const diagnosis = finishReading(reader, root === undefined ? undefined : await readProject(root, host, run, reader));
  if (file !== undefined && (await findFileMistakenForLog(diagnosis, [file], cwd)))
    throw new Failure(`\`${file}\` is a file of a project, not a log. To diagnose the project, call \`doctor\` without arguments.`);
  return briefDiagnosis(diagnosis);
}

function briefDiagnosis(diagnosis: Diagnosis): string {
  const { causes } = diagnosis;
  const unknown = diagnosis.unknown.map((line) => forAssistant(line, 'doctor'));
  if (causes.length === 0) return forAssistant(diagnosisText(diagnosis, noColours, false).trimEnd(), 'doctor');
  const first = causes
    .slice(0, maxDetailedItems)
    .flatMap(({ title, likelihood, evidence, confirm, fix }, index) => [
      `${index + 1}. ${title}${likelihood ? ` (${likelihood})` : ''}`,
      ...evidence.slice(0, maxDetailedItems).map((observation) => `Evidence: ${observationText(observation, noColours)}`),
      `Confirm (${confirm.language === 'sh' ? 'shell' : 'IEx'}${confirm.on ? ` on ${confirm.on}` : ''}): ${confirm.command}`,
      `If so: ${forAssistant(confirm.shows, 'doctor')}`,
      `Fix: ${forAssistant(fix, 'doctor')}`,
    ]);
  const others = causes.slice(maxDetailedItems).map(({ title }) => title);
  return printableLines([...first, ...(others.length > 0 ? [`Further causes: ${others.join('; ')}.`] : []), ...unknown].join('\n'));
}
