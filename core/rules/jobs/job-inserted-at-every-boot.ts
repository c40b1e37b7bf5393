import type { Summary } from '../../analysis/summaries/summary';
import { definitionOf } from '../../analysis/values/data-flow';
import { callsTo } from '../../elixir/facts';
import { type Expr, isAtom, keywordValue } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { startConditionOf } from '../../project/child-conditions';
import type { ProjectFacts } from '../../project/project';
import { isInSingletonWrapper } from '../../project/single';
import { startCallbackOf } from '../../project/usage/startup';
import { workersIn } from './analysis/oban';

export default {
  id: 'job-inserted-at-every-boot',
  summary: 'Every node inserts the same Oban job at startup.',
  category: 'consistency',
  severity: 'info',
  onlyInCluster: true,
  triggers: { calls: ['Oban.insert', 'Oban.insert!'] },

  *check(file, context) {
    const { project } = context;
    if (!project) return;
    for (const insert of callsTo(file, ['Oban.insert', 'Oban.insert!'])) {
      const job = insert.args.map((arg) => definitionOf(file, arg, 2)).find((arg) => isNonUniqueJob(arg, project));
      const callback = job && startCallbackOf(file, insert, context);
      if (!callback || !runsOnEachNode(callback, project)) continue;
      yield {
        range: insert.callee,
        message:
          'Duplicate Oban job: every node inserts it at startup, so it runs once per node. Add `unique:`, or use `"@reboot"` in the crontab.',
      };
    }
  },
} satisfies Rule;

/** Whether `job` is a `new` call on one of the project's workers, with no `unique:` option in effect. */
function isNonUniqueJob(job: Expr, { code }: ProjectFacts): boolean {
  if (job.kind !== 'call' || job.name !== 'new' || job.module === undefined) return false;
  const [, options] = job.args;
  const unique = keywordValue(options, 'unique');
  // The option of the job overrides that of the worker.
  const isDisabled = isAtom(unique, 'false') || isAtom(unique, 'nil');
  if (options && (options.kind !== 'list' || (unique && !isDisabled))) return false;
  return code.gatherAt(job.module, workersIn).some(({ name, isUnique }) => name === job.module && (isDisabled || !isUnique));
}

/**
 * Whether the module starts on every node: it is an application, a supervisor, or a child that is neither a singleton nor started under a
 * runtime condition.
 */
function runsOnEachNode({ module, behaviour }: Summary, project: ProjectFacts): boolean {
  if (behaviour === 'Application' || behaviour === 'Supervisor') return true;
  const places = project.children.get(module) ?? [];
  return (
    places.length > 0 &&
    places.every((place) => !isInSingletonWrapper(project, place) && (startConditionOf(project, place) ?? 'build') === 'build')
  );
}
