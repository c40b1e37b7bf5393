/** Expands the command line's paths to the files to lint, each with its settings. */
import { statSync } from 'node:fs';
import path from 'node:path';
import { type ConfigurationError, overrideWithSettings, type UserSettings } from '../../../core/lint/configuration';
import { lineStarts, positionAt } from '../../../core/text/positions';
import type { ConfigurationFile } from '../../../core/workspace/configurations';
import { pathWithin, placeIn } from '../../../core/workspace/places';
import type { FileSettings, Workspace } from '../../../core/workspace/workspace';
import { reasonOf, withForwardSlashes } from '../../../host/disk';
import { Failure } from '../failure';
import { comparePaths, relativePath } from '../files/shown-paths';
import { describeNote, type ProblemNote } from '../output/report';

/** A file to lint. */
export interface Target {
  readonly file: string;
  /** The path for reports, relative to the working directory. */
  readonly shown: string;
  /** Named on the command line: linted whatever the configuration excludes. */
  readonly named: boolean;
  readonly settings: FileSettings;
}

/** A target before its settings are looked up. */
export type TargetWithoutSettings = Omit<Target, 'settings'>;

/** Looks up a file's settings. For an invalid configuration, throws a `Failure` that lists every error. */
export async function targetOf(plain: TargetWithoutSettings, workspace: Workspace, asked: UserSettings, cwd: string): Promise<Target> {
  const settings = await workspace.settingsOf(plain.file, (configuration) => overrideWithSettings(configuration, asked));
  if (settings.configuration) requireValidConfiguration(settings.configuration, cwd);
  return { ...plain, settings };
}

function requireValidConfiguration(read: ConfigurationFile, cwd: string): void {
  if (read.unreadable !== undefined)
    throw new Failure(`the configuration \`${relativePath(cwd, read.file)}\` cannot be read: ${read.unreadable}.`);
  if (read.errors.length > 0)
    throw new Failure(`the configuration is not valid.\n${notesOf(read, read.errors, cwd).map(describeNote).join('\n')}`);
}

/** Returns the warnings of the targets' configuration files. */
export function configurationNotes(targets: readonly Target[], cwd: string): readonly ProblemNote[] {
  const files = new Set(targets.flatMap(({ settings }) => settings.configuration ?? []));
  return [...files].flatMap((read) => notesOf(read, read.warnings, cwd)).map((note) => ({ ...note, message: `warning: ${note.message}` }));
}

function notesOf({ file, text }: ConfigurationFile, problems: readonly ConfigurationError[], cwd: string): readonly ProblemNote[] {
  const starts = lineStarts(text);
  return problems.map(({ message, range }) => ({
    path: relativePath(cwd, file),
    position: positionAt(starts, range.start),
    message,
    fatal: false,
  }));
}

export interface FoundTargets {
  /** Sorted by display path, without duplicates or files that the configuration excludes. */
  readonly targets: readonly Target[];
  /** The number of files that the configuration excludes. */
  readonly excluded: number;
  /** One note for each directory that could not be read, and for each warning of a configuration. */
  readonly notes: readonly ProblemNote[];
}

export const ignoredTemplateNote = 'Not checked: git ignores this file, so it is only read for the settings of the release.';

/** Finds the files to lint at the given paths. Throws a `Failure` if a path does not exist. */
export async function findTargets(args: readonly string[], workspace: Workspace, asked: UserSettings, cwd: string): Promise<FoundTargets> {
  const notes: ProblemNote[] = [];
  const found = new Map<string, TargetWithoutSettings>();
  /** Resolves the symbolic links in a path. */
  const realOf = async (place: string): Promise<string> => (await workspace.files.stat(place))?.real ?? place;
  const add = (file: string, real: string, named: boolean): void => {
    const known = found.get(real);
    if (!known || (named && !known.named)) found.set(real, { file, shown: relativePath(cwd, file), named });
  };
  for (const argument of args) {
    const place = withForwardSlashes(path.resolve(cwd, argument));
    if (!isDirectory(place, argument)) {
      add(place, await realOf(place), true);
      continue;
    }
    const { files, unreadable } = await workspace.filesBelow(place);
    const folder = await realOf(place);
    for (const { file, real } of files) add(file, placeIn(folder, pathWithin(place, real) ?? ''), false);
    for (const { folder, reason } of unreadable)
      notes.push({ path: relativePath(cwd, folder), message: `cannot be read: ${reason}`, fatal: true });
  }
  const all: Target[] = [];
  for (const plain of found.values()) all.push(await targetOf(plain, workspace, asked, cwd));
  for (const { shown, settings } of all) if (settings.isIgnored) notes.push({ path: shown, message: ignoredTemplateNote, fatal: false });
  const targets = all.filter(({ named, settings }) => named || !settings.isExcluded).sort((a, b) => comparePaths(a.shown, b.shown));
  return { targets, excluded: all.length - targets.length, notes: [...notes, ...configurationNotes(all, cwd)] };
}

function isDirectory(place: string, argument: string): boolean {
  try {
    return statSync(place).isDirectory();
  } catch (error) {
    throw new Failure(`\`${argument}\`: ${reasonOf(error)}.`);
  }
}
