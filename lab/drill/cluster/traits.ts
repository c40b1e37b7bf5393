/** Derives drill settings from a project's libraries and sources: how long to wait, and whether clusters can run concurrently. */
import { option } from '../../../core/lab/advice';
import type { DrillHistory } from '../../history/drill';
import { type Lab, labelOf, maxNodes } from '../../lab';
import type { Environment } from '../../nodes/child';
import { envVariablesIn, packagesOf, readProjectSourceText, sharedStoreOf } from '../../nodes/shared-stores';
import { releaseTickMs } from './tick-time';

export interface ProjectTraits {
  readonly settle: DrillHistory['settle'];
  /** How long after its boot a library may still be starting processes. */
  readonly warmUpMs: number;
  /** The pause between nodes that boot one after the other. */
  readonly bootGapMs: number;
  /**
   * An external store that all clusters would share, such as `redix`, or a generic phrase under `--serial`. If set, clusters run one at a
   * time.
   */
  readonly shared: string | undefined;
  /** Whether the node names appear to be fixed by the user, the code or the configuration. */
  readonly hasFixedNames: boolean;
  readonly hasDatabase: boolean;
  /** The `net_ticktime` that the files of a release set. */
  readonly releaseTickMs?: number | undefined;
}

export const defaultSettleMs = 12_000;

export function traitsOf(lab: Lab, env: Environment, nodeNames: readonly string[], serial = false): ProjectTraits {
  const sources = readProjectSourceText(lab.project);
  const packages = packagesOf(lab.project, sources);
  const [slowest] = packages.filter(({ recoversInMs }) => recoversInMs).sort((a, b) => (b.recoversInMs ?? 0) - (a.recoversInMs ?? 0));
  const secondName = lab.nameOf(1, 'b');
  return {
    settle: { ms: slowest?.recoversInMs ?? defaultSettleMs, because: slowest?.name ?? 'the default' },
    warmUpMs: Math.max(0, ...packages.map(({ warmsUpInMs = 0 }) => warmsUpInMs)),
    bootGapMs: Math.max(200, ...packages.map(({ bootsApartMs = 0 }) => bootsApartMs)),
    shared: sharedStoreOf(lab, env, lab.template !== undefined, sources) ?? (serial ? `a store, as ${option('serial')} says` : undefined),
    hasDatabase: lab.template !== undefined,
    releaseTickMs: releaseTickMs(lab.project.root),
    hasFixedNames:
      nodeNames.length > 0 ||
      sources.includes('NETSPLIT_NODES') ||
      [sources, ...envVariablesIn(sources).map((name) => env[name])].some((text) => text?.includes(secondName)),
  };
}

/** Counts the consecutive default node names (`a@127.0.0.1`, `b@127.0.0.1`, …) that appear in the configuration. */
export function countConfiguredNodes(configuration: string): number {
  const listed = new Set(configuration.match(/(?<![\w.-])[a-z]@127\.0\.0\.1\b/g));
  let count = 0;
  while (count < maxNodes && listed.has(`${labelOf(count)}@127.0.0.1`)) count++;
  return count;
}
