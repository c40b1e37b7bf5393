/** The interface to the GitHub Actions runner: inputs, outputs, the job summary and workflow commands. */
import { randomUUID } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { Failure } from '../failure';
import { escapeWorkflowMessage } from '../format/github';

export function requireEnv(name: string): string {
  const value = process.env[name];
  if (!value) throw new Failure(`${name} is not set. The action runs only in GitHub Actions.`);
  return value;
}

export const actionInput = (name: string): string => process.env[`NETSPLIT_${name.toUpperCase().replaceAll('-', '_')}`] ?? '';

export function setOutputs(outputs: Readonly<Record<string, string>>): void {
  const end = randomUUID();
  for (const [name, value] of Object.entries(outputs)) appendFileSync(requireEnv('GITHUB_OUTPUT'), `${name}<<${end}\n${value}\n${end}\n`);
}

export const addSummary = (markdown: string): void => appendFileSync(requireEnv('GITHUB_STEP_SUMMARY'), markdown);

export const annotation = (level: 'error' | 'warning', message: string): string =>
  `::${level} title=netsplit::${escapeWorkflowMessage(message)}`;

/** Disables workflow commands while `work` runs, because it prints source code, file names and the application's output. */
export async function withoutWorkflowCommands<T>(work: () => Promise<T>): Promise<T> {
  const token = randomUUID();
  console.log(`::stop-commands::${token}`);
  try {
    return await work();
  } finally {
    console.log(`\n::${token}::`);
  }
}
