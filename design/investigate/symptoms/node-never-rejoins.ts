/** Symptom: a node never rejoins. */

import { iptablesPartition } from '../../shared/tools';
import { cookieHash } from '../checks';
import type { Symptom } from '../symptom';

export const nodeNeverRejoins: Symptom = {
  id: 'node-never-rejoins',
  title: 'A node never rejoins',
  looksLike: 'After a short network failure or a restart, a node stays disconnected until it is restarted manually.',
  hypotheses: [
    {
      id: 'strategy-connects-once',
      cause: 'The strategy connects once',
      why: 'Epmd, LocalEpmd and ErlangHosts connect at boot. Without `timeout:`, they never try again.',
      rules: ['libcluster-never-reconnects', 'node-connect-result'],
      look: 'Application.get_env(:libcluster, :topologies)',
      shows: 'One of these strategies without `timeout:`.',
      fix: 'Set a timeout, or use a strategy that polls.',
    },
    {
      id: 'identity-changed-on-restart',
      cause: 'Node names or cookies do not match',
      why: 'After a reschedule, the node has a different address in its name or a different cookie. The other nodes reject it or look for the old name.',
      rules: ['cluster-secrets', 'ra-config-durability', 'mnesia-schema-from-visible-nodes'],
      look: cookieHash,
      shows: 'A name that the others do not expect, or another hash of the cookie than theirs.',
      fix: 'Set stable names (StatefulSet or fixed hosts) in `rel/env.sh.eex`, and read the cookie from one secret.',
    },
    {
      id: 'overlapping-partitions',
      cause: ':global disconnects it to avoid overlapping partitions',
      why: 'With `prevent_overlapping_partitions` (the default since OTP 25), one broken connection isolates both nodes from all others.',
      rules: ['node-disconnect-overlap', 'overlapping-partitions-disabled', 'full-mesh-too-large'],
      look: ':application.get_env(:kernel, :prevent_overlapping_partitions)',
      shows: '`:undefined` (then true) or `{:ok, true}`, with “disconnected … overlapping partitions” in the log.',
      fix: 'Find out why the first connection was lost, and let discovery dial again. Do not turn the protection off.',
    },
  ],
  steps: {
    reproduce:
      'In staging, call `Node.disconnect/1` and see whether the node returns without help. Then call `Node.ping/1` from both ends: `:pong` means that nothing tried to reconnect, and `:pang` points to the name, the cookie or the network.',
    logs: 'Search both nodes for `Invalid challenge reply` (different cookies), `is illegal` (long and short names), `overlapping partitions`, and libcluster’s `unable to connect`.',
    timing: 'Wait for at least one `polling_interval` or `timeout` of the libcluster strategy, plus the time to live of the DNS record.',
    partition: `Isolate one node until the others log \`:nodedown\`, then heal the partition. ${iptablesPartition}`,
  },
  verify: 'The node is in `Node.list()` of all others within one polling interval after the network is back.',
  prevent: 'Alert when a node sees fewer nodes than are configured (snippet `quorum-health`).',
};
