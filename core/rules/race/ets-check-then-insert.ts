import { mayBeCallback } from '../../analysis/processes/entry-points';
import { protectionOf } from '../../analysis/processes/mutual-exclusion';
import { isOwnKey } from '../../analysis/stores/lost-updates';
import { codeAround } from '../../analysis/summaries/project-code';
import { usesVariableBoundIn } from '../../analysis/values/bindings';
import { clockOf } from '../../analysis/values/known-functions';
import { callsTo, type FileFacts, textOf } from '../../elixir/facts';
import { descendants, type Expr, isAtom } from '../../elixir/ir';
import { wholeLines } from '../../lint/edits/lists';
import { replace } from '../../lint/fix';
import type { Fix, Rule } from '../../lint/rule';
import { contains, type TextEdit } from '../../text/positions';
import { type ConditionalInsert, conditionalInserts, harmOf } from './analysis/ets-conditional-inserts';
import { hasTableOption, isWritableByMany } from './analysis/stores';
import { unlessOneWriter } from './analysis/writers';
import { firstInsertSuggestions } from './edits/ets';

const harms = {
  'started twice': 'both start the same work',
  'counts lost': 'one resets the other’s count',
  'counter replaced': 'one replaces the other’s counter',
  'two winners': 'both are told they were first',
} as const;

export default {
  id: 'ets-check-then-insert',
  summary: 'An ETS key is checked and then inserted in two separate steps.',
  category: 'consistency',
  severity: 'info',
  fixable: 'safe',
  hasSuggestions: true,
  triggers: { calls: [':ets.insert/2'] },

  *check(file, { project }) {
    for (const found of conditionalInserts(file)) {
      const { asked, insert, table, key } = found;
      const harm = harmOf(file, found);
      if (
        !harm ||
        mayBeCallback(file, insert) ||
        // A counter of `:atomics` is there for many processes.
        !(harm === 'counter replaced' || (isWritableByMany(file, table) ?? makesPublicTables(file))) ||
        isOwnKey(file, key) ||
        protectionOf(file, insert)
      )
        continue;
      const fix = insertFirst(file, found);
      yield {
        range: insert.range,
        message: `Check-then-insert race: two processes can both find the key missing, and ${harms[harm]}. Use \`:ets.insert_new/2\`${harm === 'counts lost' ? ' or `:ets.update_counter/4`' : ' and check its result'}.`,
        related: [{ message: 'The key is checked here.', range: asked.range }],
        ...(fix ? { fix } : { suggestions: () => firstInsertSuggestions(codeAround(file, project), file, found) }),
        ...unlessOneWriter(file, insert, project),
      };
    }
  },
} satisfies Rule;

/** Every table that the file makes is public. */
function makesPublicTables(file: FileFacts): boolean {
  const created = callsTo(file, [':ets.new/2']);
  return created.length > 0 && created.every((call) => hasTableOption(file, call, 'public'));
}

/** The insert takes the place of the question, where it is the first thing that its branch does. */
function insertFirst(file: FileFacts, { asked, insert, branch }: ConditionalInsert): Fix | undefined {
  const [table, row] = insert.args;
  const { absent } = branch;
  if (!table || !row || absent.kind !== 'block' || absent.body[0] !== insert || absent.body.length < 2 || asked.piped || insert.piped)
    return undefined;
  const line = wholeLines(file.text, insert.range);
  if (!line || !isPlain(row) || !isPlain(table) || usesVariableBoundIn(file, row, branch.at.range)) return undefined;
  const insertNew = `:ets.insert_new(${textOf(file, table.range)}, ${textOf(file, row.range)})`;
  const question =
    branch.kind === 'if'
      ? ifQuestion(file, branch.at, absent, insertNew, replace(line, ''))
      : caseQuestion(branch.clauses, asked, insertNew, replace(line, ''));
  return question && { title: 'Check and insert atomically with `:ets.insert_new/2`', edits: question };
}

/** Whether it does no harm to make the value also when the row is there. */
function isPlain(value: Expr): boolean {
  return [...descendants(value)].every(
    (e) => e.kind !== 'call' || clockOf(e) !== undefined || (e.module === 'Kernel' && e.name === 'self'),
  );
}

/** The branch for the absent row runs when the row was inserted, and comes first. */
function ifQuestion(
  file: FileFacts,
  at: Extract<Expr, { kind: 'if' }>,
  absent: Extract<Expr, { kind: 'block' }>,
  insertNew: string,
  withoutInsert: TextEdit,
): readonly TextEdit[] | undefined {
  const question = replace({ start: at.range.start, end: at.condition.range.end }, `if ${insertNew}`);
  // Of `unless` the branches are swapped.
  const first = at.unless ? at.alternative : at.consequent;
  if (first === absent) return [question, withoutInsert];
  const rest = absent.body[1];
  if (!first || !rest || file.comments.some(({ range }) => contains(at.range, range))) return undefined;
  const restText = textOf(file, { start: rest.range.start, end: absent.range.end });
  return [question, replace(first.range, restText), replace(absent.range, textOf(file, first.range))];
}

/** `true` for the absent row, `false` for the other; only where there are just these two clauses. */
function caseQuestion(
  clauses: Extract<ConditionalInsert['branch'], { kind: 'case' }>['clauses'],
  asked: Expr,
  insertNew: string,
  withoutInsert: TextEdit,
): readonly TextEdit[] | undefined {
  const [first, second, ...more] = clauses;
  const [a, b] = [first?.patterns[0], second?.patterns[0]];
  if (!a || !b || more.length > 0 || a.kind !== 'atom' || b.kind !== 'atom' || first?.guard || second?.guard) return undefined;
  const turned = (pattern: Expr): TextEdit => replace(pattern.range, isAtom(pattern, 'false') ? 'true' : 'false');
  return [replace(asked.range, insertNew), turned(a), turned(b), withoutInsert];
}
