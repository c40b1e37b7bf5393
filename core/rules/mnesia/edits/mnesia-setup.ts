/** Suggestions for the code that creates a schema and its tables. */

import { unfilteredNodeListBehind } from '../../../analysis/nodes/visible-nodes';
import { type MnesiaTable, optionOf } from '../../../analysis/stores/mnesia-tables';
import { definitionOf } from '../../../analysis/values/data-flow';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { statementConsistsOf, statementOf } from '../../../analysis/values/result-branches';
import { callsTo, type FileFacts, parentOf } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { type Attempt, noEdit } from '../../../lint/edits/attempt';
import { appendItem, replace } from '../../../lint/edits/basic';
import { codeOf, replaceCode, suggestFix, suggestTemplate } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { insertBefore } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import type { Range } from '../../../text/positions';

const threeReplicasCaveat = 'Give the table at least three replicas, or one failure stops all writes.';

/** Suggests `majority: true` for all the tables in one edit, because the rule reports only a project's first table. */
export function majoritySuggestions(file: FileFacts, project: ProjectFacts, tables: readonly MnesiaTable[]): Attempt {
  const edits = tables.flatMap((table) => {
    const [{ options }, off] = [table, optionOf(table, 'majority')];
    if (off) return replace(off.range, 'true');
    const entry =
      options?.kind === 'list' &&
      appendItem(file, options, options.items.at(-1)?.kind === 'tuple' ? '{:majority, true}' : 'majority: true');
    return entry || [];
  });
  // Tables may share a list of options.
  const majority = [...new Map(edits.map((edit) => [edit.range.start, edit])).values()];
  const visible = tables.flatMap(({ copies }) => copies).find(({ value }) => unfilteredNodeListBehind(file, value));
  if (visible) return noEdit('The replicas are the visible nodes, so a node that boots alone would be a majority.', visible.value);
  const pair = tables.find((table) => listedReplicasOf(file, table).length === 2);
  if (pair) return noEdit('This table has two replicas, so with a majority one failure would stop all writes.', pair.copies[0]);
  if (majority.length === 0) return [];
  const hasDirtyWrites = project.code.mayCall(':mnesia.dirty_write');
  const hasThreeReplicas = tables.every((table) => listedReplicasOf(file, table).length >= 3);
  const remaining = hasDirtyWrites
    ? 'Move the dirty writes into transactions: they skip the check.'
    : 'A table that exists already needs `:mnesia.change_table_majority/2`.';
  const caveat = hasThreeReplicas ? remaining : `${threeReplicasCaveat} ${remaining}`;
  return [{ title: 'Pass majority: true', caveat, class: hasThreeReplicas && !hasDirtyWrites ? 'fix' : 'template', edits: majority }];
}

const listedReplicasOf = (file: FileFacts, { copies }: MnesiaTable): readonly Expr[] =>
  copies.map(({ value }) => definitionOf(file, value)).flatMap((list) => (list.kind === 'list' ? list.items : []));

/** Suggests calling `change_table_majority` before the `add_table_copy/3` at `callee`, which takes no options itself. */
export function changeMajoritySuggestions(file: FileFacts, callee: Range): readonly Suggestion[] {
  const call = callsTo(file, [':mnesia.add_table_copy/3']).find((each) => each.callee.start === callee.start);
  const [table] = call?.args ?? [];
  // A non-constant name may refer to several tables, and not all of them may get a copy here.
  if (!call || !table || constantOf(file, table) === undefined) return [];
  const code = `:mnesia.change_table_majority(${codeOf(file, table.range)}, true)`;
  return suggestTemplate(
    {
      title: 'Require a majority for writes to the table',
      caveat: threeReplicasCaveat,
    },
    insertBefore(file, call, code),
  );
}

/**
 * Suggests stopping Mnesia while the schema is created. Moving the start call would not be enough: as a dependency, Mnesia starts before
 * the application.
 */
export function stopFirstSuggestions(file: FileFacts, start: Call, create: Call): Attempt {
  const [starting, creating] = [statementOf(file, start), statementOf(file, create)];
  if (!statementConsistsOf(creating, create))
    return noEdit('The edit stops Mnesia only around a `create_schema` that is a statement of its own.', creating);
  const block = parentOf(file, creating);
  const siblings = block?.kind === 'block' ? block.body : [creating];
  const isAdjacent = siblings[siblings.indexOf(creating) - 1] === starting && statementConsistsOf(starting, start);
  const stop = ':stopped = :mnesia.stop()';
  const restart = isAdjacent ? codeOf(file, starting.range) : ':ok = :mnesia.start()';
  const result = siblings.at(-1) === creating ? freshName(file, create, 'result') : undefined;
  const created = codeOf(file, creating.range);
  const lines = result ? [`${result} = ${created}`, restart, result] : [created, restart];
  const edits = isAdjacent
    ? [replace(starting.range, stop), replaceCode(file, creating.range, lines.join('\n'))]
    : [replaceCode(file, creating.range, [stop, ...lines].join('\n'))];
  return suggestFix('Stop Mnesia while the schema is created', ...edits);
}
