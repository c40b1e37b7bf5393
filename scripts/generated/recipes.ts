/** The manual's section on the code that `decide` generates. The wizard itself says how far each recipe was tested. */
import { recipes } from '../../design/code/recipes';
import type { OptionId } from '../../design/decide/ids';
import { options } from '../../design/decide/options/index';

export function recipesSection(): string {
  const items = (Object.keys(recipes) as OptionId[]).flatMap(optionListItem);
  return `## Generated code

\`netsplit decide --option ID\` has code for these options. Your use case and answers select a variant. Some combinations have no code.

${items.join('\n')}

### Deployment

\`\`\`console
$ netsplit decide --kind inventory --code . --apply
…
Before you deploy
The release does not boot until you do this:
- Set \`RA_DATA_DIR\` to a directory on a persistent, writable disk, one for each member.
- Set \`CLUSTER_NODES\` to the names of the 3 members, on every node.
…
What to check:
- Give each member a node name that outlasts a deploy.
…
\`\`\`

The list *Before you deploy* compares the design's requirements with your deployment files, which the wizard reads as [doctor](doctor.md) does. The wizard cannot see your secret store, so it may ask for a variable that you have already set there. In the JSON, each requirement has a status:

- \`not-met\`: your files lack what it asks for, or contradict it.
- \`unknown\`: your files do not show whether it is met.
- \`met\`: the wizard's own manifests meet it, and you have not edited them.

| Design | Requirements |
| --- | --- |
| Any | The nodes find each other, and share a cookie that outlives a build. |
| \`:global\`, Horde, syn, hash ring | During a deploy, new nodes also connect to the old ones. |
| State only in memory | New nodes connect to the old ones. A deploy stops one node at a time, and gives its replacement time to sync. At least one node always runs. |
| \`:ra\`, Khepri, Mnesia | Each member keeps its name and its disk, is in the list of members, and keeps running. A deploy restarts one member at a time, and waits until it is back. |

### Names and discovery

\`\`\`console
$ netsplit decide --kind inventory --set platform=kubernetes --code . --apply
…
rel/env.sh.eex: …
k8s/shop.yaml
…
\`\`\`

If your project has no node discovery, the wizard adds a libcluster topology. If it knows your platform (\`kubernetes\`, \`fly\` or \`hosts\`), it also creates the start script that names the node, and any manifests that you lack. Later runs update these files until you edit them. The wizard changes no other script or manifest. **The generated files have not been tried on a real platform**, only in network namespaces that imitate one.

For most designs, the nodes find each other like this:

| Platform | Host in the node's name | Discovery |
| --- | --- | --- |
| Kubernetes | The pod's IP address | \`Kubernetes.DNS\` |
| Fly.io | The private IPv6 address | \`DNSPoll\` |
| Fixed hosts, or separate Compose services | The host name | The list in \`CLUSTER_NODES\` |
| Compose replicas, or an unknown platform | The IP address | \`DNSPoll\` on the DNS name in \`CLUSTER_DNS\` |

\`:ra\`, Khepri and Mnesia need stable node names, so they use these instead:

| Platform | Host in the node's name | Discovery |
| --- | --- | --- |
| Kubernetes | The pod's name in a StatefulSet | \`Kubernetes.DNSSRV\` |
| Fly.io | \`ID.vm.APP.internal\` | The list in \`CLUSTER_NODES\` |
| Fixed hosts, or separate Compose services | The host name | The list in \`CLUSTER_NODES\` |
| Compose replicas, or an unknown platform | A name that you choose | The list in \`CLUSTER_NODES\` |

The wizard rules these three stores out if your nodes already find each other by IP address. That is the case with \`DNSPoll\`, or if one of your files turns on \`DNSCluster\`. If your addresses and disks are stable after all, pass \`--set disks=true\`.

The start script holds only defaults, so staging can set its own \`RELEASE_NODE\` or DNS query. On Kubernetes, \`CLUSTER_SERVICE\` overrides the name of the headless Service.

With the generated topology, a node stays connected when a DNS lookup fails or no longer lists it. To remove a node from the cluster, stop it. libcluster logs \`disconnected from\` even though the node stays connected, so base your alerts on \`:nodedown\`.

### Settings

In an umbrella, all releases load the same runtime configuration. So the wizard's settings apply only where your application is present:

\`\`\`elixir
if Code.ensure_loaded?(Shop.Application) do
  # the settings that need RA_DATA_DIR, REDIS_URL or DATABASE_URL
end
\`\`\`

If you rename that module, change the line too. If you rename the release, generate the code again.

If you run a migration with \`bin/shop eval\`, the node's Raft, Khepri or Mnesia member does not start. So the migration needs none of that store's environment variables, and cannot use the store. A migration that you run with Mix does need the variables.

### Rollouts on Kubernetes

\`\`\`console
$ cat k8s/shop-headless.yaml
…
  publishNotReadyAddresses: true
…
$ cat k8s/shop.yaml
…
  podManagementPolicy: Parallel
…
          startupProbe:
…
                - Shop.StartupProbe.check!()
…
\`\`\`

The \`startupProbe\` pauses a rollout until the restarted member has caught up in every store of the project. It needs the other two settings shown above; otherwise, a restart of all pods leaves them all unready. Check the release's path in the probe's command, and deploy the manifest with an image that contains \`Shop.StartupProbe\`.

On other platforms, make your deploy wait for \`Shop.StartupProbe.check!/0\`. Do not call it from a health check that restarts the node.

The probe behaves like this:

- Until you form the group with \`form/0\`, the probe passes as soon as the application runs.
- Once the probe has passed, it does not run again, so a running pod stays ready even if the majority is lost.
- A member that restarts and cannot reach a majority stays unready, and keeps running.
- A Raft member whose new code cannot apply its log stays unready, so the rollout stops there. Deploy code that can apply the log, and delete that pod.
- A member that has lost its disk stays unready until you restore it. The probe learns of that loss only from connected peers.

Deploy only while all members are ready: with \`Parallel\`, a rollout stops the next pod even if another is down. With that policy, Kubernetes 1.33 also ignores \`minReadySeconds\`, so the wizard sets \`Parallel\` only together with the probe.

The probe was tested on real releases, but not on Kubernetes.

### Measured limits

A Raft member remembers each reply for one to two hours, to answer retries. Each snapshot copies these replies.

| Code | Limit | Beyond it |
| --- | --- | --- |
| The inventory on \`ra\` | 2,000 commands a second, of which 200 may be deliveries of new stock. An order takes two commands. With the code of 0.6.0, three members held this rate for 20 minutes. | Not measured. |
| Other code on \`ra\` or \`followers\` | 200 commands a second, with 3 GB of memory on each member. A lock takes two commands. | Commands time out during a snapshot. |
| \`raft-groups\` | 200 commands a second for each 6 nodes, up to 64 nodes. This is derived from the limit of one group. | The remembered replies need more than 3 GB. |
| \`delta-crdt\` | 20,000 entries on up to 5 nodes, or 4,000 on up to 20 | Writes time out on a node that has just joined. |

Raft's limits are averages over two hours, and a short peak may reach an estimated 5,000 commands a second. If your load has such peaks, give the peak as \`writesPerSecond\` and the average as \`sustainedWrites\`:

\`\`\`sh
netsplit decide --kind state --set runs=none --set writesPerSecond=3000 --set sustainedWrites=150 --code .
\`\`\`

If your load exceeds a limit, \`--code\` writes nothing and fails. To get the code anyway, choose it with \`--option\`. Even at Raft's limit, commands can wait four seconds while a snapshot copies the remembered replies. See [the measurements](contributing/design.md#measure-a-limit).

### How the code was tested

\`\`\`console
$ netsplit decide --kind inventory --name Seats
…
Code: \`Shop.Seats\`. Netsplit’s CI fault-tests this on real nodes.
…
\`\`\`

The wizard names the strongest test of each variant, in these terms:

- **Netsplit's CI** compiles the code with the real \`:ra\` 2 and Khepri, which it takes from RabbitMQ's package. It downloads nothing from Hex, so stubs replace the libraries that it lacks. It sends SQL and Redis commands to real servers, through stand-ins for Ecto and Redix.
- **The library suite** is \`npm run test:hex\`. It runs the code on the real libraries, including \`:ra\` 3, and on real PostgreSQL, Redis and etcd. It also removes the lines that provide a guarantee, to check that a test then fails.
- **A drill** runs the code while real nodes are cut apart or stopped. Other tests may not cover partitions.
- **Untested** means that we did not have the service: DynamoDB, S3 or a current Kafka. The snippet says so too.

### Generated drill files

\`\`\`sh
mix deps.get
mix netsplit drill test/netsplit/inventory.drill.exs
\`\`\`

Most code that keeps state or roles in the cluster comes with a [drill file](lab/drill.md), which checks what the design promises. Code whose guarantee comes from a database has none. To drill \`:ra\`, Khepri or Mnesia, \`MIX_ENV\` must be \`dev\` or \`test\`: in those environments, the drill's nodes become the store's members. A drill that uses a store such as Redis needs [\`--allow-host\`](lab/README.md#allow-or-ignore-a-host).

### Test it on real nodes

To test generated code from the wizard in VS Code:

1. Click *Create the files*, and apply the preview.
2. Run \`mix deps.get\`.
3. Click *Test it on real nodes*. This runs the code's drill file, as [the Testing view](editors.md#races-and-drills) would, and can take a few minutes.
4. Click a drill's name to see its timeline.

A drill with \`put\` and \`get\` also measures the reads and writes on each side of a partition. The wizard's picture then shows the measured behaviour. If that differs from what the design promises, the picture shows both. The result stays until the next test or a reload of the window. Test again after you edit the code.
`;
}

function optionListItem(option: OptionId): readonly string[] {
  const names = Object.entries(recipes[option]).flatMap(([name, recipe]) => (typeof recipe === 'string' ? [] : name));
  return names.length > 0 ? [`- \`${option}\`: ${options[option].name}`] : [];
}
