/** The branches and tags from which a deploy can start. */
import { execFile } from 'node:child_process';
import type { LabCli } from '../lab/cli';

const listRefsArgs = ['for-each-ref', '--sort=-creatordate', '--count=500', '--format=%(refname:short)%00%(subject)%00%(symref)'];

/** Returns an empty list if git fails. The drill reports the error later. */
export const refsIn: LabCli['refsIn'] = (cwd) =>
  new Promise((resolve) => {
    execFile('git', [...listRefsArgs, 'refs/heads', 'refs/tags', 'refs/remotes'], { cwd }, (error, stdout) => {
      const rows = error ? [] : stdout.split('\n').map((line) => line.split('\0'));
      resolve(rows.flatMap(([name, subject = '', target]) => (name && !target ? { name, subject } : [])));
    });
  });
