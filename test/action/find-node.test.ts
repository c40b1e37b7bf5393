/** The action's first step, on a runner without a suitable Node.js. A local server stands in for nodejs.org. */
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';
import test from 'node:test';
import { directory, outcomeOf } from '../cli/netsplit';
import { actionlintEnv, actionlintMissing } from '../support/machine/actionlint';
import { editorNode, editorNodeMissing } from '../support/machine/editor-node';

const skip = (process.env.CI !== 'true' && (editorNodeMissing() ?? actionlintMissing())) || false;
const script = path.resolve('scripts/action/find-node.sh');
const release = `node-v26.0.0-${process.platform}-${process.arch}`;

/** A runner that has Node 22. `served` can change the files of the server. */
async function runner(t, served = (files) => files) {
  const home = directory(t, { [`${release}/bin/node`]: `#!/bin/sh\nexec '${process.execPath}' "$@"\n`, output: '', path: '' });
  chmodSync(path.join(home, release, 'bin/node'), 0o755);
  const archive = execFileSync('tar', ['-cz', release], { cwd: home });
  const list = `${'0'.repeat(64)}  ${release}.tar.xz\n${hash('sha256', archive)}  ${release}.tar.gz\n`;
  const files = served({ 'SHASUMS256.txt': list, [`${release}.tar.gz`]: archive });
  const requests = [];
  const server = createServer(({ url }, response) => {
    requests.push(url);
    const body = files[url.replace('/latest-v26.x/', '')];
    response.writeHead(body ? 200 : 404).end(body);
  }).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const env = {
    PATH: `${path.dirname(editorNode)}:/usr/bin:/bin`,
    GITHUB_ACTION_PATH: path.resolve('.'),
    GITHUB_OUTPUT: path.join(home, 'output'),
    GITHUB_PATH: path.join(home, 'path'),
    NODEJS_ORG_MIRROR: `http://127.0.0.1:${server.address().port}`,
    RUNNER_TEMP: path.join(home, 'the temp'),
    RUNNER_TOOL_CACHE: path.join(home, 'tools'),
  };
  const run = async () => ({
    ...(await outcomeOf(spawn('bash', [script], { env }))),
    output: readFileSync(env.GITHUB_OUTPUT, 'utf8'),
    addedToPath: readFileSync(env.GITHUB_PATH, 'utf8'),
  });
  return { run, requests };
}

test('with an older Node, the action downloads Node 26 once, and later steps keep their PATH', { skip }, async (t) => {
  const { run, requests } = await runner(t);
  const { status, stdout, output, addedToPath } = await run();
  assert.deepEqual([status, stdout, output, addedToPath], [0, '', `path=${process.execPath}\n`, '']);
  assert.equal((await run()).status, 0);
  assert.deepEqual(requests, ['/latest-v26.x/SHASUMS256.txt', `/latest-v26.x/${release}.tar.gz`]);
});

test('a download that is missing or damaged ends the job with status 2, and says what to do', { skip }, async (t) => {
  for (const [change, reason] of [
    [{ 'SHASUMS256.txt': undefined }, /list of archives/],
    [{ 'SHASUMS256.txt': `${'0'.repeat(64)}  node-v26.0.0-aix-ppc64.tar.gz\n` }, /no archive for/],
    [{ [`${release}.tar.gz`]: 'cut off' }, /does not match its checksum/],
  ]) {
    const { status, stdout, output } = await (await runner(t, (files) => ({ ...files, ...change }))).run();
    assert.deepEqual([status, output], [2, '']);
    assert.match(stdout, /^::error title=netsplit::Node\.js 26 could not be downloaded: .*actions\/setup-node\.\n$/);
    assert.match(stdout, reason);
  }
});

test('ShellCheck accepts the script', { skip }, () => {
  assert.equal(execFileSync('shellcheck', [script], { env: actionlintEnv, encoding: 'utf8' }), '');
});
