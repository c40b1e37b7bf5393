/** A private repository on a local HTTP server, and checkouts of it as actions/checkout makes them. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { git } from '../cli/netsplit';
import { type Files, temporaryDirectory, writeProject } from '../support/lab';

export const token = 'token-of-the-job';
export const authorization = `Basic ${Buffer.from(`x-access-token:${token}`).toString('base64')}`;

export const gitOutput = (cwd: string, ...args: readonly string[]): string => execFileSync('git', args, { cwd, encoding: 'utf8' }).trim();

export async function createOrigin() {
  const root = temporaryDirectory();
  git(root, 'init', '--initial-branch=main');
  const http = createServer(async (request, response) => {
    if (request.headersDistinct.authorization?.join() !== authorization) return void response.writeHead(403).end();
    const [body, isFirst] = [await buffer(request), request.method === 'GET'];
    const input = request.headers['content-encoding'] ? gunzipSync(body) : body;
    const args = ['upload-pack', '--stateless-rpc', ...(isFirst ? ['--advertise-refs'] : []), root];
    response.setHeader('content-type', `application/x-git-upload-pack-${isFirst ? 'advertisement' : 'result'}`);
    response.end(execFileSync('git', args, { input, env: { ...process.env, GIT_PROTOCOL: 'version=2' } }));
  });
  await once(http.listen(0, '127.0.0.1').unref(), 'listening');
  const server = `http://127.0.0.1:${(http.address() as AddressInfo).port}`;
  return {
    root,
    commit(files: Files = {}): string {
      git(writeProject(files, root), 'add', '--all');
      git(root, 'commit', '--allow-empty', '--message=Change');
      return gitOutput(root, 'rev-parse', 'HEAD');
    },
    checkOut(sha: string, depth = 1) {
      const workspace = temporaryDirectory();
      git(workspace, 'init');
      git(workspace, 'remote', 'add', 'origin', `${server}/team/shop`);
      git(workspace, 'fetch', `--depth=${depth}`, root, sha);
      git(workspace, 'checkout', sha);
      return { workspace, server, sha };
    },
  };
}
