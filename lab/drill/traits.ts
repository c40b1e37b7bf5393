/** What the libraries and the sources of a project mean for a drill: how long to wait, and whether clusters can run side by side. */
import type { DrillHistory } from '../history/drill';
import { type Lab, labelOf, maxNodes } from '../lab';
import type { Environment } from '../nodes/child';
import { packagesOf, sharedStoreOf, sourcesOf, variablesIn } from '../nodes/shared-stores';
import { releaseTickMs } from './tick-time';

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
  readonly hasDatabase: boolean;
  /** The `net_ticktime` that the files of a release set. */
  readonly releaseTickMs?: number | undefined;
}

export const defaultSettleMs = 12_000;

export function traitsOf(lab: Lab, env: Environment, nodeNames: readonly string[], serial = false): Traits {
  const sources = sourcesOf(lab.project);
  const packages = packagesOf(lab.project, sources);
  const [slowest] = packages.filter(({ recoversInMs }) => recoversInMs).sort((a, b) => (b.recoversInMs ?? 0) - (a.recoversInMs ?? 0));
  const secondName = lab.nameOf(1, 'b');
  return {
    settle: { ms: slowest?.recoversInMs ?? defaultSettleMs, because: slowest?.name ?? 'the default' },
    warmUpMs: Math.max(0, ...packages.map(({ warmsUpInMs = 0 }) => warmsUpInMs)),
    bootGapMs: Math.max(200, ...packages.map(({ bootsApartMs = 0 }) => bootsApartMs)),
    shared: sharedStoreOf(lab.project, env, lab.template !== undefined, sources) ?? (serial ? 'a store, as --serial says' : undefined),
    hasDatabase: lab.template !== undefined,
    releaseTickMs: releaseTickMs(lab.project.root),
    hasFixedNames:
      nodeNames.length > 0 ||
      sources.includes('NETSPLIT_NODES') ||
      [sources, ...variablesIn(sources).map((name) => env[name])].some((text) => text?.includes(secondName)),
  };
}

/** How many of the default node names a configuration lists, from the first one on. */
export function listedNodes(configuration: string): number {
  const listed = new Set(configuration.match(/(?<![\w.-])[a-z]@127\.0\.0\.1\b/g));
  let count = 0;
  while (count < maxNodes && listed.has(`${labelOf(count)}@127.0.0.1`)) count++;
  return count;
}
