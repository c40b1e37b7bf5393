/** Runs npm as a user would, outside the environment of `npm test`. */
import { spawn } from 'node:child_process';
import { type Outcome, outcomeOf } from './netsplit';

/** Runs npm, npx or an installed command. Of the inherited `npm_*` variables, only the registry, cache and user config are kept. */
export function run(command: string, args: readonly string[], cwd: string): Promise<Outcome> {
  const own = Object.entries(process.env).filter(
    ([name]) => !/^(?:npm_(?!config_(?:registry|cache|userconfig)$)|NO_COLOR$|FORCE_COLOR$)/i.test(name),
  );
  const child = spawn(command, args, { cwd, env: Object.fromEntries(own), shell: process.platform === 'win32' });
  child.stdin.end();
  return outcomeOf(child);
}
