/** Collects what a design's code expects of the deployment, and attaches the results to the code. */
import type { ReleaseSetup } from '../../../core/libraries/release-setup';
import type { OptionId } from '../../decide/ids';
import type { Answers } from '../../decide/questions';
import { disksOf, nodesOn, productionCodeOf, variablesInTemplate, variablesOf } from '../deployment/existing';
import type { Plan } from '../deployment/plan';
import { isUnedited } from '../deployment/stamp';
import { requiredCountIn } from '../deployment/topology';
import { namesOf } from '../names';
import type { Recipe } from '../recipe';
import { probeCallOf, probePathOf } from '../startup-probe/probe';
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
  { configuration, files, manual }: Pick<GeneratedCode, 'configuration' | 'files' | 'manual'>,
): DeploymentNeeds {
  const { app, module } = namesOf(project);
  const [node] = nodesOn(platform, project);
  const { basename = node?.discovery[0]?.basename ?? node?.name?.basename ?? app, members = 0, listed } = plan?.cluster ?? {};
  const settings = configuration.map(({ text }) => text).join('\n');
  const before = variablesOf(project);
  // The project may have its own setting for the directory, which the wizard keeps.
  const disks = disksOf(recipe).filter((disk) => [...before, ...variablesInTemplate(settings)].includes(disk));
  const ids = requirementsByOption[option] ?? [];
  const after = new Map([...project.files, ...files.map(({ path, text }) => [path, text] as const)]);
  // Without a project there is no parser, and all settings are generated ones.
  const production =
    project.files.size > 0
      ? variablesOf({ ...project, files: after })
      : variablesInTemplate(
          settings.replace(/^ *#.*|^if config_env\(\) (?:== :dev|== :test|in \[:dev, :test\])[\s\S]*?^(?:else|end)$/gm, ''),
        );
  const wasRequired = requiredCountIn(productionCodeOf(project)) > 0;
  const requiresList = wasRequired || requiredCountIn(settings) > 0;
  // A list that was optional so far may not be set.
  const known = before.filter((name) => name !== 'CLUSTER_NODES' || !requiresList || wasRequired);
  const [, ready] = /^defmodule ([\w.]+) do\n[\s\S]*^ {2}def ready\?/m.exec(files[0]?.text ?? '') ?? [];
  const [path = '', call] = ids.includes('rollout-waits')
    ? [probePathOf(app), probeCallOf(module)]
    : [ready && files[0]?.path, `${ready}.ready?()`];
  return {
    ids,
    app,
    module,
    root: project.deployment?.root ?? '',
    platform,
    basename,
    members,
    listed,
    requiresList,
    usesSqlite: project.database === 'SQLite',
    disks,
    newVariables: production.filter((name) => !known.includes(name)),
    health: after.has(path)
      ? { call, isNew: !(project.defined?.modules[call.replace(/\.[^.]+$/, '')] ?? project.files.has(path)) }
      : undefined,
    ownPaths: [...after].flatMap(([one, text]) => (isUnedited(text) ? one : [])),
    ownsDiscovery: plan ? !plan.cluster.kept && !plan.unsuitable : false,
    writesDiscovery: plan !== undefined && !plan.cluster.kept && !manual,
    hasSeveralNodes: (project.deployment?.nodeCount?.count ?? 0) > 1,
  };
}

/** `setup` is doctor's reading of the project with this code in it. */
export function withRequirements(code: GeneratedCode, setup: ReleaseSetup | undefined): GeneratedCode {
  return code.needs ? { ...code, ...judged(code.needs, setup) } : code;
}
