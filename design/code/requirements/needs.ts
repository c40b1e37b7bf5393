/** Collects what a design's code expects of the deployment, and attaches the results to the code. */
import type { ReleaseSetup } from '../../../core/libraries/release-setup';
import type { OptionId } from '../../decide/ids';
import type { Answers } from '../../decide/questions';
import { diskVariablesIn, nodesOn, productionCodeOf } from '../deployment/existing';
import type { Plan } from '../deployment/plan';
import { requiredCountIn } from '../deployment/topology';
import { namesOf } from '../names';
import type { Recipe } from '../recipe';
import type { GeneratedCode, ProjectFacts } from '../types';
import { requirementsByOption } from './designs';
import { judged } from './judge';
import type { DeploymentNeeds } from './types';

/** `plan` is undefined if the project's cluster stays as it is. */
export function needsOf(
  option: OptionId,
  recipe: Recipe,
  plan: Plan | undefined,
  project: ProjectFacts,
  { platform = project.deployment?.platform }: Answers,
  { configuration }: Pick<GeneratedCode, 'configuration'>,
): Omit<DeploymentNeeds, 'deploymentSteps'> {
  const { app, module } = namesOf(project);
  const [node] = nodesOn(platform, project);
  const { basename = node?.discovery[0]?.basename ?? node?.name?.basename ?? app, members = 0, listed } = plan?.cluster ?? {};
  const settings = [productionCodeOf(project), ...configuration.map(({ text }) => text)].join('\n');
  const own = diskVariablesIn(recipe.pieces.map(([, template]) => template).join('\n'));
  // The project may have its own setting for the directory, which the wizard keeps.
  const disks = own.filter((disk) => diskVariablesIn(settings).includes(disk));
  const { root = '', unusedPaths = [] } = project.deployment ?? {};
  const requiresList = requiredCountIn(settings) > 0;
  return {
    ids: requirementsByOption[option] ?? [],
    app,
    module,
    root,
    platform,
    basename,
    members,
    listed,
    requiresList,
    unusedPaths,
    disks,
  };
}

/** `setup` is doctor's reading of the project with this code in it. */
export function withRequirements(code: GeneratedCode, setup: ReleaseSetup | undefined): GeneratedCode {
  return code.needs ? { ...code, requirements: judged(code.needs, setup) } : code;
}
