/**
 * Builds optimistic-locking candidates: the update applies only if the checked column still has the value that was read. This needs no
 * transaction.
 */
import { calledFunction, definitionOf } from '../analysis/values/data-flow';
import { textOf } from '../elixir/facts';
import { atomOrTagOf, keywordValue } from '../elixir/ir';
import type { Evidence, ObservedStep } from '../lab/race-evidence';
import { codeOf, elixir, spliceArguments } from '../lint/edits/code';
import { wrapArgumentInCall } from '../lint/edits/pipes';
import { fieldSetInMemory } from '../rules/race/analysis/row-history';
import { ensurePrivateFunction, withoutLayout } from '../rules/race/edits/locking/scope';
import { distinctBy } from '../text/collections';
import { joinWithAnd } from '../text/words';
import { callSitesOfFunction } from './callers';
import { allStaleReads, isRead, stepsAfter } from './conflicts';
import { type Draft, draftCosts, toFileEdits } from './draft';
import { callersHandleChangesetError } from './new-answer';
import { functionLabelOf } from './row-lock';
import { columnAccessesOf, type Trace, traceOf } from './rows';
import { isEcto2, type RaceProject } from './scene';
import { type ChangesetWrite, withOptions, writeOf } from './writes';

interface ConditionalUpdate {
  readonly write: ChangesetWrite;
  readonly table: string;
  readonly column: string;
  /**
   * Whether callers are expected to get the same outcomes as with a row lock. If so, this edit is preferred, as it needs no transaction.
   */
  readonly equalsLock: boolean;
}

export function conditionalUpdateDrafts(scene: RaceProject, failures: readonly Evidence[]): readonly Draft[] {
  if (isEcto2(scene)) return [];
  const found = failures.map((evidence) => conditionalUpdatesForFailure(scene, evidence));
  const missing = found.flat().filter(({ write, column }) => !columnsFilteredBy(write).includes(column));
  const all = distinctBy(missing, ({ write }) => write.call);
  const edits = all.map(editsOf);
  if (all.length === 0 || found.some(({ length }) => length === 0) || edits.includes(undefined)) return [];
  const listed = (names: readonly string[]) => joinWithAnd([...new Set(names)]);
  const functions = listed(all.map(({ write }) => functionLabelOf(write.link)));
  return [
    {
      kind: 'conditional-update',
      title: `Update only if ${listed(all.map(({ table, column }) => `\`${table}.${column}\``))} is unchanged, in ${functions}`,
      caveats: [
        `A call with an outdated row gets \`{:error, changeset}\` with "is stale" from ${functions}. No caller in this project lacks a clause for it.`,
      ],
      tables: all.map(({ table }) => table),
      edits: edits.flatMap((each) => each ?? []),
      cost: missing.every(({ equalsLock }) => equalsLock) ? draftCosts.lockFree : draftCosts.conditional,
    },
  ];
}

/** Finds the first table for which every call that reads and then updates it can use a conditional update. Returns those updates. */
function conditionalUpdatesForFailure(scene: RaceProject, evidence: Evidence): readonly ConditionalUpdate[] {
  const traces = evidence.calls.map((call) => traceOf(scene, evidence, call));
  const updated = evidence.calls.flatMap(({ steps }) => steps.flatMap(({ does, tables }) => (does === 'update' ? tables.slice(0, 1) : [])));
  const options = [...new Set(updated)].map((table) =>
    traces.flatMap((trace) => {
      const read = trace.staleReads.find(({ tables }) => tables[0] === table);
      const update = read && stepsAfter(read, trace.call).find(({ does, tables }) => does === 'update' && tables[0] === table);
      return update ? [conditionalUpdateOfStep(trace, table, update)] : [];
    }),
  );
  return options.find((all): all is ConditionalUpdate[] => all.length > 0 && !all.includes(undefined)) ?? [];
}

