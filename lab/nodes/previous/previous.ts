/** Builds the version of the project that a git ref names. */
import path from 'node:path';
import { excerpt, LabError } from '../../error';
import type { Place } from '../../history/place';
import type { Deploy, Version } from '../../history/versions';
import { remove } from '../directories';
import { missingVariableAdvice } from '../explain';
import { buildVariant, lacksDependencies, type Project } from '../project';
import type { Run } from '../run';
import { dependenciesOf } from './dependencies';
import { type CommitExport, exportCommit } from './export';
import { shellWord } from './git';
import { claimBuildDirectory } from './home';
import { fileDiffsOf, newMigrations, placeOf } from './places';
import { checkRef } from './ref';
import { equalizeModuleChecksums } from './same-modules';

export interface PreviousVersion extends Deploy {
  /** The old build. Its `root` and directories are working tree paths, while its actual files are under `compiledIn`. */
  readonly project: Project;
  /** The files that differ from the working tree, also untracked ones, relative to the project's root. */
  readonly changed: readonly string[];
  /** Maps a place in `version` to the working tree, and sets `old` if the old version has the file. A deleted file maps to `mix.exs:1`. */
  placeOf(place: Place, version: Version): Place;
}

const untrackedAdvice =
  'That file is untracked, so it counts as part of your change. For both versions to have it, add it to .gitignore or commit it.';
const addedAdvice = 'That file was added to git later. Name a commit that has it, or untrack it and add it to .gitignore.';

/** Whether Elixir says that it cannot read `file`, by a relative path or by its path in the lab's copy. */
function isReportedMissing(file: string, root: string, output: string): boolean {
  return [...output.matchAll(/could not [a-z ]+"(.+)": no such file|could not load (.+?)(?:\. Reason: enoent)?$/gm)].some(
    ([, read, loaded = '']) => path.resolve(root, read ?? loaded).endsWith(file),
  );
}

function withoutFiles({ tree, hidden, entries, untracked }: CommitExport, isLeftOut: (file: string) => boolean): CommitExport {
  for (const file of entries.keys()) if (isLeftOut(file)) remove(tree + file);
  return {
    tree,
    hidden: new Set([...hidden].filter((file) => !isLeftOut(file))),
    entries: new Map([...entries].filter(([file]) => !isLeftOut(file))),
    untracked: untracked.filter((file) => !isLeftOut(file)),
  };
}

export interface PreviousOptions {
  /** What messages call the ref, if it is a commit that the user named otherwise. */
  readonly atName?: string | undefined;
  /** Selects the files that are taken from the working tree all the same, by their path in the project. */
  readonly keeps?: ((file: string) => boolean) | undefined;
}

export async function buildPrevious(run: Run, present: Project, at: string, options: PreviousOptions = {}): Promise<PreviousVersion> {
  const { keeps, atName: ref = at } = options;
  const { root, mixEnv } = present;
  const { repository, commit } = await checkRef(root, run.env, at, ref);
  const exported = withoutFiles(await exportCommit(run, repository, commit), (file) => keeps?.(path.relative(root, file)) ?? false);
  const edits = await fileDiffsOf(run, root, exported);
  const locked = await dependenciesOf(run, present, exported);
  const absent = [...exported.hidden].filter((file) => !exported.entries.has(file));
  // Configuration may be optional, or read only at boot, so the build need not fail without it.
  for (const file of exported.untracked.map((each) => path.relative(root, each)))
    if (/^(?:config\/|\.env\b)/.test(file)) run.notice(`The version at \`${ref}\` runs without ${file}. ${untrackedAdvice}`);
  run.progress(`Compiling the version at ${ref}`);
  const project = await buildVariant(run, present, claimBuildDirectory(run, present, commit), {
    commit,
    overlay: { hidden: new Set([...exported.hidden, ...locked.hidden]), entries: new Map([...exported.entries, ...locked.entries]) },
    rebuilt: locked.rebuilt,
    layout: { exported: exported.tree, sibling: present.layout.mirror },
    finish: (mirror) => present.exclusively(async () => equalizeModuleChecksums(mirror, present)),
    explain(output, compiledIn) {
      const needed = absent.find((file) => isReportedMissing(file, root, output));
      if (needed) {
        const advice = exported.untracked.includes(needed) ? untrackedAdvice : addedAdvice;
        return new LabError(`the version at \`${ref}\` needs ${path.relative(root, needed)}. ${advice}${excerpt(output)}`);
      }
      const fetch = `(cd ${shellWord(compiledIn)} && MIX_DEPS_PATH=${shellWord(locked.directory)} mix deps.get)`;
      const cause =
        lacksDependencies(output) && locked.rebuilt.size > 0
          ? `has another mix.lock, whose dependencies are not fetched. Run \`${fetch}\`, which leaves your project as it is.`
          : `does not compile. Name a commit at which \`MIX_ENV=${mixEnv} mix compile\` succeeds with this Elixir.`;
      const variable = missingVariableAdvice(output);
      return new LabError(`${variable ? `at \`${ref}\`, ${variable}` : `the version at \`${ref}\` ${cause}`}${excerpt(output)}`);
    },
  });
  return {
    commit,
    project,
    migrations: newMigrations(edits, root),
    changed: [...exported.hidden].map((file) => path.relative(root, file)).sort(),
    placeOf: (place, version) => placeOf(edits, place, version),
  };
}
