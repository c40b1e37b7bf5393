/** Makes an update apply only while the column that was decided on has the value that was read. It needs no transaction. */
import { patternsAt } from '../analysis/values/result-branches';
import { parentOf } from '../elixir/facts';
import { tagOf } from '../elixir/ir';
import { codeOf, elixir, spliceArguments } from '../lint/edits/code';
import { passedThrough } from '../lint/edits/pipes';
import type { Evidence, SeenStep } from '../text/race-evidence';
import { enumerated } from '../text/words';
import { allStaleReads, staleReadsOf, stepsAfter } from './conflicts';
import { costs, type Draft, editsIn, helper } from './draft';
import { nameOf } from './row-lock';
import { mentionsOf, type Trace, traceOf } from './rows';
import { isEcto2, type Scene } from './scene';
import { type Write, withOptions, writeOf } from './writes';

interface Conditional {
  readonly write: Write;
  readonly table: string;
  readonly column: string;
}

export function conditionalUpdates(scene: Scene, failures: readonly Evidence[]): readonly Draft[] {
  if (isEcto2(scene)) return [];
  const found = failures.map((evidence) => conditionalsFor(scene, evidence));
  const all = [...new Map(found.flat().map((each) => [each.write.call, each])).values()];
  const edits = all.map(editsOf);
  if (found.some(({ length }) => length === 0) || edits.includes(undefined)) return [];
  const listed = (names: readonly string[]) => enumerated([...new Set(names)]);
  const functions = listed(all.map(({ write }) => nameOf(write.link)));
  return [
    {
      kind: 'conditional-update',
      title: `Update only if ${listed(all.map(({ table, column }) => `\`${table}.${column}\``))} is unchanged, in ${functions}`,
      caveats: [`The call that loses gets \`{:error, changeset}\` with "is stale" from ${functions}. Check that its callers handle that.`],
      tables: all.map(({ table }) => table),
      edits: edits.flatMap((each) => each ?? []),
      cost: costs.conditional,
    },
  ];
}

/** For the first table that allows it in each call that reads and then updates it. */
function conditionalsFor(scene: Scene, evidence: Evidence): readonly Conditional[] {
  const traces = evidence.calls.map((call) => traceOf(scene, evidence, call));
  const updated = evidence.calls.flatMap(({ steps }) => steps.flatMap(({ does, tables }) => (does === 'update' ? tables.slice(0, 1) : [])));
  const options = [...new Set(updated.filter((table) => allStaleReads(evidence).some(({ read }) => read.tables[0] === table)))].map(
    (table) =>
      traces.flatMap((trace) => {
        const reads = staleReadsOf(trace.call, evidence).filter(({ tables }) => tables[0] === table);
        const update = reads[0] && stepsAfter(reads[0], trace.call).find(({ does, tables }) => does === 'update' && tables[0] === table);
        return update ? [conditionalOf(trace, table, update)] : [];
      }),
  );
  return options.find((all): all is Conditional[] => all.length > 0 && !all.includes(undefined)) ?? [];
}

function conditionalOf(trace: Trace, table: string, update: SeenStep): Conditional | undefined {
  const write = writeOf(trace, update);
  const path = trace.pathTo(update);
  const isAsserted = path.some(({ file, call }) => parentOf(file, call)?.kind === 'match' && tagOf(patternsAt(file, call)[0]) === 'ok');
  if (!write || write.call.name.endsWith('!') || isAsserted) return undefined;
  const asked = allStaleReads(trace.evidence)
    .flatMap(({ read }) => (read.tables[0] === table ? read : []))
    .flatMap(({ argument, conditions = [] }) => [...(argument?.fields ?? []), ...conditions.map(({ column }) => column)]);
  const isUsed = (column: string) => asked.includes(column) || path.some((link) => mentionsOf(link, (name) => name === column).length > 0);
  const used = Object.entries(trace.evidence.tables[table]?.changed ?? {}).filter(([column]) => isUsed(column));
  // Of two changes of an amount, it would refuse one although both can succeed.
  const [column] = ['other', 'time'].flatMap((wanted) => used.filter(([, each]) => each === wanted))[0] ?? [];
  return column === undefined ? undefined : { write, table, column };
}

function editsOf({ write, column }: Conditional) {
  const { link, call, index } = write;
  const { file } = link;
  const filter = helper(
    file,
    call,
    'if_unchanged',
    (name) => elixir`
      # Adds \`field = <the value that was read>\` to the WHERE of the update.
      defp ${name}(%Ecto.Changeset{data: data, filters: filters} = changeset, field) do
        %{changeset | filters: Map.put(filters, field, Map.fetch!(data, field))}
      end`,
  );
  const [changeset, option] = [call.args[index], `stale_error_field: :${column}`];
  if (!changeset) return undefined;
  if (call.piped && index === 0) {
    const [filtered, options] = [passedThrough(file, call, 0, filter.code, `:${column}`), withOptions(file, write, [option])];
    return filtered && options && editsIn(file, [filtered, ...options, ...filter.edits]);
  }
  const code = codeOf(file, changeset.range);
  const filtered = code.includes('\n') ? `${code}\n|> ${filter.code}(:${column})` : `${filter.code}(${code}, :${column})`;
  const spliced = call.args.length === index + 1 ? spliceArguments(file, call, index, 1, [filtered, option], changeset.range) : undefined;
  return spliced && editsIn(file, [spliced, ...filter.edits]);
}
