/** Finds the Mnesia tables that a file creates, and where they are kept. */

import { callsTo, type FileFacts } from '../../elixir/facts';
import { type Call, descendants, type Expr, isAtom, type Pair, tupleItems } from '../../elixir/ir';
import { copyTypes, spreadingPattern, tableCreations } from '../../libraries/mnesia';
import type { Code } from '../summaries/project-code';
import { definitionOf } from '../values/data-flow';
import { constantOf } from '../values/evaluation/evaluate';
import { mayComeFrom } from '../values/origins';

export interface MnesiaTable {
  /** A call of one of `tableCreations`. */
  readonly created: Call;
  readonly name: Expr;
  /** Undefined unless the options are a list literal. */
  readonly options: Expr | undefined;
  /** The replica options, such as `disc_copies: nodes`. */
  readonly copies: readonly Pair[];
}

/** Tables that the file creates. */
export function tablesIn(file: FileFacts): readonly MnesiaTable[] {
  return callsTo(file, tableCreations).flatMap((created) => {
    const [name, given] = created.args;
    const value = given && definitionOf(file, given);
    const options = value?.kind === 'list' && !value.tail ? value : undefined;
    const copies = optionPairsOf(options).filter(({ key }) => key.kind === 'atom' && copyTypes.some((type) => type === key.value));
    return name ? [{ created, name, options, copies }] : [];
  });
}

/** Returns the options as pairs, including Erlang-style tuples such as `{:disc_copies, nodes}`. */
function optionPairsOf(options: Expr | undefined): readonly Pair[] {
  return (options?.kind === 'list' ? options.items : []).flatMap((item): readonly Pair[] => {
    if (item.kind === 'pair') return [item];
    const [key, value] = tupleItems(item);
    return key && value ? [{ kind: 'pair', id: item.id, range: item.range, key, value }] : [];
  });
}

export const optionOf = ({ options }: MnesiaTable, name: string): Expr | undefined =>
  optionPairsOf(options).find(({ key }) => isAtom(key, name))?.value;

/** `local`: only in the memory of the node that creates the table. `beyond`: on a disk or on other nodes. */
type Storage = 'local' | 'beyond' | 'unknown';

/** Returns the table's name if it is a constant, and the storage on which all calls that may create the table agree. */
export function tableWrittenBy(
  code: Code,
  file: FileFacts,
  { args }: Call,
): { readonly name: string | undefined; readonly storage: Storage } {
  const first = args[0] && definitionOf(file, args[0]);
  const name = constantOf(file, tupleItems(first)[0] ?? (args.length > 1 ? first : undefined));
  const created = code.gather([/create_table/], storagesIn).filter((table) => !name || !table.name || table.name === name);
  const [storage = 'unknown', other] = new Set(created.map((table) => table.storage));
  const maySpread = storage === 'local' && code.filesWith([spreadingPattern]).length > 0;
  return { name, storage: other || maySpread ? 'unknown' : storage };
}

const localOptionPattern = /^(?:attributes|type|index|record_name|local_content|storage_properties|(?:ram|disc|disc_only)_copies)$/;

const storagesIn = (file: FileFacts): readonly { readonly name: string | undefined; readonly storage: Storage }[] =>
  tablesIn(file).map(({ name, options, copies }) => {
    const storages = copies.map((copy) => storageOfCopies(file, copy));
    // Other options may name copies too: `{type, nodes}`, `frag_properties`, or another backend's `rocksdb_copies`.
    const local = optionPairsOf(options).filter(({ key }) => key.kind === 'atom' && localOptionPattern.test(key.value));
    const isLocal = options?.kind === 'list' && local.length === options.items.length && storages.every((storage) => storage === 'local');
    return { name: constantOf(file, name), storage: storages.includes('beyond') ? 'beyond' : isLocal ? 'local' : 'unknown' };
  });

function storageOfCopies(file: FileFacts, { key, value }: Pair): Storage {
  const nodes = definitionOf(file, value);
  const listed = nodes.kind === 'list' && !nodes.tail ? nodes.items.map((item) => definitionOf(file, item)) : undefined;
  if (!isAtom(key, 'ram_copies')) return listed?.length === 0 ? 'local' : 'beyond';
  if (listed?.every((e) => e.kind === 'call' && e.args.length === 0 && mayComeFrom(file, e, 'this-node'))) return 'local';
  return (listed?.length ?? 0) > 1 || [...descendants(nodes)].some((e) => mayComeFrom(file, e, 'nodes')) ? 'beyond' : 'unknown';
}
