import { defineFlow } from '../../analysis/solver/flow';
import { roleOf } from '../../analysis/sources/file-role';
import { type MnesiaTable, tablesIn } from '../../analysis/stores/mnesia-tables';
import { definitionOf } from '../../analysis/values/data-flow';
import { constantOf } from '../../analysis/values/evaluation/evaluate';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { isAtom } from '../../elixir/ir';
import { noEdit, offering } from '../../lint/edits/attempt';
import type { Finding, Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { areSeveralNodes } from '../../project/sites';
import { contains, type Range } from '../../text/positions';
import { healsPartitions, isOptionEnabled, keepsDeadCopies } from './analysis/mnesia';
import { changeMajoritySuggestions, majoritySuggestions } from './edits/mnesia-setup';

export default {
  id: 'mnesia-no-partition-strategy',
  summary: 'A Mnesia table is replicated to several nodes without a strategy for partitions.',
  category: 'partition-tolerance',
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,
  whyNoEdit: 'The edit needs a table with a constant name, whose options are written out as a list.',
  triggers: { calls: [':mnesia.create_table', ':mnesia.add_table_copy', 'Memento.Table.create', 'Memento.Table.create!'] },

  *check(file, context) {
    const { project } = context;
    const first = project && firstUnprotectedTableInProject(file, project);
    if (!first) return;
    const nodeListsOf = ({ copies }: MnesiaTable) =>
      copies.flatMap(({ value }) => severalNodesFlow.into(file, value, project.code).sources);
    const tables = tablesWithoutMajority(file).filter((table) => nodeListsOf(table).length > 0);
    const isGrowing = keepsDeadCopies(project.code);
    yield {
      range: first.range,
      silencedBy: protectionOf(file, first.range, project),
      ...(!first.kept && { severity: 'info' as const }),
      // An explicit list of replica nodes is evidence enough of a cluster.
      ...(tables.flatMap(nodeListsOf).some(({ found }) => found.isWrittenOut) && { onlyInCluster: false }),
      message: isGrowing
        ? 'Mnesia split-brain: both sides of a partition can write, with no automatic merge. Subscribe to system events, and handle `:inconsistent_database`.'
        : tables.length > 0
          ? 'Mnesia split-brain: both sides of a partition can write to this table, with no automatic merge. Pass `majority: true`, and write in transactions.'
          : 'Mnesia split-brain: both sides of a partition can write, with no automatic merge. Call `:mnesia.change_table_majority(table, true)` and write in transactions.',
      ...offering(() =>
        isGrowing
          ? noEdit('Nodes add their copies and none is removed, so the copies of dead nodes would soon prevent a majority.')
          : tables.length > 0
            ? majoritySuggestions(file, project, tables)
            : changeMajoritySuggestions(file, first.range),
      ),
    };
  },
} satisfies Rule;

function protectionOf(file: FileFacts, range: Range, project: ProjectFacts): Finding['silencedBy'] {
  if (healsPartitions(project)) return { range, message: 'The project or a library handles `:inconsistent_database`.' };
  const table = constantOf(file, tablesIn(file).find(({ created }) => contains(created.range, range))?.name);
  const changed = project.code.gatherCalling(':mnesia.change_table_majority', tablesWithMajorityChangeIn);
  const isChanged = project.code.names('change_table_majority') || changed.some((each) => !each || !table || each === table);
  return isChanged ? { range, message: '`change_table_majority` may be called for this table.' } : undefined;
}

const tablesWithMajorityChangeIn = (file: FileFacts): readonly string[] =>
  callsTo(file, [':mnesia.change_table_majority']).map(({ args }) => constantOf(file, args[0]) ?? '');

interface ReplicatedTable {
  readonly range: Range;
  /**
   * Whether the table is created with disk copies. If false, the finding is only `info`: RAM tables are mostly caches, and a copy from
   * `add_table_copy` may be the table's only one.
   */
  readonly kept: boolean;
}

/** Returns the project's first replicated table that requires no majority, if that table is in this file. */
function firstUnprotectedTableInProject(file: FileFacts, { code }: ProjectFacts): ReplicatedTable | undefined {
  const withCreated = (found: ReturnType<typeof replicationIn>[0]) => ({
    ...found,
    created: found.copies.find(({ id }) => {
      const own = found.path === file.path && file.byId[id];
      return (own ? severalNodesFlow.into(file, own, code).sources : severalNodesFlow.at(code, found.path, id)).length > 0;
    }),
  });
  const others = code
    .gather([/:mnesia|Memento/], replicationIn)
    .filter(({ path }) => path !== file.path && roleOf(path) === 'production')
    .map(withCreated);
  const earlier = others.filter(({ path }) => path < file.path);
  const own = withCreated(replicationIn(file)[0]);
  if (own.created) return earlier.some(({ created }) => created) ? undefined : own.created;
  // Report `add_table_copy` only if the project creates no replicated table, and no table that may require a majority.
  if ([own, ...others].some(({ created, mayBeProtected }) => created || mayBeProtected)) return undefined;
  return earlier.some(({ added }) => added) ? undefined : own.added;
}

function replicationIn(file: FileFacts) {
  const mayBeProtected = tablesIn(file).some((table) => !table.options || isOptionEnabled(file, table, 'majority'));
  return [{ path: file.path, copies: unprotectedCopiesIn(file), added: firstAddedTableCopy(file), mayBeProtected }] as const;
}

function tablesWithoutMajority(file: FileFacts): readonly MnesiaTable[] {
  const isExempt = (table: MnesiaTable): boolean =>
    isOptionEnabled(file, table, 'majority') || isOptionEnabled(file, table, 'local_content');
  return tablesIn(file).filter((table) => !isExempt(table));
}

/** `id` is that of the expression that lists the nodes. */
const unprotectedCopiesIn = (file: FileFacts): readonly (ReplicatedTable & { readonly id: number })[] =>
  tablesWithoutMajority(file).flatMap(({ copies }) =>
    copies.map(({ range, key, value }) => ({ range, kept: !isAtom(key, 'ram_copies'), id: value.id })),
  );

/** Follows a node list to the callers and supervisors that pass it. */
const severalNodesFlow = defineFlow<{ readonly isWrittenOut: boolean }>('several nodes', {
  from: (file, e, path) => path.length === 0 && areSeveralNodes(file, e) && { isWrittenOut: definitionOf(file, e).kind === 'list' },
});

function firstAddedTableCopy(file: FileFacts): ReplicatedTable | undefined {
  const call = callsTo(file, [':mnesia.add_table_copy/3']).find(({ args: [table] }) => !isAtom(table, 'schema'));
  return call && { range: call.callee, kept: false };
}
