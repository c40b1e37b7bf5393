import { type CallSite, callSiteOf, stepAt } from '../../analysis/calls/call-graph';
import { entryPointsOf, lifetimeOf, type ProcessEntryPoint } from '../../analysis/processes/entry-points';
import { lastPart } from '../../analysis/sources/project-sources';
import { lostUpdates } from '../../analysis/stores/lost-updates';
import type { Code } from '../../analysis/summaries/project-code';
import { callsTo, type FileFacts, onceFor } from '../../elixir/facts';
import { offering } from '../../lint/edits/attempt';
import type { Rule } from '../../lint/rule';
import { etsAccessesIn, hasTableOption } from './analysis/stores';
import { tableOwnerSuggestions } from './edits/table-owner';

export default {
  id: 'ets-table-ends-with-request',
  summary: 'A shared ETS table is created by the first request that needs it, and is deleted when that process exits.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'The edit needs exactly one `Application.start/2`, and a creation that it can repeat there with the same options and rows.',
  triggers: { words: ['named_table'] },

  *check(file, { project }) {
    if (!project || file.calls.has(':ets.give_away') || callsTo(file, [':ets.delete/1']).length > 0) return;
    for (const call of callsTo(file, [':ets.new/2'])) {
      const site = hasTableOption(file, call, 'named_table') && !hasTableOption(file, call, 'heir') ? callSiteOf(file, call) : undefined;
      const name = site && stepAt(site).args[0]?.constant;
      if (!site || name === undefined) continue;
      const entries = entryPointsOf(project.code, site);
      const first = entries.find(lifetimeOf);
      if (!first || entries.some(mayBeLongLived) || isCreatedElsewhere(project.code, name, site)) continue;
      yield {
        range: call.callee,
        about: name,
        ...(!accumulatesData(file) && { severity: 'info' as const }),
        message: `ETS table owned by a short-lived process: it is deleted when the ${lifetimeOf(first)} process that created it exits. Create it in \`Application.start/2\`.`,
        ...offering(() => tableOwnerSuggestions(project.code, file, call, name)),
        related: [{ message: 'The call comes from here.', path: first.function.path, range: first.function.places.name }],
      };
    }
  },
} satisfies Rule;

/** Whether the file accumulates data in ETS, such as counters. Unlike cache entries, such rows cannot be recomputed. */
const accumulatesData = onceFor(
  (file: FileFacts) =>
    callsTo(file, [':ets.update_counter', ':ets.select_count']).length > 0 || lostUpdates(file, etsAccessesIn(file)).length > 0,
);

/** Whether the entry point may run in a long-lived process. An uncalled `start_link` counts, since supervisors call it implicitly. */
function mayBeLongLived(entry: ProcessEntryPoint): boolean {
  if (entry.kind === 'uncalled') return /^(?:start|start_link|child_spec)$/.test(entry.function.name);
  return entry.kind !== 'task' && lifetimeOf(entry) === undefined;
}

/** Whether a file that mentions the table or its module may create the table in a long-lived process. */
function isCreatedElsewhere(code: Code, name: string, own: CallSite): boolean {
  const files = [name.replace(/^:/, ''), own.function.module].flatMap((word) => code.filesWith([lastPart(word), ':ets.new']));
  return files
    .flatMap(({ functions }) => functions)
    .some((fn) =>
      fn.steps.some(
        ({ calls, args }, at) =>
          calls === ':ets.new' && (args[0]?.constant ?? name) === name && entryPointsOf(code, { function: fn, at }).some(mayBeLongLived),
      ),
    );
}
