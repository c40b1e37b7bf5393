/** Finds the base commit for `--changed-since`, from the action's input or the workflow's event. */
import { readFileSync } from 'node:fs';
import { Failure } from '../failure';
import { CheckoutFailure, fetchMergeBase, fetchPartialCloneObjects, fetchSubmodules, parentsOfHead, requireCheckout } from './checkout';
import { requireEnv } from './runner';

/** The commit to compare with. Without a commit, the run covers the whole project. */
export interface ComparisonBase {
  readonly commit?: string;
  readonly warning?: string;
}

interface WorkflowEvent {
  readonly pull_request?: Readonly<Record<'base' | 'head', { readonly sha: string }>>;
  readonly merge_group?: { readonly base_sha: string };
  readonly ref?: string;
  readonly repository?: { readonly default_branch?: string };
}

export function findBase(changedSince: string, directory: string): ComparisonBase {
  // `github.event.before` is all zeros for a new branch.
  if (/^(?:none|0{40,})$/i.test(changedSince)) return {};
  const isAuto = changedSince.toLowerCase() === 'auto';
  let reference = isAuto ? undefined : changedSince;
  try {
    reference ??= referenceOfEvent(directory);
    if (reference === undefined) return {};
    requireCheckout(directory);
    const commit = fetchMergeBase(directory, reference);
    fetchPartialCloneObjects(directory, commit);
    const unread = fetchSubmodules(directory, commit).map((folder) => `\`${folder}\``);
    if (unread.length === 0) return { commit };
    return {
      commit,
      warning: `These submodules count as unchanged, because git could not fetch their former commits: ${unread.join(', ')}.`,
    };
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    const problem = `compare with ${reference === undefined ? 'the base' : `\`${reference}\``}: ${error.message}`;
    if (!isAuto) throw new Failure(`The input \`changed-since\`: cannot ${problem}`);
    const advice = error instanceof CheckoutFailure ? `${error.remedy}, or set` : 'To do so without a warning, set';
    return { warning: `This run covers the whole project, because it cannot ${problem} ${advice} \`changed-since: none\`.` };
  }
}

function referenceOfEvent(directory: string): string | undefined {
  const event: WorkflowEvent = JSON.parse(readFileSync(requireEnv('GITHUB_EVENT_PATH'), 'utf8'));
  switch (requireEnv('GITHUB_EVENT_NAME')) {
    case 'pull_request': {
      requireCheckout(directory);
      // Prefer the merge commit's first parent: it can be newer than the base in the event payload.
      const [base, merged] = parentsOfHead(directory);
      return merged === event.pull_request?.head.sha ? base : event.pull_request?.base.sha;
    }
    case 'merge_group':
      return event.merge_group?.base_sha;
    case 'push': {
      // Compare with the default branch. Compared with the previous push, a second push would pass with the finding still there.
      const main = event.repository?.default_branch;
      return main && event.ref?.startsWith('refs/heads/') && event.ref !== `refs/heads/${main}` ? `refs/remotes/origin/${main}` : undefined;
    }
    default:
      return undefined;
  }
}
