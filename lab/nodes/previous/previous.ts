/** Builds the version of the project that a git ref names. */
import path from 'node:path';
import { excerpt, LabError } from '../../error';
import type { Place } from '../../history/place';
import type { Deploy, Version } from '../../history/versions';
import { missingVariableAdvice } from '../explain';
import { buildVariant, lacksDependencies, type Project } from '../project';
import type { Run } from '../run';
import { dependenciesOf } from './dependencies';
import { exportCommit } from './export';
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

export async function buildPrevious(run: Run, present: Project, ref: string): Promise<PreviousVersion> {
  const { root, mixEnv } = present;
  const { repository, commit } = await checkRef(root, run.env, ref);
  const exported = await exportCommit(run, repository, commit);
  const edits = await fileDiffsOf(run, root, exported);
  const locked = await dependenciesOf(run, present, exported);
  run.progress(`Compiling the version at ${ref}`);
  const project = await buildVariant(run, present, claimBuildDirectory(run, present, commit), {
    commit,
    overlay: { hidden: new Set([...exported.hidden, ...locked.hidden]), entries: new Map([...exported.entries, ...locked.entries]) },
    rebuilt: locked.rebuilt,
    layout: { exported: exported.tree, sibling: present.layout.mirror },
    finish: (mirror) => present.exclusively(async () => equalizeModuleChecksums(mirror, present)),
    explain(output, compiledIn) {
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
