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

The wizard reads your files as [doctor](doctor.md) does. What they lack or contradict is \`not-met\` in the JSON, and what they cannot tell is \`unknown\`. Only the wizard's own unedited manifests are \`met\`. If a secret store has a variable, ignore its line.

| Design | Requirements |
| --- | --- |
| Any | The nodes find each other, and share a cookie that outlives a build. |
| \`:global\`, Horde, syn, hash ring | New nodes also meet old ones during a deploy. |
| State only in memory | New nodes meet old ones. A deploy stops one node at a time, and lets its successor sync. Some node always runs. |
| \`:ra\`, Khepri, Mnesia | Each member keeps its name and its disk, is listed, and keeps running. A deploy stops one at a time, and waits for it. |

### Names and discovery

\`\`\`console
$ netsplit decide --kind inventory --set platform=kubernetes --code . --apply
…
rel/env.sh.eex: …
k8s/shop.yaml
…
\`\`\`

The wizard adds a libcluster topology if you have no discovery. With a platform (\`kubernetes\`, \`fly\` or \`hosts\`), it also creates the start script that names the node, and any manifests that you lack. It updates these until you edit them, and changes no others. **They have not been tried on a real platform**, only in network namespaces that imitate one.

| Platform | Usual names and discovery | For \`:ra\`, Khepri or Mnesia |
| --- | --- | --- |
| Kubernetes | Pod address, \`Kubernetes.DNS\` | A StatefulSet's pod names, \`Kubernetes.DNSSRV\` |
| Fly.io | Private IPv6 address, \`DNSPoll\` | \`ID.vm.APP.internal\`, listed in \`CLUSTER_NODES\` |
| Fixed hosts, Compose services | Host names, listed in \`CLUSTER_NODES\` | The same |
| Compose replicas, or not known | \`DNSPoll\` on the DNS name in \`CLUSTER_DNS\` | Your names, listed in \`CLUSTER_NODES\` |

Discovery by IP address, such as \`DNSPoll\` or a \`DNSCluster\` that a file turns on, rules out Raft and Mnesia. If your addresses and disks are stable, pass \`--set disks=true\`.

The start script holds only defaults, so staging can set its own \`RELEASE_NODE\` or DNS query. On Kubernetes, \`CLUSTER_SERVICE\` overrides the name of the headless Service.

A failed DNS lookup disconnects no node, and neither does removing a node from DNS: stop it instead. libcluster still logs \`disconnected from\`, so alert on \`:nodedown\`.

### Settings

Runtime settings go in the file that your release loads. All releases of an umbrella load the same one, so there they are guarded:

\`\`\`elixir
if Code.ensure_loaded?(Shop.Application) do
  # the settings that need RA_DATA_DIR, REDIS_URL or DATABASE_URL
end
\`\`\`

If you rename that module, change the line too. If you rename the release, generate the code again.

A migration with \`bin/shop eval\` needs none of a store's variables, and cannot use the store: its member stays off. A migration that you run with Mix needs them.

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

This probe holds a rollout until the restarted member has caught up, in all stores of the project. Without the two settings above it, no pod becomes ready after a full restart. Check the release's path in its command, and deploy it with an image that has this module. On other platforms, let your deploy wait for the function, but use it in no check that restarts a node.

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

\`\`\`console
$ netsplit decide --kind inventory --name Seats
…
Code: \`Shop.Seats\`. Netsplit’s CI fault-tests this on real nodes.
…
\`\`\`

- **Netsplit's CI** needs no packages from Hex. It compiles the recipes with the real \`:ra\` 2 and Khepri, and stubs for what it lacks. It sends SQL and Redis commands to real servers, through stand-ins for Ecto and Redix.
- **The library suite** is \`npm run test:hex\`. It runs recipes on the real libraries, including \`:ra\` 3, and on real PostgreSQL, Redis and etcd. To check its own tests, it removes lines that provide a guarantee, and expects a test to fail.
- **A drill** runs the code while real nodes are cut apart or stopped. A test without a drill may say nothing about a partition.
- **Untested** means that we did not have the service: DynamoDB, S3 or a current Kafka. The snippet says so too.

### Generated drill files

\`\`\`sh
mix deps.get
mix netsplit drill test/netsplit/inventory.drill.exs
\`\`\`

Most code that keeps state or roles in the cluster comes with a [drill file](lab/drill.md), which checks what the design promises. Code whose guarantee comes from a database has none. Drill \`:ra\`, Khepri and Mnesia with \`MIX_ENV\` set to \`dev\` or \`test\`, where the drill's nodes become the members.

### Test it on real nodes

After *Create the files*, this button runs the code's drill file like [the Testing view](editors.md#races-and-drills), which can take a few minutes. Run \`mix deps.get\` first. Click a drill's name for its timeline.

A drill with \`put\` and \`get\` also measures the reads and writes on each side of a partition. The wizard's picture then shows what was measured, beside the design's promise if they differ. The result stays until the next test or a reload of the window. Test again after you edit the code.
`;
}

function optionListItem(option: OptionId): readonly string[] {
  const names = Object.entries(recipes[option]).flatMap(([name, recipe]) => (typeof recipe === 'string' ? [] : name));
  return names.length > 0 ? [`- \`${option}\`: ${options[option].name}`] : [];
}
