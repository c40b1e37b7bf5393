import type { FileFacts } from '../../elixir/facts';
import { keywordPair } from '../../elixir/ir';
import { compareVersions } from '../../libraries/versions';
import { suggestFix } from '../../lint/edits/code';
import { removeItem } from '../../lint/edits/lists';
import type { Finding, Rule } from '../../lint/rule';
import { startConditionOf } from '../../project/child-conditions';
import { configIn } from '../../project/config';
import { type ChildPlace, type ProjectFacts, versionOf } from '../../project/project';
import { isInSingletonWrapper } from '../../project/single';
import { findSingletonJob, schedulersOf } from './analysis/quantum';

export default {
  id: 'scheduler-runs-on-every-node',
  summary: 'A Quantum scheduler runs on every node, so each job runs once per node.',
  category: 'consistency',
  designKind: 'job',
  severity: 'info',
  hasSuggestions: true,
  whyNoEdit: 'The cure is a matter of design: you must choose how one node gets the scheduler, and which jobs are meant for each node.',
  triggers: { words: ['global', 'Supervisor', 'Application'], when: (_, { dependencies }) => dependencies.has('quantum') },

  *check(file, { project }) {
    const schedulers = project && schedulersOf(project);
    if (!schedulers || schedulers.size === 0 || compareVersions(versionOf(project, 'quantum') ?? '0', '3') < 0) return;
    yield* checkIgnoredGlobalOption(file, project, schedulers);
    if (!project.hasSigns) return;
    for (const scheduler of schedulers) {
      const places = (project.children.get(scheduler) ?? []).filter(
        (place) => place.path === file.path && !isSingletonOrConditional(project, place),
      );
      const job = places.length > 0 ? findSingletonJob(project, scheduler) : undefined;
      if (job) for (const { range } of places) yield { range, message: duplicateJobsMessage, related: [job] };
    }
  },
} satisfies Rule;

const duplicateJobsMessage =
  'Duplicate scheduled jobs: every node starts this Quantum scheduler, so each job runs once per node. Run it under `Highlander`, or use Oban’s cron.';

/** Whether something makes the scheduler run on one node, or decides whether it runs at all. */
const isSingletonOrConditional = (project: ProjectFacts, place: ChildPlace): boolean =>
  isInSingletonWrapper(project, place) || startConditionOf(project, place) !== undefined;

/** Reports the `global` option in a scheduler's config or in its `use` line. */
function* checkIgnoredGlobalOption(file: FileFacts, project: ProjectFacts, schedulers: ReadonlySet<string>): Iterable<Finding> {
  const configured = configIn(file).flatMap(({ keys, range }) =>
    keys.length === 2 && keys[1] === 'global' ? { name: keys[0] ?? '', range } : [],
  );
  const declared = file.modules.flatMap(({ name, uses }) =>
    uses.flatMap(({ options }) => keywordPair(options, 'global') ?? []).map(({ range }) => ({ name, range })),
  );
  for (const { name, range } of [...configured, ...declared].filter(({ name }) => schedulers.has(name)))
    yield alreadyRunsOnOneNode(project, name)
      ? { range, message: needlessOptionMessage, suggestions: () => suggestFix('Remove the global option', removeItem(file.text, range)) }
      : { range, message: ignoredOptionMessage, severity: 'error' };
}

const ignoredOptionMessage =
  'Quantum ignores `global` since version 3.0, so every node runs every job. Remove the option, and start the scheduler on one node, for example with `Highlander`.';
const needlessOptionMessage =
  'Quantum ignores `global` since version 3.0. This scheduler already runs as a singleton, so remove the option.';

/** Whether the scheduler already runs on one node, so that removing the option is enough. */
function alreadyRunsOnOneNode(project: ProjectFacts, scheduler: string): boolean {
  const children = project.children.get(scheduler) ?? [];
  return children.length > 0 && children.every((child) => isInSingletonWrapper(project, child));
}
