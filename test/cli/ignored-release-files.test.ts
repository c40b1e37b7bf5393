/** `rel/env.sh.eex` and `rel/vm.args.eex` are read for the release's settings even if git ignores them. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'node:test';
import { longNames, releaseWithIgnoredTemplates as project } from '../support/ignored-release';
import { directory, netsplit, read, write } from './netsplit';

const shortNames = /release-with-short-names/;

test('an ignored template is read however it is ignored, and no other ignored file is', async (t) => {
  const check = async (files: Record<string, string>) =>
    (await netsplit(['check'], { cwd: directory(t, { ...project, ...files }) })).stdout;
  for (const ignored of [{}, { '.gitignore': '*.eex\n' }, { '.gitignore': '', 'rel/.gitignore': '*\n' }])
    assert.doesNotMatch(await check({ ...ignored, 'rel/env.sh.eex': longNames }), shortNames);
  assert.match(await check({}), shortNames);
  assert.match(await check({ 'rel/env.sh': longNames, 'rel/overlays/env.sh.eex': longNames }), shortNames);
  const cwd = directory(t, { ...project, 'rel/env.sh.eex': longNames, 'rel/vm.args.eex': '-kernel net_ticktime 17\n' });
  assert.match((await netsplit(['doctor'], { cwd })).stdout, /17 s/);
});

test('a cached run sees the template appear, change, and become tracked', async (t) => {
  const [cwd, home] = [directory(t, project), directory(t, {})];
  const checkAfter = async (files: Record<string, string>) => {
    write(cwd, files);
    return (await netsplit(['check', '--strict'], { cwd, env: { XDG_CACHE_HOME: home } })).stdout;
  };
  assert.match(await checkAfter({}), shortNames);
  assert.doesNotMatch(await checkAfter({ 'rel/env.sh.eex': longNames }), shortNames);
  const short = await checkAfter({ 'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=sname\nexport RELEASE_COOKIE=tell7tale\n' });
  assert.match(short, shortNames);
  assert.doesNotMatch(short, /^rel\//m);
  assert.match(await checkAfter({ '.gitignore': '' }), /^rel\/env\.sh\.eex.*cluster-secrets/m);
});

test('a hidden cookie is not taken for a missing or a different one', async (t) => {
  const compose = `services:
  a: { build: ., environment: { RELEASE_COOKIE: tell7tale } }
  b: { build: . }
`;
  const doctor = async (cookie: string, ignored = project['.gitignore']) => {
    const files = {
      '.gitignore': ignored,
      'compose.yaml': compose,
      'rel/env.sh.eex': `${longNames}export RELEASE_COOKIE=\${RELEASE_COOKIE:-${cookie}}\n`,
    };
    return (await netsplit(['doctor'], { cwd: directory(t, { ...project, ...files }) })).stdout;
  };
  assert.match(await doctor('other7tale', ''), /cookies-differ/);
  assert.doesNotMatch(await doctor('tell7tale'), /cookies-differ|generates its own cookie/);
});

test('it gets no finding and no edit, and no command prints or stores its secrets', async (t) => {
  const templates = {
    'rel/env.sh.eex':
      'export RELEASE_COOKIE=tell7tale1\nexport RELEASE_DISTRIBUTION=sname MAILER=tell7tale2\nexport RELEASE_NODE=kiln@10.0.0.1\n',
    'rel/vm.args.eex': '-setcookie tell7tale3\n-kernel prevent_overlapping_partitions false\n',
  };
  const [cwd, home] = [directory(t, { ...project, ...templates }), directory(t, {})];
  const run = (...args: readonly string[]) => netsplit(args, { cwd, env: { XDG_CACHE_HOME: home } });
  const formats = ['pretty', 'json', 'sarif'].map((format) => ['check', '--strict', '--format', format]);
  for (const args of [...formats, ['check', '--why', 'rel/vm.args.eex:1'], ['review', '--evidence'], ['doctor']]) {
    const { stdout, stderr } = await run(...args);
    assert.doesNotMatch(stdout + stderr, /tell7tale/, args.join(' '));
  }
  const named = await run('check', '--strict', '--fix', '--unsafe-fixes', '--format', 'json', ...Object.keys(templates));
  assert.deepEqual(JSON.parse(named.stdout).findings, []);
  assert.match(named.stdout + named.stderr, /git ignores this file/);
  for (const [file, text] of Object.entries(templates)) assert.equal(read(cwd, file), text);
  const folder = path.join(home, 'netsplit/check');
  assert.notDeepEqual(readdirSync(folder), []);
  for (const name of readdirSync(folder))
    assert.doesNotMatch(readFileSync(path.join(folder, name), 'latin1').replaceAll('\0', ''), /tell7tale/, name);
});

test('the wizard shows an ignored start script instead of writing it', async (t) => {
  const args = ['decide', '--kind', 'cluster', '--set', 'platform=fly', '--code', '.', '--apply'];
  const [ignored, tracked] = [directory(t, project), directory(t, { ...project, '.gitignore': '' })];
  await netsplit(args, { cwd: tracked });
  assert.match(read(tracked, 'rel/env.sh.eex'), /RELEASE_NODE/);
  const { stderr } = await netsplit(args, { cwd: ignored });
  assert.equal(existsSync(path.join(ignored, 'rel/env.sh.eex')), false);
  assert.match(stderr, /Git ignores this file.*RELEASE_NODE/s);
});
