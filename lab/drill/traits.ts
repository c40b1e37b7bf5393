/** What the libraries and the sources of a project mean for a drill: how long to wait, and whether clusters can run side by side. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { packageOf } from '../../core/libraries/functions';
import type { DrillHistory } from '../history/drill';
import { type Lab, labelOf, maxNodes } from '../lab';
import type { Environment } from '../nodes/child';
import type { Project } from '../nodes/project';

export interface Traits {
  readonly settle: DrillHistory['settle'];
  /** How long after its boot a library may still be starting processes. */
  readonly warmUpMs: number;
  /** The pause between nodes that boot one after the other. */
  readonly bootGapMs: number;
  /** What all clusters would share outside their nodes, such as `redix`. */
  readonly shared: string | undefined;
  /** Whether the names of the members are in the code or the configuration. */
  readonly hasFixedNames: boolean;
}

export const defaultSettleMs = 12_000;

const absolutePath = /["'](\/(?:tmp|var|data|mnt|srv|opt|dev\/shm)\b[^"'\n]{0,80})/;
const clientSocket = /:(?:gen_tcp|ssl)\.connect\b/;

export function traitsOf(lab: Lab, env: Environment, nodeNames: readonly string[], serial = false): Traits {
  const sources = sourcesOf(lab.project);
  const packages = lab.project.dependencies.flatMap((ebin) => {
    const name = path.basename(path.dirname(ebin));
    const known = packageOf(name);
    return known && (known.waitsOnlyWith?.test(sources) ?? true) ? [{ ...known, name }] : [];
  });
  const [slowest] = packages.filter(({ recoversInMs }) => recoversInMs).sort((a, b) => (b.recoversInMs ?? 0) - (a.recoversInMs ?? 0));
  const variables = [...sources.matchAll(/(?:get|fetch)_env!?\( ?"(\w{1,80})"/g)].flatMap(([, name = '']) => (env[name] ? [name] : []));
  const isIsolated = (service: string) => service === 'postgres' && lab.template !== undefined;
  const isLocation = (name: string) =>
    !/^(?:HOME|TMPDIR|PWD|PATH)$/.test(name) && /^(?:\/|(?!ecto|postgres)\w+:\/\/)/.test(env[name] ?? '');
  const secondName = lab.nameOf(1, 'b');
  return {
    settle: { ms: slowest?.recoversInMs ?? defaultSettleMs, because: slowest?.name ?? 'the default' },
    warmUpMs: Math.max(0, ...packages.map(({ warmsUpInMs = 0 }) => warmsUpInMs)),
    bootGapMs: Math.max(200, ...packages.map(({ bootsApartMs = 0 }) => bootsApartMs)),
    shared:
      packages.find(({ service }) => service && !isIsolated(service))?.name ??
      absolutePath.exec(sources)?.[1] ??
      variables.filter(isLocation).map((name) => `the location in ${name}`)[0] ??
      (clientSocket.test(sources) ? 'the server that the application connects to' : undefined) ??
      (serial ? 'a store, as --serial says' : undefined),
    hasFixedNames:
      nodeNames.length > 0 ||
      sources.includes('NETSPLIT_NODES') ||
      [sources, ...variables.map((name) => env[name])].some((text) => text?.includes(secondName)),
  };
}

/** How many of the default node names a configuration lists, from the first one on. */
export function listedNodes(configuration: string): number {
  const listed = new Set(configuration.match(/(?<![\w.-])[a-z]@127\.0\.0\.1\b/g));
  let count = 0;
  while (count < maxNodes && listed.has(`${labelOf(count)}@127.0.0.1`)) count++;
  return count;
}

/** The configuration of this Mix environment, without comment lines. */
export function configurationOf({ config, mixEnv }: Project): string {
  return textOf([config, ...[`${mixEnv}.exs`, 'runtime.exs'].map((name) => path.join(path.dirname(config), name))]);
}

/** The user's code and configuration, without comment lines. */
function sourcesOf(project: Project): string {
  const code = project.applications.flatMap(({ directory }) => {
    const lib = path.join(directory, 'lib');
    const names = read(() => readdirSync(lib, { recursive: true, encoding: 'utf8' }), []);
    return names.filter((name) => name.endsWith('.ex')).map((name) => path.join(lib, name));
  });
  return `${configurationOf(project)}\n${textOf(code)}`;
}

function textOf(files: readonly string[]): string {
  return files.map((file) => read(() => readFileSync(file, 'utf8'), '').replace(/^[ \t]*#.*/gm, '')).join('\n');
}

function read<T>(reader: () => T, otherwise: T): T {
  try {
    return reader();
  } catch {
    return otherwise;
  }
}
