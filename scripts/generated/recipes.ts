/** The manual's section on the code that `decide` generates. The wizard itself says how far each recipe was tested. */
import { recipes } from '../../design/code/recipes';
import type { OptionId } from '../../design/decide/ids';
import { options } from '../../design/decide/options/index';

export function recipesSection(): string {
  const items = (Object.keys(recipes) as OptionId[]).flatMap(optionListItem);
  return `## Generated code

\`netsplit decide --option ID\` has code for these options. Your use case and answers select a variant, called a *recipe*. Some combinations have no code.

${items.join('\n')}

### Deployment

A design that needs connected nodes lists what it requires of any deployment:

| Design | Requirements |
| --- | --- |
| Any | The nodes find each other, and share a cookie that outlives a build. |
| \`:global\`, Horde, syn, hash ring | New nodes also meet old ones during a deploy. |
| State only in memory | New nodes meet old ones. A deploy stops one node at a time, and lets its successor sync. Some node always runs. |
| \`:ra\`, Khepri, Mnesia | Each member keeps its name and its disk, is listed, and keeps running. A deploy stops one at a time, and waits for it. |

The wizard reads your files as [doctor](doctor.md) does, with its own change applied, and writes the list *Before you deploy*:

| Part | Contents | Status in the JSON |
| --- | --- | --- |
| What this change needs | A new variable, volume or health check that no deployment file supplies. What the release needs to boot comes first. Unless the files show several nodes, a line says what to check before a second node runs. | \`not-met\` |
| What your files contradict | The place, the consequence, and an example if your platform and workload are known. A lone Compose service is one node. | \`not-met\` |
| What to check | One line for each other requirement. The editor folds its reason, command and example; the plan and the JSON have them. | \`unknown\` |
| Met by the generated files | Only the wizard's own unedited manifests, where no other deployment file could override them. | \`met\` |
| Once it runs | How to form a group, and how to check the cluster with doctor's probe. | |

A variable is new only in the run that adds it. Afterwards a secret store may have it, so it is a line to check, unless your files show the whole environment.

It adds a libcluster topology, unless you have one. It keeps \`DNSCluster\` for production, unless the nodes need stable
names. If the platform is known, it also creates these, where your project has no such setting or resource:

- The start script \`rel/env.sh.eex\`, which names the node, if your release would read it.
- On Kubernetes, a headless Service, and a Deployment or StatefulSet.

It updates these until you edit them, and changes no other script or manifest.
**They have not been tried on a real platform.** The [library suite](#how-the-code-was-tested) boots releases
with them in network namespaces that imitate Kubernetes, Fly.io and fixed hosts.

Name your platform with \`--set platform=kubernetes\`, \`fly\` or \`hosts\`. Otherwise the wizard looks for a Kubernetes
workload, a \`fly.toml\`, or a Compose file with several nodes, which counts as \`hosts\`.

| Platform | Usual names and discovery | For \`:ra\`, Khepri or Mnesia |
| --- | --- | --- |
| Kubernetes | Pod address, \`Kubernetes.DNS\` | A StatefulSet's pod names, \`Kubernetes.DNSSRV\` |
| Fly.io | Private IPv6 address, \`DNSPoll\` | \`ID.vm.APP.internal\`, listed in \`CLUSTER_NODES\` |
| Fixed hosts, Compose services | Host names, listed in \`CLUSTER_NODES\` | The same |
| Compose replicas, or not known | \`DNSPoll\` on the DNS name in \`CLUSTER_DNS\` | Your names, listed in \`CLUSTER_NODES\` |

Each topology that polls DNS or an API sets \`disconnect:\` to a no-op, so a failed lookup disconnects no node, as with
\`dns_cluster\`. The cost is that removing a node from DNS does not remove it from the cluster. It stays connected until it
stops, or for up to 75 s after its host vanishes, with the default \`net_ticktime\`. libcluster still logs
\`disconnected from\` and emits its telemetry event, so alert on \`:nodedown\` instead.

The start script holds only defaults, so staging can set its own \`RELEASE_NODE\` or DNS query. The members come from \`CLUSTER_NODES\`. On Kubernetes, \`CLUSTER_SERVICE\` overrides the name of the headless Service.

On Fly.io and Kubernetes, the script's lines apply only where a variable of that platform is set, such as
\`FLY_APP_NAME\`. So the same image still starts elsewhere, though \`Kubernetes.DNS\` logs failed lookups there.
\`Kubernetes.DNSSRV\` is off without \`POD_NAMESPACE\`, or the variable that has the namespace in your workload. A
store needs its members and its directory on every platform. FLAME runners start the same release, so a step says what
to guard with \`FLAME.Parent.get()\`.

The wizard writes nothing if the Dockerfile, \`.tool-versions\` or \`elixir_buildpack.config\` pins an Elixir before 1.11
(up to 1.13 for some code), or if the code needs a new \`config/runtime.exs\` under Distillery. If one of those files pins
an OTP before 26, the first step for \`:ra\` and Khepri is to upgrade it.

Before it previews or writes a change, it checks the changed files and those that connect the nodes, and lists new errors and warnings. It writes no cookie to a file.

The generated settings for libcluster, Raft and Mnesia read \`CLUSTER_NODES\`, which [a local cluster](snippets.md#start-a-local-cluster) sets. A comment in \`config/runtime.exs\` has the commands for a terminal. A node without a name runs alone, and needs no epmd.

### Settings and start order

Runtime settings go in the file that your release loads: its \`runtime_config_path\`, \`config/runtime.exs\`, or an existing \`config/releases.exs\`. If only a release loads that file, development and tests get a copy in \`config/dev_and_test.exs\`.

All releases of an umbrella load the same file. So there, settings that need a variable, such as \`RA_DATA_DIR\`, \`REDIS_URL\` or \`DATABASE_URL\`, go inside \`if Code.ensure_loaded?(MyApp.Application)\`. A release without that application boots without them. If you rename the module, change that line too. The releases share \`rel/env.sh.eex\` as well, so its
lines apply only if \`RELEASE_NAME\` is a release that has the application. If you rename that release, generate the code
again.

If your Dockerfile copies the project piece by piece, or \`.dockerignore\` excludes a file of the change, a step gives the
line to add, such as \`COPY config/runtime.exs config/\`. The wizard edits neither file.

A migration that you run with \`bin/my_app eval\` needs none of a node's new variables, such as \`RA_DATA_DIR\`. If it starts your whole application, the Raft, Khepri or Mnesia member stays off, so the task cannot use that store. Other children then need their variables, and so does a migration that you run with Mix. A store never starts without its directory.

With a drill file, the wizard adds [\`test_ignore_filters\`](lab/race.md#keep-it) to \`mix.exs\`, after any filters that you have. Elixir before 1.19 ignores that option. If \`project/0\` or the filters are computed, a step asks you to add it.

New children start before the endpoint, and go before a list's \`| tail\`. If the source shows no safe place for that, a
step asks you to move them.

### Rollouts on Kubernetes

The StatefulSet's \`startupProbe\` holds a rollout until the restarted member has caught up with its Raft leader, or has loaded its Mnesia tables. It calls \`MyApp.StartupProbe.check!/0\`, in \`lib/my_app/startup_probe.ex\`. Check the release's path in its command, and deploy it with an image that has this module. On other platforms, let your deploy wait for it, but use it in no check that restarts a node.

The probe needs \`publishNotReadyAddresses: true\` in the headless Service, and \`podManagementPolicy: Parallel\` in the
StatefulSet. Otherwise no pod becomes ready after a full restart. \`Kubernetes.DNSSRV\` also needs a port in that Service.

The function covers all stores of the project, also older ones. The wizard adds each new store, or gives you the lines if you have edited the module.

- Before you call \`form/0\`, it passes as soon as the application runs.
- Once it has passed, it does not run again, so a running pod stays ready without a majority.
- A member that restarts without a majority stays unready, and keeps running.
- A Raft member whose new code cannot apply its log stays unready, so the rollout stops there. Deploy code that can, and delete that pod.
- A member that has lost its disk stays unready until you restore it. The probe learns of that loss only from connected peers.

Deploy only while all members are ready: with \`Parallel\`, a rollout stops the next pod even if another is down. Kubernetes 1.33 also ignores \`minReadySeconds\` then, so a StatefulSet without the probe does not get that policy.

The probe was tested on real releases, but not on Kubernetes.

### Measured limits

| Code | Limit | Beyond it |
| --- | --- | --- |
| The inventory on \`ra\` | 2,000 commands a second, of which 200 are deliveries. An order takes two commands. | Not measured. |
| Other code on \`ra\`, \`followers\` | 200 commands a second, with 3 GB on each member. A lock takes two commands. | Commands time out while a member copies its two hours of replies. |
| \`raft-groups\` | 200 commands a second for each 6 nodes, up to 64 nodes. This is derived from the limit of one group. | The replies outgrow those 3 GB. |
| \`delta-crdt\` | 20,000 entries on up to 5 nodes, or 4,000 on up to 20 | Writes time out on a node that has just joined. |

Raft's rates are averages over two hours. A short peak may reach 5,000 commands a second, if you give that average:

\`\`\`sh
netsplit decide --kind state --set runs=none --set writesPerSecond=3000 --set sustainedWrites=150 --code .
\`\`\`

Above a limit, \`--code\` writes nothing and fails, unless you name the option. With two hours of replies, commands can wait four seconds for a snapshot. See [the measurements](contributing/design.md#measure-a-limit).

### How the code was tested

Beside each recipe, the wizard names its strongest test.

- **Netsplit's CI** needs no packages from Hex. It compiles the recipes with the real \`:ra\` 2 and Khepri, and stubs for what it lacks. It sends SQL and Redis commands to real servers, through stand-ins for Ecto and Redix.
- **The library suite** is \`npm run test:hex\`. It runs recipes on the real libraries, including \`:ra\` 3, and on real PostgreSQL, Redis and etcd. To check its own tests, it removes lines that provide a guarantee, and expects a test to fail.
- **A drill** runs the code while real nodes are cut apart or stopped. A test without a drill may say nothing about a partition.
- **Untested** means that we did not have the service: DynamoDB, S3 or a current Kafka. The snippet says so too.

### Generated drill files

Most code that keeps state or roles in the cluster comes with a [drill file](lab/drill.md), which checks what the design promises. The library suite runs these files. Some recipes have none, for example if:

- The guarantee comes entirely from a database transaction or another server.
- The code promises nothing across nodes.
- The code sets up discovery or Partisan, which a drill cannot test.

Drill the code for \`:ra\`, Khepri and Mnesia with \`MIX_ENV\` set to \`dev\` or \`test\`. There the drill's nodes become its members. In other environments, a node boots only with the absolute path of its data directory in \`RA_DATA_DIR\`, \`KHEPRI_DATA_DIR\` or \`MNESIA_DIR\`.

### Test it on real nodes

After *Create the files*, this button runs the code's drill file like [the Testing view](editors.md#races-and-drills), which can take a few minutes. Run \`mix deps.get\` first. Click a drill's name for its timeline.

A drill with \`put\` and \`get\` also measures the reads and writes on each side of a partition. Unless the design relies on a service such as a database, the wizard's picture then shows what was measured:

- If a measurement contradicts the design's promise, the picture shows both. Reads that were up to date do not contradict "may be stale".
- If no partition was measured, the picture keeps showing the design's promise.

The result stays until the next test or a reload of the window. Test again after you edit the code.
`;
}

function optionListItem(option: OptionId): readonly string[] {
  const names = Object.entries(recipes[option]).flatMap(([name, recipe]) => (typeof recipe === 'string' ? [] : name));
  return names.length > 0 ? [`- \`${option}\`: ${options[option].name}`] : [];
}
