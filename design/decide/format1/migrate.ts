/** Converts format 1 answers to situations, and back. Answers without an exact equivalent are preserved in `kept`. */
import type { AnswerValue, Situation } from '../types';
import { type AnswersByKey, classFields, clusterFields, type Format1, readFormat1 } from './read';

type OldToNewValues = readonly (readonly [old: AnswerValue, now: AnswerValue])[];

/** Maps a format 1 key to its current question and its old-to-new value pairs. Without pairs, values carry over unchanged. */
type Equivalents = Readonly<Record<string, readonly [question: string, pairs?: OldToNewValues]>>;

const identityPairs = (ids: string): OldToNewValues => ids.split(' ').map((id) => [id, id]);

const clusterEquivalents: Equivalents = {
  size: ['nodes'],
  geography: [
    'regions',
    [
      ['one-data-centre', false],
      ['regions', true],
    ],
  ],
  network: [
    'network',
    [
      ['trusted', 'private'],
      ['untrusted', 'open'],
    ],
  ],
  present: ['runs', [...identityPairs('none postgres redis'), ['etcd-consul', 'etcd']]],
};

const { size: _size, ...withoutSize } = clusterEquivalents;

const classEquivalents: Equivalents = {
  name: ['name'],
  kind: [
    'kind',
    [
      ...identityPairs('inventory money configuration leader lock job session cart counter presence document cache messaging'),
      ['rate-limiter', 'rate-limit'],
      ['metrics', 'measurements'],
      ['device-state', 'last-seen'],
      ['id-allocation', 'ids'],
    ],
  ],
  offline: ['offline'],
  writesPerSecond: ['writesPerSecond'],
  items: ['count'],
  durability: [
    'survives',
    [
      ['may-be-lost', false],
      ['all-nodes', true],
    ],
  ],
};

const maxNodes = 100_000;
const maxGigabytes = 1e9;

/** One situation for each class. A design without classes is a decision about the cluster; a class without a kind is `state`. */
export function migrate({ name: design, app, cluster, classes }: Format1): readonly Situation[] {
  // `nodes` includes expected growth, so it equals `size` only if there is no `projectedSize`.
  const isSizeExact = cluster.projectedSize === undefined && Number(cluster.size) <= maxNodes;
  const shared = splitByEquivalence(cluster, isSizeExact ? clusterEquivalents : withoutSize, 'cluster.');
  return (classes.length > 0 ? classes : [undefined]).map((answers) => {
    const own = splitByEquivalence(answers ?? {}, classEquivalents, '');
    const kept = [...own.kept, ...shared.kept];
    const closest = Object.entries({ ...approximateClusterAnswers(cluster), ...approximateClassAnswers(answers ?? {}) });
    return {
      kind: answers ? 'state' : 'cluster',
      design,
      ...(app !== undefined && { app }),
      ...Object.fromEntries(closest.filter(([, value]) => value !== undefined)),
      ...shared.exact,
      ...own.exact,
      ...(kept.length > 0 && { kept }),
    };
  });
}

function splitByEquivalence(
  values: AnswersByKey,
  equivalents: Equivalents,
  prefix: string,
): { readonly exact: AnswersByKey; readonly kept: readonly string[] } {
  const exact: Record<string, AnswerValue> = {};
  const kept: string[] = [];
  for (const [key, value] of Object.entries(values)) {
    const [question, pairs] = equivalents[key] ?? [];
    const now = translateValue(value, pairs);
    if (question !== undefined && now !== undefined) exact[question] = now;
    else kept.push(`${prefix}${key}: ${[value].flat().join(', ')}`);
  }
  return { exact, kept };
}

/** Maps a value, or each item of a list, through `pairs`. Returns undefined if any has no mapping. */
function translateValue(value: AnswerValue, pairs: OldToNewValues | undefined): AnswerValue | undefined {
  if (!pairs) return value;
  const items = [value].flat().map((item) => pairs.find(([from]) => from === item)?.[1]);
  if (items.includes(undefined)) return undefined;
  return Array.isArray(value) ? items.map(String) : items[0];
}

