/** The probe that makes the rollout of a StatefulSet wait until the restarted member is back. */

// The peers know of a member that has lost its disk. Khepri runs on `:ra`, in a system of its own.
const raftIsBack = `systems = Enum.filter([:default, :khepri], &is_map(:ra_system.fetch(&1)))
stored = for system <- systems, {name, _} <- :ra_directory.list_registered(system), do: name
views = :erpc.multicall(Node.list(), :ra_leaderboard, :overview, [], 2_000)
expected = for {:ok, groups} <- views, {_, _, all} <- groups, {name, at} <- all, at == node(), do: name
commits = for name <- Enum.uniq(stored ++ expected) do
  {:ok, _, leader} = :ra.consistent_query({name, node()}, {:erlang, :is_map, []})
  {name, :ra.key_metrics(leader).commit_index}
end
Process.sleep(500)
for {name, index} <- commits, do: true = :ra.key_metrics({name, node()}).last_applied >= index`;

const mnesiaIsBack = `views = :erpc.multicall(Node.list(), :mnesia, :system_info, [:db_nodes], 2_000)
expected = for {:ok, nodes} <- views, member <- nodes, do: member
if :mnesia.system_info(:use_dir) or node() in expected do
  [_schema, _ | _] = tables = :mnesia.system_info(:local_tables)
  for table <- tables, do: true = :mnesia.table_info(table, :where_to_read) == node()
end`;

const checks: Readonly<Record<string, string>> = { RA_DATA_DIR: raftIsBack, KHEPRI_DATA_DIR: raftIsBack, MNESIA_DIR: mnesiaIsBack };

/**
 * The `startupProbe` key of the container, as YAML. `disks` has the variables of the stores' directories, such as `RA_DATA_DIR`. Without
 * any, the probe waits only for the application. Unlike a readiness probe, it never runs again once it has passed.
 */
export function probeFor(app: string, release: string, disks: readonly string[], executable = `/app/bin/${release}`): string {
  const started = `true = List.keymember?(Application.started_applications(), :${app}, 0)`;
  const code = [started, ...new Set(disks.flatMap((disk) => checks[disk] ?? []))].join('\n');
  return `# Holds a rollout until this node is back. It passes before the members have formed a group.
startupProbe:
  periodSeconds: 5
  timeoutSeconds: 30
  # Never restart a member that waits for a majority.
  failureThreshold: 1000000
  exec:
    command:
      - ${executable}
      - rpc
      - |
${code.replace(/^/gm, '        ')}
`;
}
