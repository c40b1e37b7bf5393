/** Tests building and booting the old version for `drill --from`, with the real Ecto and with changed dependencies. */
import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import type { Lab } from '../../lab/lab';
import { directorySnapshot, labEnv, mixExs, writeProject } from '../support/lab';
import { migration } from '../support/lab-database';
import { commitAndTag, inDrillLab } from '../support/lab-versions';
import { changesOf, snapshotTree } from './project';
import { env, project } from './run';

const ignored = { '.gitignore': '_build\ndeps\n' };
const shell = (cwd: string, command: string) => execSync(command, { cwd, env: { ...labEnv, ...env }, stdio: 'pipe' });

async function bootBoth(lab: Lab, ref: string) {
  const group = await lab.openGroup(4, ['a@127.0.0.1', 'b@127.0.0.1'], 0, await lab.previous(ref));
  return { group, old: await group.boot('a', 'a@127.0.0.1', false, 'old'), now: await group.boot('b', 'b@127.0.0.1') };
}

test('both versions share a database with the old schema, and new migrations run against its data', async (t) => {
  const table = migration('Notes', 'CREATE TABLE notes (text text)');
  const root = commitAndTag('v1', { ...ignored, 'priv/repo/migrations/1_notes.exs': table }, project());
  writeProject({ 'priv/repo/migrations/2_author.exs': migration('Author', 'ALTER TABLE notes ADD author text NOT NULL') }, root);
  await inDrillLab(root, { ...env, MIX_ENV: 'test' }, async (lab) => {
    const { group, old, now } = await bootBoth(lab, 'v1');
    t.after(() => group.databaseLinks.close());
    for (const node of [old, now]) await node.startApplication(true);
    await old.eval(`Shop.Repo.query!("INSERT INTO notes VALUES ('one')")`);
    assert.match((await group.migrate()) ?? '', /contains null values/);
    assert.equal(await now.eval('Shop.Repo.query!("DELETE FROM notes RETURNING *").rows'), '[["one"]]');
    assert.equal(await group.migrate(), undefined);
    assert.equal(await old.eval('Shop.Repo.query!("SELECT * FROM notes").columns'), '["text", "author"]');
  });
});

test("an umbrella's old version builds with its own dependencies, once the command in the error has fetched them", async () => {
  const library = (name: string, value: number, folder = '.') => ({
    [`${folder}/mix.exs`]: mixExs(name.toLowerCase()),
    [`${folder}/lib/value.ex`]: `defmodule ${name} do\ndef value, do: ${value}\ndef closure, do: fn -> __DIR__ end\nend`,
  });
  const [locked, outside] = [commitAndTag('v1', library('Locked', 1)), writeProject(library('Outside', 0))];
  const deps = (tag: string, more = '') =>
    mixExs('umbrella', {
      project: `apps_path: "apps", deps: [{:locked, git: "${locked}", tag: "${tag}"}, {:outside, path: "${outside}"}, {:inside, path: "../inside"}, ${more}]`,
    }).replace('app: :umbrella,', '');
  const top = writeProject({
    ...ignored,
    ...library('Inside', 1, 'inside'),
    ...library('Gone', 1, 'gone'),
    ...library('Child', 1, 'main/apps/child'),
    'main/mix.exs': deps('v1', '{:gone, path: "../gone"}'),
  });
  const root = path.join(top, 'main');
  shell(root, 'mix deps.get');
  commitAndTag('v1', {}, top);
  commitAndTag('v1.1', library('Child', 11, 'main/apps/child'), top);
  commitAndTag('v2', library('Locked', 2), locked);
  rmSync(path.join(top, 'gone'), { recursive: true });
  writeProject({ ...library('Inside', 2, 'inside'), 'main/mix.exs': deps('v2') }, top);
  shell(root, 'mix deps.get');
  commitAndTag('broken', { 'main/apps/child/lib/value.ex': 'defmodule' }, top);
  const later = `{:later, git: "${commitAndTag('v1', library('Later', 2))}"}`;
  writeProject({ ...library('Child', 2, 'apps/child'), ...library('Added', 2, 'apps/added'), 'mix.exs': deps('v2', later) }, root);
  shell(root, 'mix deps.get && mix compile');
  const before = snapshotTree(top);

  const refusal = await inDrillLab(root, env, (lab) => lab.previous('v1').then(String, String));
  shell(root, /another mix.lock.* Run `(.*)`/.exec(refusal)?.[1] ?? assert.fail(refusal));
  const values = 'for m <- [Child, Inside, Locked, Outside, Gone, Added], do: Code.ensure_loaded?(m) && m.value()';
  const compiled = async (lab: Lab, ref: string) =>
    directorySnapshot(path.join((await lab.previous(ref)).project.build, 'lib/locked/ebin'));
  const first = await inDrillLab(root, env, async (lab) => {
    const { old, now } = await bootBoth(lab, 'v1');
    await assert.rejects(lab.previous('broken'), /the version at `broken` does not compile.*value\.ex/s);
    assert.deepEqual([await old.eval(values), await now.eval(values)], ['[1, 1, 1, 0, 1, false]', '[2, 2, 2, 0, false, 2]']);
    assert.equal(await old.eval('Outside.module_info(:md5)'), await now.eval('Outside.module_info(:md5)'));
    return compiled(lab, 'v1');
  });
  await inDrillLab(root, env, async (lab) => {
    assert.equal(await (await bootBoth(lab, 'v1.1')).old.eval(values), '[11, 1, 1, 0, 1, false]');
    assert.deepEqual(await compiled(lab, 'v1.1'), first);
  });
  assert.deepEqual(changesOf(before, snapshotTree(top)), []);
});