function approximateClusterAnswers({
  size,
  projectedSize,
  geography,
  roundTripMs,
  platform,
  membership,
  present,
}: AnswersByKey): Situation {
  const nodes = Math.max(Number(size ?? 0), Number(projectedSize ?? 0));
  const listed = [present ?? []].flat();
  const runs = Object.entries({ postgres: ['postgres', 'oban'], redis: ['redis'], etcd: ['etcd-consul'] })
    .filter(([, ids]) => ids.some((id) => listed.includes(id)))
    .map(([service]) => service);
  const hasStableNodes = platform === 'kubernetes-statefulset' || platform === 'static-hosts';
  const replacesNodes = platform === 'kubernetes-pods' || membership === 'changing';
  return {
    nodes: nodes > 0 ? Math.min(nodes, maxNodes) : undefined,
    regions: geography === 'zones' ? false : roundTripMs === undefined ? undefined : Number(roundTripMs) >= 20,
    runs: present === undefined ? undefined : runs.length > 0 ? runs : ['none'],
    disks: hasStableNodes || (replacesNodes ? false : undefined),
  };
}

function approximateClassAnswers(answers: AnswersByKey): Situation {
  const { consistency, readsPerWrite, bytesPerItem, items, durability } = answers;
  const gigabytes = (Number(bytesPerItem) * Number(items)) / 1e9;
  const mayBeLate = consistency === 'eventual' || consistency === 'causal' || consistency === 'sequential';
  return {
    twice: duplicateCostOf(answers),
    late: consistency === 'linearizable' ? 'now' : mayBeLate ? 'seconds' : undefined,
    ordered: consistency === 'causal' || consistency === 'sequential' ? true : undefined,
    reads: readsPerWrite === undefined ? undefined : Number(readsPerWrite) >= 100 ? 'often' : 'seldom',
    gigabytes: Number.isNaN(gigabytes) ? undefined : Math.min(gigabytes, maxGigabytes),
    survives: durability === 'one-node' ? true : undefined,
  };
}

/**
 * Derives the `twice` answer (the cost of duplicates). An invariant other than `unique`, or costly duplicates, override `serve-both-sides`.
 */
function duplicateCostOf({ invariants = [], duplicateExecution, partition, lostUpdate }: AnswersByKey): string | undefined {
  const rules = [invariants].flat().filter((rule) => rule !== 'none');
  if (rules.some((rule) => rule !== 'unique') || duplicateExecution === 'serious' || duplicateExecution === 'critical') return 'damage';
  if (partition === 'serve-both-sides') return 'merges';
  if (partition !== undefined || rules.length > 0 || lostUpdate === 'critical') return 'damage';
  return duplicateExecution === undefined ? undefined : 'harmless';
}

/** The format 1 answers of situations that were migrated from one design. */
export function restoreFormat1(situations: readonly Situation[]): Format1 {
  const [first = {}] = situations;
  const hasGrowth = first.kept?.some((line) => line.startsWith('cluster.projectedSize: '));
  const cluster = restoreFields(first, hasGrowth ? withoutSize : clusterEquivalents, Object.keys(clusterFields), 'cluster.');
  const classes = situations
    .filter(({ kind }) => kind !== 'cluster')
    .map((one) => restoreFields(one, classEquivalents, ['name', ...Object.keys(classFields)], ''));
  return readFormat1({ name: first.design, app: first.app, cluster, classes }).design;
}

function restoreFields(situation: Situation, equivalents: Equivalents, keys: readonly string[], prefix: string): object {
  const entries = keys.map((key) => {
    const label = `${prefix}${key}: `;
    const kept = situation.kept?.find((line) => line.startsWith(label))?.slice(label.length);
    if (kept !== undefined) return [key, Number.isNaN(Number(kept)) ? kept : Number(kept)];
    const [question = '', pairs] = equivalents[key] ?? [];
    const value = situation[question];
    return [
      key,
      value === undefined
        ? undefined
        : translateValue(
            value,
            pairs?.map(([old, now]) => [now, old]),
          ),
    ];
  });
  return Object.fromEntries(entries);
}
