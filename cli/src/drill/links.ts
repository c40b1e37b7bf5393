/** Builds source links for the HTML timeline, to the commit that a GitHub Actions or GitLab CI job has checked out. */
import path from 'node:path';
import { isWithin } from '../../../host/paths';
import type { Place } from '../../../lab/history/place';
import { repositoryRoot } from '../git/repository-root';
import type { Host } from '../terminal/host';

/** Returns a function from a location to its URL, which gives undefined outside CI or outside the repository. `root` is the Mix project. */
export function sourceLinks(host: Pick<Host, 'cwd' | 'env'>, root: string): (place: Place) => string | undefined {
  const { GITHUB_SERVER_URL, GITHUB_REPOSITORY, GITHUB_SHA, CI_PROJECT_URL, CI_COMMIT_SHA } = host.env;
  const github = GITHUB_SERVER_URL && GITHUB_REPOSITORY && GITHUB_SHA && `${GITHUB_SERVER_URL}/${GITHUB_REPOSITORY}/blob/${GITHUB_SHA}`;
  const base = github || (CI_PROJECT_URL && CI_COMMIT_SHA && `${CI_PROJECT_URL}/-/blob/${CI_COMMIT_SHA}`);
  const repository = repositoryRoot(host);
  return (place) => {
    const file = path.resolve(root, place.path);
    if (!base || !/^https?:\/\//.test(base) || !isWithin(repository, file)) return undefined;
    return `${base}/${path.relative(repository, file).split(path.sep).map(encodeURIComponent).join('/')}#L${place.line}`;
  };
}
