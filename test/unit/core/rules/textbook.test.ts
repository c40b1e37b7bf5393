/** The textbook mistakes of distributed Elixir. New users try these first, so the default profile must report them. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { emptyConfiguration } from '../../../../core/lint/configuration';
import { lint } from '../../../../core/lint/linter';
import { levelOf } from '../../../../core/lint/severity';
import { rules } from '../../../../core/rules';

const extract = await createExtractor();

function reported(path: string, text: string): readonly string[] {
  const { findings } = lint(extract(path, text), {
    rules,
    context: { rpcWrappers: [] },
    levelOf: (rule) => levelOf(emptyConfiguration, rule, path),
  });
  return findings.map((finding) => finding.rule.id);
}

const mistakes: readonly { readonly what: string; readonly rule: string; readonly path?: string; readonly text: string }[] = [
  {
    what: 'a node that leads as soon as the leader seems dead',
    rule: 'election-without-quorum',
    text: `
      defmodule Orders.Leadership do
        def elect do
          if leader_dead?() do
            become_leader()
          end
        end
      end`,
  },
  {
    what: 'the same, without its module',
    rule: 'election-without-quorum',
    text: `
      def elect_leader do
        if leader_dead? do
          become_leader()
        end
      end`,
  },
  {
    what: 'a lease that the wall clock ends',
    rule: 'clock-wall-lease',
    text: `
      defmodule Orders.Lease do
        def valid?(lease) do
          now = System.system_time(:millisecond)
          now < lease.expiry
        end
      end`,
  },
  {
    what: 'an interval between two readings of the system time',
    rule: 'clock-wall-elapsed',
    text: `
      def run(job) do
        start = System.system_time(:millisecond)
        job.()
        System.system_time(:millisecond) - start
      end`,
  },
  { what: 'half of the cluster as its quorum', rule: 'quorum-half-is-not-majority', text: 'quorum = div(cluster_size, 2)' },
  {
    what: 'a counter that is read and written back',
    rule: 'kv-get-then-put',
    text: `
      def decrement_counter(key) do
        value = Storage.get(key)
        Storage.put(key, value - 1)
      end`,
  },
  {
    what: 'a Raft cluster started as before version 2',
    rule: 'ra-start-cluster-signature',
    text: ':ra.start_cluster(:orders, {:module, Orders.Machine, %{}}, members)',
  },
  {
    what: 'a CRDT that does not exist',
    rule: 'crdt-unknown-type-or-op',
    text: '{:ok, counter} = DeltaCrdt.start_link(DeltaCrdt.PNCounter)\nDeltaCrdt.mutate(counter, :decrement)',
  },
  {
    what: 'a CRDT started as if it were a process',
    rule: 'crdt-unknown-type-or-op',
    text: 'alias DeltaCrdt.AWLWWMap\n{:ok, crdt} = AWLWWMap.start_link()',
  },
  {
    what: 'settings that Partisan does not read',
    rule: 'partisan-unknown-config',
    path: 'config/config.exs',
    text: 'import Config\n\nconfig :partisan, peer_service: Partisan.PeerService.HyParView, active_max_size: 6',
  },
];

for (const { what, rule, path = 'lib/orders.ex', text } of mistakes) {
  test(`reported by default: ${what}`, () => {
    const found = reported(path, text);
    assert.ok(found.includes(rule), `reported: ${found.join(', ') || 'nothing'}`);
  });
}
