/** The manual's section on the code that `decide` generates. The wizard itself says how far each recipe was tested. */
import { recipes } from '../../design/code/recipes';
import type { OptionId } from '../../design/decide/ids';
import { options } from '../../design/decide/options/index';

export function recipesSection(): string {
  const items = (Object.keys(recipes) as OptionId[]).flatMap(optionListItem);
  return `## Generated code

\`netsplit decide --option ID\` has code for these options. Your use case and answers select the recipe.

${items.join('\n')}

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
`;
}

function optionListItem(option: OptionId): readonly string[] {
  const names = Object.entries(recipes[option]).flatMap(([name, recipe]) => (typeof recipe === 'string' ? [] : name));
  return names.length > 0 ? [`- \`${option}\`: ${options[option].name}`] : [];
}
