import { mayBeCallback } from '../../analysis/processes/entry-points';
import { ownProcessGuardOf, rankRaceFinding } from '../../analysis/ranking';
import { codeAround } from '../../analysis/summaries/project-code';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { noEdit } from '../../lint/edits/attempt';
import { makesLineTooLong } from '../../lint/edits/basic';
import { suggestFix } from '../../lint/edits/code';
import { wholeLines } from '../../lint/edits/lists';
import type { Fix, Rule } from '../../lint/rule';
import { etsRowClaimsIn } from './analysis/ets-claims';
import { conditionalInserts, harmOf } from './analysis/ets-conditional-inserts';
import { hasTableOption, isWritableByMany } from './analysis/stores';
import { insertNewFix, insertNewSuggestions } from './edits/insert-new';

const harmDescriptions = {
  'started twice': 'both start the same work',
  'counts lost': 'one resets the other’s count',
  'counter replaced': 'one replaces the other’s counter',
  'two winners': 'both are told they were first',
} as const;

export default {
  id: 'ets-check-then-insert',
  summary: 'An ETS row is checked and then written in two separate steps.',
  category: 'consistency',
  severity: 'info',
  fixable: 'unsafe',
  hasSuggestions: true,
  whyNoEdit: 'Neither a retry with `:ets.insert_new` nor a lock is known to be safe with the work and the other writers of this row.',
  triggers: { calls: [':ets.insert/2', ':ets.update_element/3'] },

  *check(file, { project }) {
    for (const found of conditionalInserts(file)) {
      const { asked, insert, table, key } = found;
      const harm = harmOf(file, found);
      if (
        !harm ||
        mayBeCallback(file, insert) ||
        // An `:atomics` or `:counters` counter implies that several processes are involved.
        !(harm === 'counter replaced' || (isWritableByMany(file, table) ?? makesPublicTables(file)))
      )
        continue;
      const fix = insertNewFix(file, found);
      const race = { write: insert, key, checked: [asked] };
      yield rankRaceFinding(file, project, race, {
        range: insert.range,
        silencedBy: ownProcessGuardOf(file, insert),
        message: `Check-then-insert race: two processes can both find the key missing, and ${harmDescriptions[harm]}. Use \`:ets.insert_new/2\`${harm === 'counts lost' ? ' or `:ets.update_counter/4`' : harm === 'two winners' ? ' and check its result' : ', or a lock'}.`,
        related: [{ message: 'The key is checked here.', range: asked.range }],
        ...(fix && needsNoReformatting(file, fix)
          ? { fix }
          : { suggestions: () => (fix ? suggestFix(fix, ...fix.edits) : insertNewSuggestions(codeAround(file, project), file, found)) }),
      });
    }
    for (const { asked, write, table } of etsRowClaimsIn(codeAround(file, project), file)) {
      if (mayBeCallback(file, write) || !isWritableByMany(file, table)) continue;
      const race = { write, checked: [asked], stake: asked.name === 'lookup' ? undefined : ({ kind: 'ownership' } as const) };
      yield rankRaceFinding(file, project, race, {
        range: write.range,
        silencedBy: ownProcessGuardOf(file, write),
        about: `claim ${asked.id}`,
        message:
          'Check-then-act race: two processes can both read the old state of this row, and both claim it. Use `:ets.select_replace/2` and check that it returns 1.',
        related: [{ message: 'The old state is read here.', range: asked.range }],
        whyNoEdit: () => noEdit('The claim needs a match specification for the old state, and a branch for the process that loses.'),
      });
    }
  },
} satisfies Rule;

/** Whether the file creates tables, and all of them are public. */
function makesPublicTables(file: FileFacts): boolean {
  const created = callsTo(file, [':ets.new/2']);
  return created.length > 0 && created.every((call) => hasTableOption(file, call, 'public'));
}

/** Whether the edits need no reformatting. Unlike suggestions, fixes only get their long lines wrapped. */
const needsNoReformatting = ({ text }: FileFacts, { edits }: Fix): boolean =>
  edits.every(({ range }) => wholeLines(text, range) && text.endsWith('end', range.end)) && !makesLineTooLong(text, edits);
