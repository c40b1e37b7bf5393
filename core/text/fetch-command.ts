/** The git command that brings a missing ref into a clone. */

/** Names that a shell reads as they are. */
const plainName = /^[\p{L}\p{N}_][\p{L}\p{N}_./@+-]*$/u;

/**
 * Returns undefined if there is no remote. The command has a refspec, because a clone made with `--depth` or `--single-branch` otherwise
 * fetches only its own branch.
 */
export function fetchCommand(ref: string, remotes: readonly string[], isShallow: boolean): string | undefined {
  const usable = remotes.filter((each) => plainName.test(each));
  const name = ref.replace(/^(?:refs\/)?remotes\/|[~^].*/g, '');
  const named = usable.find((each) => name.startsWith(`${each}/`));
  const remote = named ?? (usable.includes('origin') ? 'origin' : usable[0]);
  if (remote === undefined) return undefined;
  const fetch = isShallow ? 'git fetch --unshallow' : 'git fetch';
  return named && plainName.test(name)
    ? `${fetch} ${remote} ${name.slice(remote.length + 1)}:refs/remotes/${name}`
    : `${fetch} --tags ${remote} '+refs/heads/*:refs/remotes/${remote}/*'`;
}
