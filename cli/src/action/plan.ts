/** Decides, from the action's inputs and the workflow's event, which commands to run and which folders to cache. */
import { existsSync, mkdirSync, mkdtempSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { tryOrUndefined } from '../../../core/text/attempt';
import { digestOf } from '../../../host/cache/digest';
import { userCacheFolder } from '../../../host/user-folder';
import { Failure } from '../failure';
import { findBase } from './base';
import { type CommandName, type Inputs, readInputs } from './inputs';
import { trustCheckout } from './ownership';
import { actionInput, requireEnv, setOutputs } from './runner';

export interface PlannedCommand {
  readonly name: CommandName;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The base commit for `--changed-since`. Undefined to cover the whole project. */
  readonly since: string | undefined;
  /** Empty, or `I/N`. */
  readonly shard: string;
  /** The SARIF category. Each upload to code scanning replaces the alerts of its category. */
  readonly category: string;
}

export interface Plan {
  readonly cwd: string;
  /** `cwd` relative to the workspace; empty if they are the same. */
  readonly folder: string;
  readonly reports: string;
  readonly commands: readonly PlannedCommand[];
  readonly warning: string | undefined;
}

const usesBaseCommit = ({ name, parsed }: Inputs['commands'][number]): boolean =>
  (name === 'check' || parsed.has('from-tests')) && !parsed.has('write-baseline');

export function writePlan(): void {
  const inputs = readInputs(actionInput);
  const [workspace, temporary] = [requireEnv('GITHUB_WORKSPACE'), requireEnv('RUNNER_TEMP')];
  const cwd = path.resolve(workspace, inputs.directory);
  if (!existsSync(cwd) || !statSync(cwd).isDirectory())
    throw new Failure(
      `The input \`working-directory\`: \`${inputs.directory}\` is no folder. Check the path, and run actions/checkout first.`,
    );
  const folder = path.relative(workspace, cwd);
  const gitEnv = trustCheckout(cwd, workspace, temporary);
  const { commit, warning } = findBase(inputs.commands.some(usesBaseCommit) ? inputs.changedSince : 'none', cwd);
  // Give `check` its own cache folder: on a self-hosted runner, the user's cache also contains other repositories' findings.
  const checkEnv = { XDG_CACHE_HOME: path.join(temporary, `netsplit-cache-${digestOf(folder)}`) };
  const commands = inputs.commands.map((command): PlannedCommand => {
    const { name, parsed } = command;
    const shard = name === 'check' ? '' : inputs.shard;
    const parts = ['netsplit', folder, parsed.has('from-tests') ? `${name}-from-tests` : name, shard.replace('/', '-of-')];
    const category = `${parts.filter(Boolean).join('/')}/`;
    return {
      name,
      args: parsed.args,
      env: { ...gitEnv, ...(name === 'check' && checkEnv) },
      since: usesBaseCommit(command) ? commit : undefined,
      shard,
      category,
    };
  });

  const reports = mkdtempSync(path.join(temporary, 'netsplit-reports-'));
  const file = `${reports}.json`;
  writeFileSync(file, JSON.stringify({ cwd, folder, reports, commands, warning } satisfies Plan));

  // Of the lab's files, cache only the compiled agents. Project builds contain copies of ignored files such as `.env`, and a fork's pull
  // request can read a cache.
  const agents = path.join(userCacheFolder(process.env), 'lab/agents');
  const cached = new Set(commands.map(({ name }) => (name === 'check' ? checkEnv.XDG_CACHE_HOME : agents)));
  // actions/cache warns if it finds nothing to save, as after a shard with nothing to run. A command reports a folder that it cannot write.
  for (const place of cached) tryOrUndefined(() => mkdirSync(place, { recursive: true, mode: 0o700 }));
  const identity = digestOf(
    path.basename(requireEnv('NETSPLIT_BUILD')),
    requireEnv('GITHUB_JOB'),
    ...commands.map(({ category }) => category),
  );
  // Only the first shard saves the build: shards start together, and actions/cache warns if another shard has taken the key.
  const savesBuild = inputs.shard === '' || inputs.shard.startsWith('1/');
  setOutputs({
    file,
    'cache-paths': [...cached].join('\n'),
    'cache-prefix': `netsplit-cache-${identity}-`,
    'saves-build': String(savesBuild),
  });
}
