/** Tests drill planning: the cluster size, the chains of scenarios that share a cluster, and how many clusters run at once. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { countConfiguredNodes } from '../../../../../lab/drill/cluster/traits';
import { capacityOf } from '../../../../../lab/drill/planning/capacity';
import { chainsOf, clusterSizeOf, withOverrides } from '../../../../../lab/drill/planning/outline';
import { scenarioNames } from '../../../../../lab/drill/scenarios/index';
import { missingNodesError } from '../../../../../lab/nodes/explain';
import { isInShard } from '../../../../../lab/shard';

test('the default split cuts off the largest minority', () => {
  const splits = [2, 3, 4, 5, 9].map((nodes) => clusterSizeOf({ nodes }, 0).split.join('|'));
  assert.deepEqual(splits, ['1|1', '2|1', '3|1', '3|2', '5|4']);
  assert.deepEqual([clusterSizeOf({}, 0).nodes, clusterSizeOf({}, 4).nodes, clusterSizeOf({ split: [2, 2, 1] }, 0).nodes], [3, 4, 5]);
});

test("an invalid node count or split is rejected, with the drill's location", () => {
  const place = { path: 'test/netsplit/a.drill.exs', line: 3 };
  assert.throws(() => clusterSizeOf({ place, nodes: 3, split: [2, 2] }, 0), /a\.drill\.exs:3: the split 2,2 adds up to 4 nodes/);
  assert.throws(() => clusterSizeOf({ split: [5, 5] }, 0), /2 to 9 nodes, not 10/);
  assert.throws(() => clusterSizeOf({ split: [3] }, 0), /two or more sides/);
});

test('--nodes or --split overrides a conflicting split or node count in the drill file', () => {
  const file = { nodes: 5, split: [4, 1] };
  assert.deepEqual(withOverrides(file, { nodes: 3 }), { nodes: 3 });
  assert.deepEqual(withOverrides(file, { split: [2, 1] }), { split: [2, 1] });
  assert.deepEqual(withOverrides(file, { nodes: 5 }), file);
});

test('the default chains have each scenario once, a kill right after the cut, and one shard each', () => {
  const chains = chainsOf({}, true);
  assert.deepEqual(
    chains.flat().sort(),
    scenarioNames.filter((name) => !['kill-in-cut', 'kill-all', 'deploy', 'steps'].includes(name)).sort(),
  );
  assert.ok(chains.some((chain) => chain.join().includes('cut,kill')));
  const shards = chains.map((_, part) => [1, 2, 3].filter((index) => isInShard('shop', { index, count: 3 }, part)));
  assert.deepEqual(shards.sort(), [[1], [2], [3]]);
});

test('cores, memory and database connections limit the clusters that run at once', () => {
  const machine = { cores: 2, bytes: 16e9, freeBytes: 8e9 };
  assert.deepEqual(
    [3, 5, 9].map((nodes) => capacityOf(nodes, 3, undefined, machine).clusters),
    [3, 2, 1],
  );
  assert.equal(capacityOf(3, 3, undefined, { cores: 16, bytes: 2e9, freeBytes: 2e9 }).clusters, 1);
  assert.equal(capacityOf(3, 3, undefined, { cores: 16, bytes: 64e9, freeBytes: 1e9 }).clusters, 1);
  for (const nodes of [2, 3, 5, 9]) {
    for (const repos of [1, 2]) {
      const { clusters, poolLimit } = capacityOf(nodes, 30, { repos, freeConnections: 95 }, { cores: 64, bytes: 256e9, freeBytes: 256e9 });
      assert.ok((clusters * nodes + 2) * repos * (poolLimit + 1) <= 95, `${nodes} nodes with ${repos} Repos`);
    }
  }
});

test('a drill has as many nodes as the configuration lists', () => {
  const sizes = [
    'hosts: [:"a@127.0.0.1", :"b@127.0.0.1"]',
    'nodes: ~w(d@127.0.0.1 c@127.0.0.1 b@127.0.0.1 a@127.0.0.1)a',
    'seed: :"a@127.0.0.1"',
    'hosts: [:"data@127.0.0.1", :"web@127.0.0.1"]',
    'hosts: [:"a@127.0.0.1", :"b@127.0.0.10"]',
  ].map((configuration) => clusterSizeOf({}, countConfiguredNodes(configuration)).nodes);
  assert.deepEqual(sizes, [2, 4, 3, 3, 3]);
  assert.equal(clusterSizeOf({ nodes: 5 }, 2).nodes, 5);
});

test('the error for a missing node gives the flags that add it', () => {
  const flags = (names: string, own: string) => /with (.*), or/.exec(missingNodesError(names.split(' '), own.split(' ')).message)?.[1];
  assert.equal(flags('d@h e@h', 'a@h b@h c@h'), '--nodes 5');
  assert.equal(flags('x@y z@y', 'a@h b@h c@h'), '--node-name x@y --node-name z@y --nodes 2');
  assert.equal(flags('n3@y', 'n1@y n2@y c@y'), '--node-name n1@y --node-name n2@y --node-name n3@y --nodes 3');
});
