import { lookUp } from '../../analysis/values/evaluation/value';
import { lifeline } from '../../libraries/oban';
import type { Rule } from '../../lint/rule';
import { entriesAround, productionSettingsOf } from '../../project/config';
import type { ProjectFacts } from '../../project/project';
import type { Place } from '../../text/positions';
import { obanOptionsIn, optionsOfPlugin, periodInMilliseconds, workersIn } from './analysis/oban';
import { laterRescueSuggestions } from './edits/oban';

const hour = 3_600_000;

export default {
  id: 'oban-rescues-running-job',
  summary: 'Oban’s Lifeline can rescue a job that is still running, so it runs twice.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit adds `rescue_after` only to options that are written out as a keyword list.',
  triggers: { words: ['Lifeline', 'lifeline'] },

  *check(file, { project }) {
    if (!project) return;
    for (const oban of obanOptionsIn(file)) {
      const options = optionsOfPlugin(oban, lifeline);
      const given = lookUp(options, 'rescue_after');
      const rescued = given ? periodInMilliseconds(given) : hour;
      const [slowest, ...others] = rescued === undefined ? [] : workersSlowerThan(project, rescued);
      if (!options || !slowest || rescued === undefined) continue;
      if (isSetElsewhere(project, { path: file.path, range: (given ?? options).expr.range })) continue;
      yield {
        range: (given ?? options).expr.range,
        message: `Job can run twice: Lifeline restarts it after ${formatDuration(rescued)}, but \`${slowest.name}\` may run for ${formatDuration(slowest.milliseconds)}. Raise \`rescue_after\`.`,
        related: [slowest, ...others].map(({ path, range }) => ({ message: 'The worker’s timeout.', path, range })),
        suggestions: () => laterRescueSuggestions(file, options.expr, given?.expr, slowest.milliseconds),
      };
    }
  },
} satisfies Rule;

/** Whether other configuration replaces the value at this place, or merges a `rescue_after` into these options. */
function isSetElsewhere({ config }: ProjectFacts, place: Place): boolean {
  const [written, production] = [entriesAround(config, place), productionSettingsOf(config)];
  const own = written.find((entry) => production.includes(entry));
  if (!own) return written.length > 0;
  return production.some(({ app, keys }) => app === own.app && keys.join() === [...own.keys, 'rescue_after'].join());
}

/** Returns the retryable workers whose timeout exceeds `limit` (in ms), the slowest first. */
function workersSlowerThan({ code }: ProjectFacts, limit: number) {
  return code
    .gather(['Oban', 'def timeout'], workersIn)
    .flatMap(({ name, timeout, hasOneAttempt }) => (timeout && timeout.milliseconds > limit && !hasOneAttempt ? { name, ...timeout } : []))
    .sort((a, b) => b.milliseconds - a.milliseconds);
}

function formatDuration(milliseconds: number): string {
  const minutes = milliseconds / 60_000;
  if (minutes < 1) return `${Math.round(milliseconds / 100) / 10} s`;
  return minutes < 120 ? `${Math.round(minutes)} min` : `${Math.round(minutes / 6) / 10} h`;
}
