import { definitionOf, dependenciesOf, sameValue } from '../../analysis/values/data-flow';
import { comesOnlyFrom, mayComeFrom, originsOf } from '../../analysis/values/origins';
import { callsTo, type FileFacts, groupBy } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { hasAnyEffect } from '../../libraries/functions';
import { suggestTemplate, withEditPath } from '../../lint/edits/code';
import type { Rule, Suggestion } from '../../lint/rule';
import { launchesOf } from '../../project/formation/launch';
import type { ProjectFacts } from '../../project/project';
import { rendezvousEdits } from './edits/rendezvous';

const indexingFunctions = ['Enum.at/2', 'Enum.at/3', 'Enum.fetch/2', 'Enum.fetch!/2', 'Kernel.elem/2', ':lists.nth/2', ':erlang.element/2'];
const hashFunctions = [
  ':erlang.phash2',
  ':erlang.phash',
  ':erlang.crc32',
  ':erlang.adler32',
  ':crypto.hash',
  ':erlang.md5',
  'Murmur.hash_x86_32',
  'XXHash.xxh32',
];

export default {
  id: 'hash-ring-by-modulo',
  summary: 'Keys are assigned to nodes by hash modulo the node count, so a membership change moves almost every key.',
  category: 'consistency',
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,
  whyNoEdit: 'The edit must change every such choice of a node, and needs the key unchanged from its hash to the choice, in one function.',
  triggers: { calls: hashFunctions, pattern: /\bNode\b|nodes\b/ },

  *check(file, { project }) {
    for (const { call, list, modulus, lacksSelf } of moduloNodeSelectionsIn(file)) {
      // In a cluster of at most two nodes, no other scheme moves fewer keys.
      if (!lacksSelf && project && maxClusterSizeOf(project) === 2) continue;
      yield {
        range: call.callee,
        message: lacksSelf
          ? 'Inconsistent key ownership: `Node.list/0` excludes the local node, so nodes compute different owners for a key. Use a hash ring that includes `node()`.'
          : 'Hash modulo the node count: almost every key changes its owner when a node joins or leaves. Use rendezvous hashing or a consistent hash ring.',
        ...(!lacksSelf && !comesOnlyFrom(file, list, 'nodes') && { severity: 'info' as const }),
        suggestions: () => rendezvousSuggestions(file, project),
        related: [{ message: 'The owner is computed here.', range: modulus.at.range }],
      };
    }
  },
} satisfies Rule;

/** The places that choose a node by hash modulo the number of nodes. */
function moduloNodeSelectionsIn(file: FileFacts) {
  return callsTo(file, indexingFunctions).flatMap((call) => {
    // Erlang's functions take the index first.
    const [first, second] = call.args as [Expr, Expr];
    const [list, index] = call.module?.startsWith(':') ? [second, first] : [first, second];
    const visible = originsOf(file, list).flatMap((origin) =>
      origin.kind === 'nodes' && hasAnyEffect(origin.at, 'lists nodes') ? origin : [],
    );
    const areNodes = visible.length > 0 || (list.kind === 'variable' && /(?:^|_)nodes$/.test(list.name));
    const modulus = areNodes && modulusOf(file, index);
    if (!modulus || !isLengthOf(file, modulus.size, list) || isLoadBalancingKey(file, modulus.key)) return [];
    return { call, list, modulus, lacksSelf: visible.length > 0 && !visible.some(({ self, part }) => self || part) };
  });
}

const rendezvousEditsIn = (file: FileFacts) =>
  moduloNodeSelectionsIn(file).map(({ call, list, modulus, lacksSelf }) => ({
    path: file.path,
    edits: rendezvousEdits(file, call, list, modulus.key, lacksSelf),
  }));

/** Rewrites all modulo picks in the project at once, because they may have to agree on a key's owner. */
function rendezvousSuggestions(file: FileFacts, project: ProjectFacts | undefined): readonly Suggestion[] {
  const others = project?.code.gather([/phash|crc32|adler32|Murmur|crypto\.hash|md5|xxh32/, /\bNode\b|nodes\b/], rendezvousEditsIn) ?? [];
  const places = [...rendezvousEditsIn(file), ...others.filter(({ path }) => path !== file.path)];
  if (places.some(({ edits }) => edits.length === 0)) return [];
  return suggestTemplate(
    { title: 'Use rendezvous hashing', caveat: 'Keys move once: deploy to all nodes together.' },
    ...places.flatMap(({ path, edits }) => edits.map((edit) => withEditPath(file, path, edit))),
  );
}

/** Returns the size of the largest configured cluster. `Infinity` if a workload has no known maximum. */
function maxClusterSizeOf(project: ProjectFacts): number {
  const containers = [...new Set(launchesOf(project).flatMap(({ container }) => container ?? []))];
  const sizes = [...groupBy(containers, ({ environment }) => environment).values()].map((together) =>
    together.reduce((sum, { replicas, platform }) => sum + (replicas?.max ?? (!replicas && platform === 'compose' ? 1 : Infinity)), 0),
  );
  return Math.max(project.clusterSize?.size ?? 0, ...sizes);
}

interface Modulus {
  readonly key: Expr;
  readonly size: Expr;
  readonly at: Expr;
}

/** Parses `hash(key) modulo size`, written with `phash2/2`, `phash/2`, `rem` or `Integer.mod`. */
function modulusOf(file: FileFacts, index: Expr): Modulus | undefined {
  const at = definitionOf(file, index);
  if (at.kind === 'binary' && at.operator === '+') return modulusOf(file, at.left);
  if (at.kind !== 'call') return undefined;
  const [key, size] = at.args;
  const name = `${at.module}.${at.name}`;
  if (key && name === 'Kernel.abs') return modulusOf(file, key);
  if (!key || !size) return undefined;
  if (name === ':erlang.phash2' || name === ':erlang.phash') return { key, size, at };
  if (name !== 'Kernel.rem' && name !== 'Integer.mod') return undefined;
  const hash = [...dependenciesOf(file, key)].find((e): e is Call => e.kind === 'call' && hashFunctions.includes(`${e.module}.${e.name}`));
  return hash && { key: hash.args[hash.module === ':crypto' ? 1 : 0] ?? key, size, at };
}

/** Whether `size` is the number of the elements of `list`. */
function isLengthOf(file: FileFacts, size: Expr, list: Expr): boolean {
  const count = definitionOf(file, size);
  const isCount = count.kind === 'call' && /^(?:length|count|tuple_size)$/.test(count.name);
  const counted = isCount ? count.args[0] : undefined;
  return counted !== undefined && sameValue(file, unwrapReordering(file, counted), unwrapReordering(file, list));
}

const reorderingCallPattern = /^(?:sort|sort_by|uniq|reverse|to_list|to_tuple|usort|list_to_tuple)$/;

function unwrapReordering(file: FileFacts, e: Expr): Expr {
  const at = definitionOf(file, e);
  const inside = at.kind === 'call' && reorderingCallPattern.test(at.name) ? (at as Call).args[0] : undefined;
  return inside ? unwrapReordering(file, inside) : at;
}

/** Whether the key is a pid, node, reference or time. Such a key only balances load, and needs no stable owner. */
function isLoadBalancingKey(file: FileFacts, key: Expr): boolean {
  return mayComeFrom(file, key, 'self', 'this-node', 'reference', 'clock');
}
