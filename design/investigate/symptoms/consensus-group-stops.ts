/** Symptom: the :ra group does not form, or stops. */

import { iptablesPartition } from '../../shared/tools';
import { nodedownLogs } from '../checks';
import { nodeDown } from '../log/context';
import { certain, likely, near, possible } from '../log/log-line';
import type { Symptom } from '../symptom';

export const consensusGroupStops: Symptom = {
  id: 'consensus-group-stops',
  title: 'The :ra group does not form, or stops',
  looksLike: 'Repeated `{:error, :cluster_not_formed}`, `{:error, :noproc}` or `{:timeout, _}`, or servers that restart in a loop.',
  hypotheses: [
    {
      id: 'ra-api-mismatch',
      cause: 'The call or configuration is for a different version',
      why: 'Since 2.0, the system is the first argument, ids are `{name, node}`, the machine’s configuration is a map, `data_dir` is a charlist, and the system must be started.',
      rules: [
        'ra-start-cluster-signature',
        'ra-data-dir-binary',
        'ra-machine-config-not-map',
        'ra-start-without-system',
        'ra-result-shape',
      ],
      look: ':ra_system.start_default()',
      shows: '`{:error, {:already_started, pid}}` is fine. Other errors name the directory.',
      fix: 'Use the current API.',
    },
    {
      id: 'ra-machine-crashes',
      cause: 'A command crashes the machine',
      why: 'A command that no clause matches is committed and then crashes every member, again after each restart. Code that differs between replicas has the same effect.',
      rules: ['ra-machine-missing-catch-all', 'ra-machine-nondeterministic', 'ra-machine-side-effect'],
      look: ':ra.key_metrics({:"RA_NAME", node()})',
      shows: '`state: :noproc`, and a `last_applied` that does not change.',
      fix: 'Add a catch-all clause, and take time and random values from the command or `meta`.',
    },
    {
      id: 'ra-no-majority',
      cause: 'The group has lost its quorum: there is no majority',
      why: 'Without a majority of its members, a group commits nothing. Members are down or cut off, those that are permanently gone are still counted, or each node formed its own group from the visible nodes.',
      rules: ['quorum-even-or-two-node', 'ra-config-durability', 'bootstrap-by-sleep'],
      look: 'nodes = [node() | Node.list()]\nfor n <- nodes, do: {n, :erpc.call(n, :ra, :members, [{:local, {:"RA_NAME", n}}, 5_000], 6_000)}',
      shows: 'Different lists, or fewer running members than a majority.',
      fix: 'Bring members back. Remove a member only while the group has a majority.',
    },
    {
      id: 'ra-members-unreachable',
      cause: 'The members were not reachable when the group was formed',
      why: '`:ra.start_cluster/4` starts a server on each member by a remote call, and needs a majority of them. It fails with `nodedown` for nodes that are not running or not connected yet.',
      rules: ['bootstrap-by-sleep'],
      look: 'Node.list()',
      shows: 'Members are missing from the list at the time of the call.',
      fix: 'Connect the nodes first, form the group from one of them, and retry until a majority is up.',
    },
    {
      id: 'ra-system-not-started',
      cause: 'The Ra system is not started on every member',
      why: 'Starting the `:ra` application does not start a system, and a server cannot start without one.',
      rules: ['ra-start-without-system'],
      look: 'nodes = [node() | Node.list()]\nEnum.zip(nodes, :erpc.multicall(nodes, :ra_system, :fetch, [:default], 5_000))',
      shows: '`:undefined` for a member.',
      fix: 'Call `:ra.start/0` or `:ra_system.start_default/0` on every member before the group is formed.',
    },
    {
      id: 'ra-server-stopped',
      cause: 'The `:ra` server of a member is not running',
      why: 'The node is up, but its server has crashed or was not restarted with the node. It still counts towards the quorum, so the group tolerates one failure less.',
      rules: [],
      look: 'for n <- [node() | Node.list()], do: {n, :erpc.call(n, :ets, :tab2list, [:ra_state], 5_000)}',
      shows: 'No entry for the server on that node.',
      fix: 'Call `:ra.restart_server/2` when the application starts, and look in the log for why the server stopped.',
    },
    {
      id: 'ra-no-leader',
      cause: 'The `:ra` group has a quorum, but no leader',
      why: 'An election takes a moment. If none succeeds, the members are still recovering their logs, or the first election was never triggered.',
      rules: [],
      look: 'for n <- [node() | Node.list()], do: {n, :erpc.call(n, :ets, :tab2list, [:ra_state], 5_000)}',
      shows: 'No `:leader`, also when it is repeated.',
      fix: 'Wait for the members that are in `:recover`. Otherwise call `:ra.trigger_election/1` on one member.',
    },
    {
      id: 'ra-members-disagree',
      cause: 'The `:ra` servers disagree on their members',
      why: 'Nodes that each started the group from the nodes that they could see have formed separate groups, with separate logs. A membership change in progress looks the same for a moment.',
      rules: [],
      look: 'for {name, _} <- :ra_directory.list_registered(:default), do: :ra.members({:local, {name, node()}}, 5_000)',
      shows: 'Different lists on different nodes, also when it is repeated.',
      fix: 'Keep the group whose data counts. Delete the other servers with `:ra.force_delete_server/2`, and add them to it with `:ra.add_member/2`.',
    },
  ],
  lines: [
    { forms: ['system_not_started'], suggests: () => [certain('ra-system-not-started')] },
    {
      forms: ['cluster_not_formed', 'ra: failed to form a new cluster', 'ra: failed to form new cluster', 'ra: a member of cluster'],
      isVague: true,
      suggests(seen, log) {
        const down = near(seen, nodeDown, log);
        if (down) return [likely('ra-members-unreachable', down)];
        return [possible('ra-members-unreachable'), possible('ra-system-not-started'), possible('ra-api-mismatch')];
      },
      leavesOpen: 'The reason for each member is in the lines `ra: failed to start a server` before the error.',
    },
  ],
  steps: {
    reproduce: 'Form the group on three empty nodes. If that works, send the last command from before the failure.',
    logs: `Look for the same crash in \`apply/3\` on every member, and for members that stay in \`pre_vote\` or \`candidate\`. ${nodedownLogs}`,
    quorum:
      'List the members with `:ra.members({:local, server_id})`, which needs no leader. Of `n` members, `div(n, 2) + 1` must be running and connected. Members that are gone for good still count towards `n`.',
    timing:
      'Call `:ra.key_metrics/1` twice. A `term` that keeps rising means repeated elections: check the disk latency and the pauses of the leader.',
    partition: `Cut the leader off from the other members. ${iptablesPartition}`,
  },
  verify: 'The majority elects a leader and commits commands, the minority does not, and all members catch up after the partition.',
  prevent: 'Test the machine with unknown commands, and alert when one more failure would lose the majority.',
};
