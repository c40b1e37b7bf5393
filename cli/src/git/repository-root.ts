/** Finds the repository root, which paths in reports for GitHub and GitLab are relative to. */
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { isWithin, selfAndAncestors } from '../../../host/paths';
import type { Host } from '../terminal/host';

/** The checkout of the CI job, else the nearest git repository, else the working directory. */
export function repositoryRoot({ cwd, env }: Pick<Host, 'cwd' | 'env'>): string {
  const isRepository = (directory: string): boolean => existsSync(path.join(directory, '.git'));
  const job = [env.GITHUB_WORKSPACE, env.CI_PROJECT_DIR]
    .flatMap((directory) => (directory && existsSync(directory) ? [realpathSync.native(directory)] : []))
    .find((directory) => isWithin(directory, cwd));
  // Prefer the job's workspace, so that paths in a submodule are relative to the outer repository. The checkout may also be in a subfolder
  // of it.
  if (job !== undefined && isRepository(job)) return job;
  return selfAndAncestors(cwd).find((directory) => isWithin(job ?? directory, directory) && isRepository(directory)) ?? job ?? cwd;
}