function conditionalUpdateOfStep(trace: Trace, table: string, update: ObservedStep): ConditionalUpdate | undefined {
  const write = writeOf(trace, update);
  const path = trace.pathTo(update);
  if (!write || write.call.name.endsWith('!') || !callersHandleChangesetError(trace.scene, [write.call, write.link.file])) return undefined;
  const asked = allStaleReads(trace.evidence)
    .flatMap(({ read }) => (read.tables[0] === table ? read : []))
    .flatMap(({ argument, conditions = [] }) => [...(argument?.fields ?? []), ...conditions.map(({ column }) => column)]);
  const isUsed = (column: string) =>
    asked.includes(column) || path.some((link) => columnAccessesOf(link, (name) => name === column).length > 0);
  const used = Object.entries(trace.evidence.tables[table]?.changed ?? {}).filter(([column]) => isUsed(column));
  // Skip amount columns: the condition would reject one of two concurrent changes although both can succeed.
  const [column] = ['other', 'time'].flatMap((wanted) => used.filter(([, each]) => each === wanted))[0] ?? [];
  const { file, clause } = write.link;
  // The filter takes its value from the struct. If the code has changed that field in memory, the filter would never match.
  for (let e = write.call.args[write.index]; e && column; e = e.kind === 'call' ? e.args[0] : undefined) {
    e = definitionOf(file, e);
    if (fieldSetInMemory(trace.scene.project.code, [[e, file]], (field) => field === column)) return undefined;
  }
  const isOnlyWork = path.length === 1 && !update.isInTransaction && trace.call.steps.every((step) => step === update || isRead(step));
  const equalsLock =
    isOnlyWork && used.length === 1 && trace.call.isRefusedSecond && callSitesOfFunction(trace.scene, file, clause.def).length > 0;
  return column === undefined ? undefined : { write, table, column, equalsLock };
}

const ifUnchangedHelperCode = (name: string): string => elixir`
  # Adds \`field = <the value that was read>\` to the WHERE of the update.
  defp ${name}(%Ecto.Changeset{data: data, filters: filters} = changeset, field) do
    %{changeset | filters: Map.put(filters, field, Map.fetch!(data, field))}
  end`;

/** The columns on which an earlier edit has made the write conditional. The helper is recognized by its code. */
function columnsFilteredBy({ link: { file }, call, index }: ChangesetWrite): readonly string[] {
  const columns: string[] = [];
  for (let e = call.args[index]; e?.kind === 'call'; e = e.args[0]) {
    const [helper, column] = [calledFunction(file, e), atomOrTagOf(e.args[1])];
    const code = helper && withoutLayout(textOf(file, helper.module.range));
    if (!column || !code?.includes(withoutLayout(ifUnchangedHelperCode(e.name)))) break;
    columns.push(column);
  }
  return columns;
}

function editsOf({ write, column }: ConditionalUpdate) {
  const { link, call, index } = write;
  const { file } = link;
  const filter = ensurePrivateFunction(file, call, 'if_unchanged', ifUnchangedHelperCode);
  const [changeset, option] = [call.args[index], `stale_error_field: :${column}`];
  if (!changeset) return undefined;
  // The option of an earlier condition reports this one too.
  if (columnsFilteredBy(write).length > 0 && keywordValue(call.args[index + 1], 'stale_error_field')) {
    const filtered = wrapArgumentInCall(file, call, index, filter.name, `:${column}`);
    return filtered && toFileEdits(file, [filtered, ...filter.edits]);
  }
  if (call.piped && index === 0) {
    const [filtered, options] = [wrapArgumentInCall(file, call, 0, filter.name, `:${column}`), withOptions(write, [option])];
    return filtered && options && toFileEdits(file, [filtered, options, ...filter.edits]);
  }
  const code = codeOf(file, changeset.range);
  const filtered = code.includes('\n') ? `${code}\n|> ${filter.name}(:${column})` : `${filter.name}(${code}, :${column})`;
  const spliced = call.args.length === index + 1 ? spliceArguments(file, call, index, 1, [filtered, option], changeset.range) : undefined;
  return spliced && toFileEdits(file, [spliced, ...filter.edits]);
}
