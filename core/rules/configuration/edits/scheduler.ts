/** The suggestion that runs a Quantum scheduler on one node. */

import { descendants, keywordValue } from '../../../elixir/ir';
import { randomStrategy } from '../../../libraries/quantum';
import { insertAt, replace } from '../../../lint/edits/basic';
import { addDependency, addSettingAfter, editIn, removeItem, suggestionOf } from '../../../lint/edits/lists';
import type { SuggestedEdit, Suggestion } from '../../../lint/rule';
import { isInProduction } from '../../../project/environment';
import type { ProjectFacts } from '../../../project/project';
import { isOnOneNode } from '../../../project/single';
import type { Place } from '../../../text/positions';
import { strategyOf } from '../analysis/quantum';

const local = 'Quantum.RunStrategy.Local';

/** `ignored` is a `global: true`, which goes in the same edit. */
export function onOneNode(project: ProjectFacts, scheduler: string, ownPath: string, ignored?: Place): readonly Suggestion[] {
  const children = project.children.get(scheduler) ?? [];
  const unwrapped = children.filter((child) => !isOnOneNode(project, child));
  const removal = ignored && editIn(project, ignored.path, (text) => removeItem(text, ignored.range));
  if (children.length > 0 && unwrapped.length === 0) return suggestionOf('Remove the global option', [removal], ownPath);
  // On the other nodes there would be no scheduler to call.
  const isCalled = ['add_job', 'delete_job', 'run_job', 'find_job', 'jobs', 'activate_job', 'deactivate_job'].some((name) =>
    project.code.mayCall(`${scheduler}.${name}`),
  );
  if (unwrapped.length === 0 || isCalled) return [];
  const isMissing = !project.dependencies.has('highlander');
  const edits = [
    ...unwrapped.flatMap(({ path, range }) => [
      { path, ...insertAt(range.start, '{Highlander, ') },
      { path, ...insertAt(range.end, '}') },
    ]),
    ...runLocally(project, scheduler, ignored, removal),
    ...(isMissing ? [addDependency(project, '{:highlander, "~> 0.2"}', 'quantum')] : []),
  ];
  return suggestionOf(
    { title: 'Run the scheduler on one node with Highlander', caveat: isMissing ? 'Run `mix deps.get`.' : undefined },
    edits,
    ownPath,
  );
}

/** By default Quantum sends a job to a random node, which has no scheduler to run it any more. */
function runLocally(
  project: ProjectFacts,
  scheduler: string,
  ignored: Place | undefined,
  removal: SuggestedEdit | undefined,
): readonly (SuggestedEdit | undefined)[] {
  const settings = project.config.filter((entry) => entry.keys.length === 2 && entry.keys[0] === scheduler && isInProduction(entry));
  const defaults = settings.filter(({ keys }) => keys[1] === 'run_strategy');
  const jobs = settings.filter(({ keys }) => keys[1] === 'jobs');
  const strategies = [
    ...defaults,
    ...jobs.flatMap(({ path, value }) =>
      [...descendants(value)].flatMap((job) => keywordValue(job, 'run_strategy') ?? []).map((own) => ({ path, value: own })),
    ),
  ];
  // A job with another strategy is meant to run on each node, or on particular ones.
  const edits = strategies.map(({ path, value }) =>
    strategyOf(value) === randomStrategy ? { path, ...replace(value.range, local) } : undefined,
  );
  if (defaults.length > 0) return ignored ? [...edits, removal] : edits;
  if (ignored) return [...edits, { path: ignored.path, ...replace(ignored.range, `run_strategy: ${local}`) }];
  return [...edits, jobs[0] && addSettingAfter(project, jobs[0], `run_strategy: ${local}`)];
}
