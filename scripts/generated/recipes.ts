/** The manual's section on the code that `decide` generates. The wizard itself says how far each recipe was tested. */
import { recipes } from '../../design/code/recipes';
import type { OptionId } from '../../design/decide/ids';
import { options } from '../../design/decide/options/index';

export function recipesSection(): string {
  const items = (Object.keys(recipes) as OptionId[]).flatMap(optionListItem);
  return `## Generated code

\`netsplit decide --option ID\` has code for these options. Your use case and answers select the recipe.

${items.join('\n')}

### Deployment

For \`--kind cluster\`, and with code that needs distributed Erlang, the wizard writes discovery and \`rel/env.sh.eex\`. On
Kubernetes it adds a headless Service, and a workload if you have none. **No real platform was tried.** The library
suite boots releases of these files in network namespaces that imitate Kubernetes, Fly.io and fixed hosts.

The answer \`platform\` is \`kubernetes\`, \`fly\` or \`hosts\`, as in \`--set platform=fly\`. Without it, the wizard looks for a
workload, a \`fly.toml\`, or a Compose file that runs the release. It searches the project's root and folders such as
\`k8s\` and \`deploy\`.

| Platform | Node name and discovery | With \`:ra\`, Khepri or Mnesia |
| --- | --- | --- |
| Kubernetes | The pod's address, with \`Kubernetes.DNS\` | A StatefulSet with disks, and \`Kubernetes.DNSSRV\` |
| Fly.io | The private IPv6 address, with \`DNSPoll\` | \`ID.vm.APP.internal\`, listed in \`CLUSTER_NODES\`, and a volume |
| Fixed hosts | The host's name, listed in \`CLUSTER_NODES\` | The same, and a directory that you choose |
| Compose | The services' host names; \`DNSPoll\` for replicas of one service | A service and a volume for each member |
| Not known | The address, with \`DNSPoll\` on \`CLUSTER_DNS\` | \`Epmd\` with the members' names |

- If the platform is not known, there is no start script or manifest. Only \`--kind cluster\` then adds libcluster.
- Your start script, manifests and topology are never changed. The wizard shows the lines to add.
- A later run may update what the wizard wrote itself, until you edit it. So you can add Raft before or after discovery.
- \`DNSCluster\` stays, unless the code needs stable names. Then libcluster replaces it.
- Doctor cannot tell what is dialled while \`CLUSTER_NODES\` is set only outside your files.
- No cookie is written to a file. Set \`RELEASE_COOKIE\` from a secret.
- In development, \`CLUSTER_NODES\` lists the nodes for libcluster, and the members for Raft and Mnesia. A comment in
  \`config/runtime.exs\` has the commands for three nodes. A node without a name runs alone, and needs no epmd.

### How the code was tested

Beside each recipe, the wizard names the strongest test that runs it:

- **Netsplit's CI** runs on every change. Its only real libraries are \`:ra\` 2.17.2 and Khepri 0.17.5, on OTP 27. It compiles every recipe, against
  stubs where needed. It runs SQL and Redis commands on real servers, through stand-ins for Ecto and Redix.
- **The library suite** is \`npm run test:hex\`. It runs on current libraries, \`:ra\` 3 included, with real PostgreSQL, Redis and etcd. It also removes
  lines that provide a guarantee, and checks that a test then fails.
- **A drill** cuts or stops real nodes. A test without one may say nothing about a partition.

### Its drill files

Code that keeps state or roles in the cluster comes with a [drill file](drill.md) that checks what the option promises. The library suite runs
each of them. There is none where a transaction or another server alone gives the guarantee, where the code promises
nothing across nodes, or for discovery and Partisan, which a drill cannot test.

Drill the code for \`:ra\`, Khepri and Mnesia in \`dev\` or \`test\`, where it reads its members from \`NETSPLIT_NODES\`. In other environments, a node
boots only if \`RA_DATA_DIR\`, \`KHEPRI_DATA_DIR\` or \`MNESIA_DIR\` is an absolute path.

### Test it on real nodes

After you apply *Create the files*, the wizard offers *Test it on real nodes* for code that has a drill file. Run
\`mix deps.get\` first. The button runs the whole file, which takes a few minutes. It uses the Testing view's
confirmation and settings, so it needs a trusted workspace and cannot run in a browser.

The page lists each drill's result; click its name for the timeline. If a drill has \`put\` and \`get\`, the partition
picture shows what each side of the cut did:

- A cell that contradicts the design also shows what was stated. Current reads do not contradict "may be stale".
- A cell with too few calls says so, and is not compared.
- Without a measured cut, the picture keeps showing what the design states.

The result stays until the next test or a reload of the window. Test again after you edit the code.
`;
}

function optionListItem(option: OptionId): readonly string[] {
  const names = Object.entries(recipes[option]).flatMap(([name, recipe]) => (typeof recipe === 'string' ? [] : name));
  return names.length > 0 ? [`- \`${option}\`: ${options[option].name}`] : [];
}
