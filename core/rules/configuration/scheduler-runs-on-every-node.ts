import type { FileFacts } from '../../elixir/facts';
import { keywordPair } from '../../elixir/ir';
import { suggestFix } from '../../lint/edits/code';
import { removeItem } from '../../lint/edits/lists';
import type { Finding, Rule } from '../../lint/rule';
import { configIn } from '../../project/config';
import type { ProjectFacts } from '../../project/project';
import { repeatedSchedulersOf, schedulersOf } from '../../project/schedulers';
import { isInSingletonWrapper } from '../../project/single';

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
    if (!schedulers || schedulers.size === 0) return;
    yield* checkIgnoredGlobalOption(file, project, schedulers);
    if (!project.hasSigns) return;
    for (const { start, job } of repeatedSchedulersOf(project, file.path))
      yield { range: start.range, message: duplicateJobsMessage, related: [job] };
  },
} satisfies Rule;

const duplicateJobsMessage =
  'Duplicate scheduled jobs: every node starts this Quantum scheduler, so each job runs once per node. Run it under `Highlander`, or use Oban’s cron.';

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
      ? { range, message: needlessOptionMessage, suggestions: () => suggestFix('Remove the global option', removeItem(file, range)) }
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
