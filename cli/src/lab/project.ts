/** Finds the Mix project that `race`, `drill` or `verify` runs. */
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../../../core/text/attempt';
import type * as Lab from '../../../lab/index';
import type { ParsedArguments } from '../options/arguments';
import { directoryAt, isProjectDirectory, noProjectAt } from '../options/project-argument';
import type { MixFiles } from './mix-files';

export interface LabProject {
  /** The directory where the upward search for the project starts. */
  readonly directory: string;
  /** Undefined if no project was found, which is fine for rendering a saved history. */
  readonly root: string | undefined;
  requireRoot(): string;
}

/** Finds the project from, in order: `--project`, a drill's `--finding`, a single directory argument, the working directory, or the first file. */
export function projectAndFiles(
  parsed: ParsedArguments,
  cwd: string,
  lab: typeof Lab,
  mix: MixFiles,
): { project: LabProject; files: readonly string[] } {
  const projectAt = (given: string): LabProject => {
    const directory = directoryAt(given, cwd);
    const root = tryOrUndefined(() => mix.rootOf(lab.findProjectRoot(directory)));
    const requireRoot = () => {
      if (root === undefined) throw noProjectAt(given);
      return root;
    };
    return { directory, root, requireRoot };
  };
  const files = parsed.positionals;
  const [first, second] = files;
  const given = parsed.value('project');
  const finding = withoutLine(parsed.value('finding') ?? '');
  // `--finding` alone takes a path that `netsplit check` printed, which may be in a project below the working directory.
  if (given === undefined && finding && !['from-tests', 'fix', 'diff'].some(parsed.has) && existsSync(path.resolve(cwd, finding)))
    return { project: projectAt(finding), files };
  if (given !== undefined || first === undefined) return { project: projectAt(given ?? '.'), files };
  if (second === undefined && isProjectDirectory(first, cwd)) {
    const project = projectAt(first);
    // Keep the argument as a filter if it is one app of an umbrella (selecting its tests), or contains race or drill files.
    const selects = [...lab.raceFilesIn(project.directory), ...lab.drillFilesIn(project.directory)].length > 0;
    if (project.root === realpathSync.native(project.directory) && !selects) return { project, files: [] };
  }
  const own = projectAt('.');
  const file = withoutLine(first);
  return { project: own.root === undefined && existsSync(path.resolve(cwd, file)) ? projectAt(file) : own, files };
}

const withoutLine = (argument: string): string => argument.replace(/:\d{1,9}$/, '');
