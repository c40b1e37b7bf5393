/** The manual's section on the code that `decide` generates. The wizard itself says how far each recipe was tested. */
import { recipes } from '../../design/code/recipes';
import { recipeCoverage, testedVersions } from '../../design/code/tested';
import type { OptionId } from '../../design/decide/ids';
import { options } from '../../design/decide/options/index';

export function recipesSection(): string {
  const items = (Object.keys(recipes) as OptionId[]).flatMap(optionListItem);
  const used = Object.entries(testedVersions).map(([name, version]) => `${name} ${version}`);
  return `## Generated code

\`netsplit decide --option ID\` has code for these options. Your use case and answers select the recipe.

${items.join('\n')}

### How the code was tested

Beside each recipe, the wizard says how it was tested, in these terms:

- **Netsplit's CI** has no packages from Hex. It compiles every recipe, against stubs where needed. It runs SQL and Redis commands on real servers,
  through stand-ins for Ecto and Redix.
- **Tested once with** a library means that the recipe's functions were called with the real library, outside CI. That is not repeated for each
  change, and a run on one node says nothing about a partition.
- **Tested once in a Phoenix app** adds that it was generated into a new application, which compiled without a warning, migrated, rolled back and
  passed \`mix test\`.

Versions outside CI: ${used.join(', ')}.

### Its drill files

Code that keeps state or roles in the cluster comes with a [drill file](drill.md) that checks what the option promises. Each has passed with the real
libraries; CI runs that of the \`:ra\` inventory. There is none where a transaction or another server alone gives the guarantee, where the code promises
nothing across nodes, or for discovery and Partisan, which a drill cannot test.

Drill the code for \`:ra\`, Khepri and Mnesia in \`dev\` or \`test\`, where it reads its members from \`NETSPLIT_NODES\`. In other environments, a node
boots only if \`RA_DATA_DIR\`, \`KHEPRI_DATA_DIR\` or \`MNESIA_DIR\` is an absolute path.
`;
}

function optionListItem(option: OptionId): readonly string[] {
  const names = Object.entries(recipes[option]).flatMap(([name, recipe]) => (typeof recipe === 'string' ? [] : name));
  const unstated = names.find((name) => recipeCoverage[option]?.[name] === undefined);
  if (unstated) throw new Error(`Say in design/code/tested.ts how far the recipe ${unstated} of ${option} was tested.`);
  return names.length > 0 ? [`- \`${option}\`: ${options[option].name}`] : [];
}
