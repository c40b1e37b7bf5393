/** Finds a store's versioned read and write, such as `get_with_version/1` and `put_if_version/3`, and how to call them. */

import type { AccessorUpdate } from '../../../analysis/stores/named-updates';
import type { Code } from '../../../analysis/summaries/project-code';
import { hasWord } from '../../../analysis/values/name-words';
import { nameInPattern } from '../../../analysis/values/pattern-matching';
import { type FileFacts, type FunctionDef, findFunction, findModule, firstFound } from '../../../elixir/facts';
import { behaviourOf, elementOf, isSameTerm, operandsOf, type Term } from './store-terms';

export interface VersionedPair {
  readonly read: string;
  readonly write: string;
  /** The items of the tuple that the read returns: `value`, `version`, and tags such as `:ok`. */
  readonly items: readonly string[];
  /** Whether the write takes the version before the value. */
  readonly isVersionFirst: boolean;
  /** The pattern of the write's result on a conflict. */
  readonly conflict: string;
  /** Whether the store's code shows that the pair can replace the plain read and write. If not, the fields above are for the user to check. */
  readonly isProven: boolean;
}

export function versionedPairOf(code: Code, from: FileFacts, { reading, writing, place }: AccessorUpdate): VersionedPair | undefined {
  const path = code.functionsOf(writing.module)[0]?.path;
  const file = findModule(from, writing.module) ? from : path === undefined ? undefined : code.factsAt(path);
  const store = file && findModule(file, writing.module);
  if (!file || !store) return undefined;
  const [get, put] = [reading, writing].map(({ call }) => findFunction(store, call.name, call.args.length));
  const taking = (arity: number) => store.functions.filter((def) => def.kind === 'def' && def.arity === arity && def !== get);
  const [reads, writes] = [taking(place.length), taking(place.length + 2)];
  const provenWith = (write: FunctionDef) => firstFound(reads, (read) => get && put && provenPairOf(file, get, put, read, write));
  const [read, write] = [reads.filter(isNamedVersioned), writes.filter(isNamedVersioned)].map(
    (named) => named.find(({ name }) => [get, put].some((plain) => plain && name.startsWith(plain.name))) ?? named[0],
  );
  return (place.length === 1 ? firstFound(writes, provenWith) : undefined) ?? (read && write && likelyPairOf(file, read, write));
}

const versionWordPattern = /^(?:version|versioned|vsn|rev|revision|etag)$/;
const isNamedVersioned = ({ name }: FunctionDef): boolean => hasWord(name, versionWordPattern);
const isTag = (term: Term): term is string => typeof term === 'string' && /^:\w+$/.test(term);

/** Returns a pattern with the term's atoms and tuples. */
function patternOf(term: Term): string {
  const items = operandsOf(term, '{}');
  if (items.length > 0) return `{${items.map(patternOf).join(', ')}}`;
  return isTag(term) ? term.replace(/^:(?=(?:true|false|nil)$)/, '') : '_';
}

/**
 * Proves the pair for a process that keeps a map of `{value, version}`. `read` returns what `get` does, and the version. In one request,
 * `write` compares that version, stores the value as `put` does, and counts the version up. Otherwise it changes nothing.
 */
function provenPairOf(file: FileFacts, ...defs: [get: FunctionDef, put: FunctionDef, read: FunctionDef, write: FunctionDef]) {
  const behaviours = defs.map((def) => behaviourOf(file, def));
  if (!behaviours.every(({ isComplete, outcomes }, at) => isComplete && outcomes.length === (at === 3 ? 2 : 1))) return undefined;
  const [got, put, read, ...ends] = behaviours.flatMap(({ outcomes }) => outcomes);
  const [accepted, refused] = [ends.find(({ ifEqual }) => ifEqual), ends.find(({ ifEqual }) => !ifEqual)];
  const [entry, index] = operandsOf(got?.value, 'elem');
  const [state, key] = [...operandsOf(entry, 'Map.get'), ...operandsOf(entry, 'Map.fetch!')];
  if (!got || !put || !read || !accepted || !refused || !entry || key !== '$0' || typeof state !== 'string') return undefined;

  const [valueAt, versionAt] = index === '0' ? [0, 1] : [1, 0];
  const version = elementOf(entry, versionAt);
  const expected = accepted.ifEqual?.find((term) => !isSameTerm(term, version));
  /** Whether the state differs only under the key, and each entry that it may have there holds `value`. */
  const stores = (entries: readonly Term[], value: Term): boolean =>
    entries[0] === state &&
    entries[1] === key &&
    entries.slice(2).every((each) => operandsOf(each, '{}').length === 2 && elementOf(each, valueAt) === value);
  const written = operandsOf(accepted.state, 'Map.put');
  const next = elementOf(written[2] ?? '', versionAt);
  const conflict = patternOf(refused.value);
  const returned = isSameTerm(read.value, entry) ? [0, 1].map((at) => elementOf(entry, at)) : operandsOf(read.value, '{}');
  const items = returned.map((item) => (isSameTerm(item, got.value) ? 'value' : isSameTerm(item, version) ? 'version' : patternOf(item)));
  const isProven =
    (expected === '$1' || expected === '$2') &&
    accepted.ifEqual?.some((term) => isSameTerm(term, version)) &&
    stores(written, expected === '$1' ? '$2' : '$1') &&
    stores([...operandsOf(put.state, 'Map.put'), ...operandsOf(put.state, 'Map.update')], '$1') &&
    [expected, version].some((old) => isSameTerm(next, ['+', old, '1'])) &&
    refused.state === state &&
    [got, read].every((each) => (each.state ?? state) === state) &&
    isTag(accepted.value) &&
    accepted.value === put.value &&
    !['_', patternOf(accepted.value)].includes(conflict) &&
    ['value', 'version'].every((item) => items.includes(item));
  return isProven ? { read: defs[2].name, write: defs[3].name, items, isVersionFirst: expected === '$1', conflict, isProven } : undefined;
}

/** Fills a template with the tuples that the functions return where their code shows them, and else with the usual ones. */
function likelyPairOf(file: FileFacts, read: FunctionDef, write: FunctionDef): VersionedPair {
  const resultsOf = (def: FunctionDef) => behaviourOf(file, def).outcomes.map(({ value }) => patternOf(value));
  const found = resultsOf(read).find((pattern) => /^\{(?::ok, )?_, _\}$/.test(pattern)) ?? '{:ok, _, _}';
  const failures = resultsOf(write).filter((pattern) => !/^(?:_|true|\{?:ok\b.*)$/.test(pattern));
  return {
    read: read.name,
    write: write.name,
    items: [...(found.includes(':ok') ? [':ok'] : []), 'value', 'version'],
    isVersionFirst: hasWord(nameInPattern(write.clauses[0]?.clause.patterns.at(-2)) ?? '', versionWordPattern),
    conflict: failures.find((pattern) => /version|conflict|stale|mismatch/.test(pattern)) ?? failures[0] ?? '{:error, :conflict}',
    isProven: false,
  };
}
