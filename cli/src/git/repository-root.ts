/** The root of the repository, from which GitHub and GitLab count paths. */
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { isWithin, upwards } from '../../../host/paths';
import type { Host } from '../terminal/host';

/** The checkout of the CI job, else the nearest git repository, else the working directory. */
export function repositoryRoot({ cwd, env }: Pick<Host, 'cwd' | 'env'>): string {
  const isRepository = (directory: string): boolean => existsSync(path.join(directory, '.git'));
  const job = [env.GITHUB_WORKSPACE, env.CI_PROJECT_DIR]
    .flatMap((directory) => (directory && existsSync(directory) ? [realpathSync.native(directory)] : []))
    .find((directory) => isWithin(directory, cwd));
  // A submodule counts from the repository around it; a job may also check out into a folder of its workspace.
  if (job !== undefined && isRepository(job)) return job;
  return upwards(cwd).find((directory) => isWithin(job ?? directory, directory) && isRepository(directory)) ?? job ?? cwd;
}
