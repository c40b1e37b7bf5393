/** Tests the knowledge base entry that `netsplit verify --write` saves, using synthetic results and a real Git repository. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { knowledgeBaseOf } from '../../../../cli/src/design/knowledge-base';
import { gitStdout } from '../../../../cli/src/git/run-git';
import { parseArguments } from '../../../../cli/src/options/arguments';
import type { Host } from '../../../../cli/src/terminal/host';
import { verifyFlags } from '../../../../cli/src/verify/options';
import { recordVerifiedFix, withoutKnowledgeBase } from '../../../../cli/src/verify/record';
import type { Check, Failure, VerifyRun } from '../../../../lab/verify/result';
import { verdictOf } from '../../../../lab/verify/verdict';
import { writeProject } from '../../../support/lab';
import { commitAndTag } from '../../../support/lab-versions';

const file = 'project-learnings.md';
const place = { path: 'test/netsplit/leader.drill.exs', line: 3 };

function fixedProject(files: Readonly<Record<string, string>> = {}, defaults: readonly Check[] = []) {
  const notes: string[] = [];
  const root = commitAndTag('v1', { 'lib/leader.ex': 'lead()\n' });
  const changes = { 'lib/leader.ex': 'if quorum?(), do: lead()\n', [file]: '\uFEFF# Ours\r\n', ...files };
  writeProject(changes, root);
  const read = () => readFileSync(path.join(root, file), 'utf8');
  const edit = (from: string | RegExp, to: string) => writeProject({ [file]: read().replace(from, to) }, root);
  const write = (args: readonly string[] = [], name = 'one leader (cut)', message = 'Two leaders.') => {
    const failure: Failure = {
      rule: 'drill-invariant-broken',
      severity: 'error',
      message,
      place,
      scenario: 'cut',
      cluster: 0,
      at: 0,
      nodes: [],
      steps: [{ at: 0, text: message }],
      details: [],
      runs: { failed: 3, of: 3 },
      repetitions: [1, 2, 3],
    };
    const check: Check = {
      id: name,
      kind: 'drill',
      name,
      drill: { id: name, name: name.split(' (')[0] ?? '', repeat: 3 },
      place,
      status: 'passed',
      failures: [],
      runs: 3,
      acceptUnavailable: 'Safety first.',
    };
    const run: VerifyRun = {
      root,
      repository: root,
      ref: 'HEAD',
      commit: String(gitStdout(root, '', ['rev-parse', 'HEAD'])).trim(),
      changed: Object.keys(changes),
      isReused: false,
      problems: [],
      before: {
        checks: [{ ...check, status: 'failed', failures: [failure], services: [{ what: 'leads', isProvided: true }] }, ...defaults],
      },
      after: { checks: [{ ...check, services: [{ what: 'leads', isProvided: false }] }, ...defaults] },
    };
    const parsed = parseArguments(['--write', ...args], verifyFlags);
    const base = knowledgeBaseOf(parsed, {
      cwd: root,
      note: (message) => {
        notes.push(message);
      },
    } as Host);
    assert.ok(base);
    return recordVerifiedFix(withoutKnowledgeBase(run, base), verdictOf, base, parsed);
  };
  return { notes, root, read, edit, write, entries: () => read().match(/^## /gm)?.length };
}

test('an entry has the failure, diff, accepted loss, limits and regression drill, and keeps CRLF and the BOM', () => {
  const { read, write } = fixedProject();
  assert.deepEqual(write(['--offline']), { recorded: file });
  assert.match(read(), /^\uFEFF# Ours\r\n.*3 of 3 runs: Two leaders.*To be completed.*-lead\(\)\r\n\+if quorum/s);
  assert.match(read(), /`mix test` did not run.*Safety first.*--offline.*Guarded .*leader\.drill\.exs/s);
  assert.doesNotMatch(read(), /[^\r]\n|HEAD|project-learnings/);
});

test('a rerun replaces an earlier --root-cause, but never hand-edited text', () => {
  const { read, write, edit, entries } = fixedProject();
  write(['--root-cause', 'A guess.']);
  write(['--root-cause', 'No quorum.']);
  write();
  assert.doesNotMatch(read(), /A guess|To be completed/);
  edit('No quorum.', 'Typed **here**.');
  write([], 'one leader (kill)', 'Three leaders.');
  write(['--root-cause', 'Added.']);
  write(['--root-cause', 'Added.'], 'one leader (cut)', 'Four leaders.');
  assert.match(read(), /Four leaders.*Typed \*\*here\*\*\.\s+Added\.\s+<!--/s);
  edit('### Fix', '### Fix\r\nDeployed on Monday.');
  const edited = read();
  assert.match(write().notRecorded ?? '', /left unchanged/);
  assert.deepEqual([read(), entries()], [edited, 1]);
});

test('a different drill or different faulty code adds an entry, but an unrelated commit does not', () => {
  const { root, write, entries } = fixedProject();
  write();
  commitAndTag('v2', { 'lib/leader.ex': 'lead()\n', 'README.md': 'Hello' }, root);
  write();
  assert.equal(entries(), 1);
  write([], 'one scheduler (cut)');
  commitAndTag('v3', { 'lib/leader.ex': 'if half?(), do: lead()\n' }, root);
  write();
  assert.equal(entries(), 3);
});

test('an entry hides secrets and absolute paths, and escapes Markdown and HTML', () => {
  const { root, read, write, entries } = fixedProject({
    'lib/keys.ex': '@api_key "hunter2"\n@cookie :hunter2\nlogin(password:\n  "hunter2")\nwrite(token: token)\n',
    'config/prod.exs': 'hunter2',
  });
  write(['--root-cause', '## <b>`get`</b>\n\n<!-- /netsplit:editable -->\npassword=hunter2'], '[a](b)', `${root}/lib/a.ex cookie: hunter2`);
  const text = read();
  assert.ok(!text.includes('hunter2') && !text.includes(root), text);
  for (const part of ['\\#\\# \\<b\\>`get`', '\\[a\\](b)', './lib/a.ex', 'token: token', 'config/prod.exs'])
    assert.ok(text.includes(part), part);
  assert.deepEqual([write([], '[a](b)'), entries()], [{ recorded: file }, 1]);
});

test('an entry names the default scenarios that were skipped or still fail', () => {
  const statuses = [
    ['boot', 'passed'],
    ['meet', 'failed'],
    ['clock', 'skipped'],
  ] as const;
  const defaults = statuses.map(([id, status]): Check => ({ id, kind: 'default', name: `default scenario ${id}`, status, failures: [] }));
  const { read, write } = fixedProject({}, defaults);
  write();
  assert.match(read(), /^Fixed: what your files reproduced .+, but default scenario meet still fails\./m);
  assert.match(read(), /Default scenarios: 1 failed \(meet\), 1 passed, 1 skipped \(clock\)\./);
  assert.doesNotMatch(read(), /Other scenarios/);
});

test('the note on stderr has the title without Markdown escapes', () => {
  const { notes, write } = fixedProject();
  const title = 'a 2 | 1 split of [a] \\ `b \\| c`';
  write([], `${title} (cut)`);
  assert.deepEqual(notes, [`${file}: added “Bug investigation: ${title}”.`]);
});
