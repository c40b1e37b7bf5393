/** Contract: the extension ships code for the libraries and techniques that it recommends. `test/elixir` compiles and runs it. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { expand, snippet, snippetTexts } from '../support/snippets';
import { assertMentions } from './product';

test('the extension offers its snippets in Elixir files', () => {
  const offered: { language: string; path: string }[] = JSON.parse(readFileSync('package.json', 'utf8')).contributes.snippets;
  const texts = offered.filter(({ language }) => language === 'elixir').map(({ path }) => readFileSync(path, 'utf8'));
  assert.deepEqual(texts, snippetTexts);
});

const contract: readonly (readonly [purpose: string, prefix: string, ...code: RegExp[]])[] = [
  ['starts a Raft cluster with the current API of :ra', 'ra-start-cluster', /:ra\.start_cluster\(\s*:default,/],
  ['defines a replicated state machine', 'ra-machine', /@behaviour :ra_machine/, /def apply\(/],
  ['writes through Raft and handles a timeout', 'ra-command', /:ra\.process_command\(/, /:timeout/],
  ['reads linearizably through the leader', 'ra-query', /consistent_query/],
  ['adds a Raft member', 'ra-add-member', /:ra\.add_member\(/],
  ['removes a Raft member', 'ra-remove-member', /:ra\.(?:remove_member|leave_and_delete_server)\(/],
  ['spreads keys over many Raft groups', 'raft-groups-store', /:ra\.process_command\(/, /phash2/],
  ['grants leases with fencing tokens', 'lease-machine', /:acquire/, /token/],
  ['holds a lease on the monotonic clock', 'lease-holder', /System\.monotonic_time\(/],
  ['runs work only with a majority', 'quorum-guard', /div\(.*, 2\)/, /Node\.list\(/],
  ['starts libcluster', 'libcluster-supervisor', /Cluster\.Supervisor/],
  ['discovers pods by label', 'libcluster-kubernetes', /Cluster\.Strategy\.Kubernetes,/, /kubernetes_selector:/],
  ['discovers pods by DNS', 'libcluster-kubernetes-dns', /Cluster\.Strategy\.Kubernetes\.DNS,/, /service:/],
  ['discovers nodes in Consul', 'libcluster-consul', /strategy: .*Consul/],
  ['discovers nodes by gossip', 'libcluster-gossip', /Cluster\.Strategy\.Gossip/],
  ['configures Partisan with HyParView', 'partisan-hyparview', /partisan_hyparview_peer_service_manager/, /active_max_size/],
  ['broadcasts with Phoenix.PubSub', 'pubsub-messages', /Phoenix\.PubSub\.broadcast/],
  ['tracks presence with Phoenix.Tracker', 'crdt-tracker', /use Phoenix\.Tracker/],
  ['replicates a map with delta_crdt', 'crdt-map', /DeltaCrdt\.AWLWWMap/],
  ['is a G-Counter', 'crdt-g-counter', /def increment\(/, /def merge\(/],
  ['is a PN-Counter', 'crdt-pn-counter', /def add\(/, /def merge\(/],
  ['is an OR-Set', 'crdt-or-set', /def add\(/, /def remove\(/, /def merge\(/],
  ['detects concurrent writes with a vector clock', 'crdt-vector-clock', /:concurrent/, /def merge\(/],
  ['delivers events in causal order', 'causal-delivery', /def deliver\(/, /clock/],
  ['is a hybrid logical clock', 'crdt-hybrid-clock', /(?:system|os)_time/, /counter|logical/],
  ['repairs stale replicas on a read', 'read-repair', /:erpc\.multicall\(/, /:put_if_newer/],
  ['locks optimistically', 'postgres-records', /version/],
  ['watches nodes leave and the quorum change', 'quorum-node-monitor', /:net_kernel\.monitor_nodes\(/, /:nodedown/],
  ['reports the cluster size and the quorum', 'quorum-health', /Node\.list\(\)/, /:telemetry\.execute\(/],
  ['measures clock skew', 'lease-clock-skew', /:erpc\.call\(/, /(?:system|os)_time/],
  ['carries a trace id across nodes', 'trace-correlation', /Logger\.metadata\(trace_id/, /:erpc\.call\(/],
  ['tests a partition on real nodes', 'partition-test', /use ExUnit\.Case/, /\.cut\(/, /\.heal\(/],
];

for (const [purpose, prefix, ...code] of contract) {
  test(`a snippet ${purpose}`, () => assertMentions(expand(snippet(prefix), 'lib/harbour/example.ex'), ...code));
}
