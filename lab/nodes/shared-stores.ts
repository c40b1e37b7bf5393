/**
 * Detects, from dependencies and source text, external state that several instances of an application would share. Such instances cannot
 * run in parallel.
 */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { packageOf } from '../../core/libraries/functions';
import { tryOrUndefined } from '../../core/text/attempt';
import type { Environment } from './child';
import type { Project } from './project';

const absolutePathPattern = /["'](\/(?:tmp|var|data|mnt|srv|opt|dev\/shm)\b[^"'\n]{0,80})/;
const driverPattern = /\b(?:Postgrex|MyXQL|Tds)\b/;
const socketConnectPattern = /:(?:gen_tcp|ssl)\.connect\b/;
/**
 * Matches uses of replication slots or of the oldest open transaction. Both are server-wide, so separate scratch databases do not isolate
 * them.
 */
const serverWideStatePattern = /Postgrex\.ReplicationConnection|_replication_slot\(|_snapshot_xmin\(/;

/**
 * Returns a description of the first shared store found, such as `redix`. `hasScratch` means that each instance has its own PostgreSQL
 * database.
 */
export function sharedStoreOf(
  { project, reachedStore }: { readonly project: Project; readonly reachedStore: string | undefined },
  env: Environment,
  hasScratch: boolean,
  sources = readProjectSourceText(project),
): string | undefined {
  const isLocation = (name: string) =>
    !/^(?:HOME|TMPDIR|PWD|PATH)$/.test(name) && /^(?:\/|(?!ecto|postgres)\w+:\/\/)/.test(env[name] ?? '');
  const location = envVariablesIn(sources).find(isLocation);
  // Each configured Repo has a scratch database, so without one a driver is used only if the project calls it.
  const isShared = ({ service }: { service?: string }) => (service === 'postgres' ? !hasScratch && driverPattern.test(sources) : service);
  return (
    packagesOf(project, sources).find(isShared)?.name ??
    absolutePathPattern.exec(sources)?.[1] ??
    (location && `the location in ${location}`) ??
    (serverWideStatePattern.test(sources) ? 'the replication slots and transaction ids of PostgreSQL' : undefined) ??
    (socketConnectPattern.test(sources) ? 'the server that the application connects to' : undefined) ??
    reachedStore
  );
}

/** Returns the known libraries among the dependencies, except those whose `waitsOnlyWith` pattern does not match `sources`. */
export function packagesOf({ dependencies }: Project, sources: string): (NonNullable<ReturnType<typeof packageOf>> & { name: string })[] {
  return dependencies.flatMap((ebin) => {
    const name = path.basename(path.dirname(ebin));
    const known = packageOf(name);
    return known && (known.waitsOnlyWith?.test(sources) ?? true) ? [{ ...known, name }] : [];
  });
}

/** Returns the variable names that the sources pass as literals to `get_env` or `fetch_env`. */
export const envVariablesIn = (sources: string): readonly string[] =>
  [...sources.matchAll(/(?:get|fetch)_env!?\( ?"(\w{1,80})"/g)].map(([, name = '']) => name);

/** Returns the text of the main config file, this Mix environment's file and `runtime.exs`, without comment lines. */
export function configurationOf({ config, mixEnv }: Project): string {
  return readWithoutComments([config, ...[`${mixEnv}.exs`, 'runtime.exs'].map((name) => path.join(path.dirname(config), name))]);
}

/** Returns the text of the configuration and of the `.ex` files under each application's `lib`, without comment lines. */
export function readProjectSourceText(project: Project): string {
  const code = project.applications.flatMap(({ directory }) => {
    const lib = path.join(directory, 'lib');
    const names = tryOrUndefined(() => readdirSync(lib, { recursive: true, encoding: 'utf8' })) ?? [];
    return names.filter((name) => name.endsWith('.ex')).map((name) => path.join(lib, name));
  });
  return `${configurationOf(project)}\n${readWithoutComments(code)}`;
}

function readWithoutComments(files: readonly string[]): string {
  return files.map((file) => (tryOrUndefined(() => readFileSync(file, 'utf8')) ?? '').replace(/^[ \t]*#.*/gm, '')).join('\n');
}
