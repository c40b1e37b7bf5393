/** Computes the language status rows for the active file, as plain data. */

import { countWithNoun } from '../../../core/text/words';
import type { FileStatus } from '../../../core/workspace/protocol';

export interface StatusRow {
  readonly text: string;
  readonly detail?: string;
  readonly severity?: 'warning' | 'error';
  readonly busy?: boolean;
  readonly command?: { readonly title: string; readonly command: string; readonly arguments?: readonly unknown[] };
}

export type ServerState = 'starting' | 'running' | 'stopped';

/** The number of findings of each severity. */
export interface SeverityCounts {
  readonly error: number;
  readonly warning: number;
  readonly info: number;
  readonly hint: number;
}

/** Linting a file for at least this long is reported as slow, because it is noticeable on every change. */
export const slowLintMs = 1000;

/** Shown during linting, in place of counts that may be stale. */
export const checkingRow: StatusRow = { text: 'Netsplit is checking this file', busy: true };

/** Takes a list of `UncheckedFile`. */
export const listUncheckedCommand = '_netsplit.listUnchecked';

const problemsCommand = { title: 'Problems', command: 'workbench.actions.view.problems' };

/** Shows the server's state, or else the finding counts for this file and for all others. */
export function findingsRow(state: ServerState, status: FileStatus | undefined, here: SeverityCounts, elsewhere: number): StatusRow {
  if (state === 'starting') return { text: 'Netsplit is starting', busy: true };
  if (state === 'stopped') {
    const command = { title: 'Restart', command: 'netsplit.restartServer' };
    return { text: 'Netsplit has stopped', detail: 'files are not linted', severity: 'error', command };
  }
  if (status?.notLinted) {
    const command = commandForNotLinted(status.notLinted);
    return { text: 'Netsplit: not linted', detail: notLintedReasons[status.notLinted], ...(command && { command }) };
  }
  if (status?.pending) return checkingRow;
  const total = here.error + here.warning + here.info + here.hint;
  const parts = (['error', 'warning', 'info', 'hint'] as const).flatMap((severity) => {
    const count = here[severity];
    return count === 0 ? [] : [severity === 'info' ? `${count} info` : countWithNoun(count, severity)];
  });
  const others = elsewhere === 0 ? [] : [`${elsewhere} in other files`];
  const detail = [...parts, ...others].join(', ');
  return {
    text: `Netsplit: ${total === 0 ? (status?.problem || status?.unfinished?.length ? 'not fully checked' : 'no findings') : countWithNoun(total, 'finding')}`,
    ...(detail && { detail }),
    command: problemsCommand,
  };
}

/** Shows how far the file's project has been checked. Returns undefined if the server has no status for it. */
export function projectRow({ project, projectTooLarge }: FileStatus): StatusRow | undefined {
  if (!project) return undefined;
  const { state, files, errors, warnings, unchecked } = project;
  if (state === 'checking') return { text: 'Netsplit is checking the project' };
  const partial = { text: 'Netsplit: project not fully checked', severity: 'warning' } as const;
  if (state === 'maxFiles' || projectTooLarge)
    return { ...partial, detail: 'more files than netsplit.maxFiles', command: settingCommand('netsplit.maxFiles') };
  if (unchecked.length > 0) {
    const command = { title: 'List Files', command: listUncheckedCommand, arguments: [unchecked] };
    return { ...partial, detail: `findings may be missing in ${unchecked.length} of ${countWithNoun(files, 'file')}`, command };
  }
  const detail = `${countWithNoun(errors, 'error')}, ${countWithNoun(warnings, 'warning')} in ${countWithNoun(files, 'file')}`;
  return { text: 'Netsplit: project checked', detail, command: problemsCommand };
}

/** Sums up the projects and unsaved files that are not fully checked. Returns undefined if there are none. */
export function uncheckedRow(statuses: readonly (FileStatus & { readonly uri: string })[]): StatusRow | undefined {
  const text = 'Netsplit: not fully checked';
  const all = statuses.flatMap(({ uri, project, problem }) => [
    ...(project?.unchecked ?? []),
    ...(problem && !problem.template ? [{ uri, line: problem.line, cause: problem.cause }] : []),
  ]);
  const unchecked = [...new Map(all.map((file) => [file.uri, file])).values()];
  if (unchecked.length > 0) {
    const command = { title: 'List Files', command: listUncheckedCommand, arguments: [unchecked] };
    return { text, detail: `Findings may be missing in ${countWithNoun(unchecked.length, 'file')}`, command };
  }
  const isTooLarge = statuses.some(({ project }) => project?.state === 'maxFiles');
  return isTooLarge ? { text, detail: 'More files than netsplit.maxFiles', command: settingCommand('netsplit.maxFiles') } : undefined;
}

/** Shows which `.netsplit.json` applies to the file. `name` converts its URI to a display path. */
export function configurationRow({ configuration, configurationErrors = 0 }: FileStatus, name: (uri: string) => string): StatusRow {
  if (configuration === undefined) {
    return { text: 'No .netsplit.json', detail: 'VS Code settings apply', command: { title: 'Create', command: 'netsplit.createConfig' } };
  }
  const isWrong = configurationErrors > 0;
  return {
    text: name(configuration),
    detail: isWrong ? `${countWithNoun(configurationErrors, 'error')}; the last valid version applies` : 'applies to this file',
    ...(isWrong && { severity: 'error' as const }),
    command: { title: 'Open', command: 'netsplit.openConfig', arguments: [configuration] },
  };
}

/** Shows why findings may be missing or slow to arrive. Returns undefined if there is no such problem. */
export function incompleteOrSlowRow({ took = 0, projectTooLarge = false, unfinished = [], problem }: FileStatus): StatusRow | undefined {
  if (problem) {
    const detail = problem.template ? problem.cause : `line ${problem.line}: ${problem.cause}`;
    return { text: 'Netsplit: findings may be missing', detail, ...(!problem.template && { severity: 'warning' as const }) };
  }
  if (unfinished.length > 0) {
    return { text: 'Netsplit: findings may be missing', detail: `did not finish: ${unfinished.join(', ')}`, severity: 'warning' };
  }
  if (projectTooLarge) {
    return {
      text: 'Netsplit: some rules skipped',
      detail: 'the project has more files than netsplit.maxFiles',
      severity: 'warning',
      command: settingCommand('netsplit.maxFiles'),
    };
  }
  if (took < slowLintMs) return undefined;
  return {
    text: 'Netsplit: slow',
    detail: `linting this file takes ${(took / 1000).toFixed(1)} s`,
    severity: 'warning',
    command: settingCommand('netsplit.run'),
  };
}

const notLintedReasons: Readonly<Record<NonNullable<FileStatus['notLinted']>, string>> = {
  off: 'netsplit.enable is off',
  excluded: 'excluded in .netsplit.json',
  foreign: 'dependency, build output or outside the workspace',
  tooLarge: 'larger than 2 MiB (YAML: 500 kB)',
};

function commandForNotLinted(reason: NonNullable<FileStatus['notLinted']>): StatusRow['command'] {
  return reason === 'off' ? settingCommand('netsplit.enable') : undefined;
}

function settingCommand(id: string): NonNullable<StatusRow['command']> {
  return { title: 'Settings', command: 'workbench.action.openSettings', arguments: [id] };
}
