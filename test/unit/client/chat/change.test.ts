/** Which change *Review My Changes* takes, in real git repositories. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import test, { type TestContext } from 'node:test';
import { findChange } from '../../../../client/src/chat/change.node';
import { changeFacts } from '../../../../client/src/chat/review-prompt';
import { directory } from '../../../cli/netsplit';

const helpers = `git() { command git -c user.name=a -c user.email=a@example.com -c commit.gpgsign=false "$@"; }
save() { echo "$1" >> "$1"; git add -A; git commit -qm "$1"; }
push() { git update-ref "refs/remotes/$1" HEAD; }
git init -qb main; git config status.showUntrackedFiles no`;

/** Runs the script at the root of a repository. Returns the facts for its folder `app`, and the files that their commands list there. */
async function reviewAfter(t: TestContext, script: string): Promise<{ facts: string; files: readonly string[] } | undefined> {
  const root = directory(t, { 'app/old.ex': 'old' });
  execFileSync('sh', ['-ec', `${helpers}\n${script}`], { cwd: root });
  const cwd = path.join(root, 'app');
  const change = await findChange(cwd);
  if (!change) return undefined;
  const facts = changeFacts(change);
  const files = [...facts.matchAll(/`git (.+?)`/g)].flatMap(([, command = '']) =>
    execFileSync('git', command.replace('diff', 'diff --name-only').split(' '), { cwd, encoding: 'utf8' }).split('\n').filter(Boolean),
  );
  assert.match(facts, new RegExp(`^Review my change, ${files.length} files?: `));
  return { facts, files };
}

const [branch, unpushed, uncommitted] = [
  /this branch since its merge base/,
  /not pushed/,
  /what is uncommitted, as git shows no merge base/,
];
const feature = 'save app/a.ex; git checkout -qb feature; save app/b.ex';

const cases: readonly (readonly [title: string, script: string, scope: RegExp, files: string])[] = [
  ['a branch, with an edit and a stray file', `${feature}; echo 1 > app/old.ex; echo > app/notes`, branch, 'b.ex old.ex notes'],
  ['a branch, without files beside the folder', `${feature}; save beside.md; echo > notes`, branch, 'b.ex'],
  ['a branch, after main has moved on', `${feature}; git checkout -q main; save app/c.ex; git checkout -q feature`, branch, 'b.ex'],
  [
    'a branch of develop',
    'save app/a.ex; git checkout -qb develop; save app/d.ex; git checkout -qb feature; save app/b.ex',
    branch,
    'b.ex',
  ],
  [
    'a branch that was pushed to staging',
    'save app/a.ex; push origin/main; git checkout -qb f; save app/b.ex; push staging/main',
    branch,
    'b.ex',
  ],
  ['a detached HEAD', `${feature}; git checkout -q --detach`, branch, 'b.ex'],
  [
    'main, beside a stale develop',
    'save x; git branch develop; save app/a.ex; push origin/main; save app/b.ex; echo > app/n',
    unpushed,
    'b.ex n',
  ],
  [
    'the remote’s default branch',
    'git checkout -qb trunk; save x; push origin/trunk; git symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/trunk; save app/b.ex',
    unpushed,
    'b.ex',
  ],
  ['main without a remote', 'save app/a.ex; rm app/old.ex; echo > app/n', uncommitted, 'old.ex n'],
  ['unrelated histories', 'save app/a.ex; git checkout -q --orphan f; save app/b.ex; echo > app/n', uncommitted, 'n'],
  ['a repository without a commit', 'git add .; echo > app/n', /no commit yet/, 'old.ex n'],
];
for (const [title, script, scope, files] of cases)
  test(`the change of ${title} is ${files}`, async (t) => {
    const review = await reviewAfter(t, script);
    assert.equal(review?.files.join(' '), files);
    assert.match(review.facts, scope);
  });

test('a folder without a change has none, and one outside git is an error', async (t) => {
  assert.equal(await reviewAfter(t, 'save app/a.ex; git checkout -qb feature; save beside.md; echo > notes'), undefined);
  await assert.rejects(findChange(directory(t, {})));
});
