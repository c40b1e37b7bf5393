/** Detects and installs actionlint, and ShellCheck, which actionlint needs to check `run:` scripts. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { installFromConda } from './conda';

const versions = { actionlint: '1.7.12', shellcheck: '0.11' };
const prefix = path.resolve(`node_modules/.cache/netsplit/actionlint-${versions.actionlint}`);

export const actionlintEnv = { ...process.env, PATH: `${path.join(prefix, 'bin')}${path.delimiter}${process.env.PATH}` };

/** Returns why actionlint or ShellCheck is unavailable, or undefined if both are installed. */
export function actionlintMissing(): string | undefined {
  const absent = Object.keys(versions).find((name) => spawnSync(name, ['--version'], { env: actionlintEnv }).status !== 0);
  return absent && `${absent} is not installed; \`npm run test:all\` installs it if micromamba is on the PATH`;
}

export const installActionlint = (): Promise<void> => installFromConda(prefix, versions);
