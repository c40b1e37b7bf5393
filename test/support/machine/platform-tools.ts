/** Detects and installs Docker Compose and kubectl. The tests use only their commands that need no daemon or cluster. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { installFromConda } from './conda';

const versions = { 'docker-compose': '5.5.1', 'kubernetes-client': '1.34.3' };
const prefix = path.resolve(`node_modules/.cache/netsplit/platform-tools-${Object.values(versions).join('-')}`);

/** Only the pinned versions count, since older ones merge files differently. */
export const platformTool = (name: 'docker-compose' | 'kubectl'): string => path.join(prefix, 'bin', name);

/** Returns why Docker Compose or kubectl is unavailable, or undefined if both are installed. */
export function platformToolsMissing(): string | undefined {
  const absent = (['docker-compose', 'kubectl'] as const).find((name) => spawnSync(platformTool(name), ['--help']).status !== 0);
  return absent && `${absent} from conda-forge is not installed; \`npm run test:all\` installs it if micromamba is on the PATH`;
}

export const installPlatformTools = (): Promise<void> => installFromConda(prefix, versions);
