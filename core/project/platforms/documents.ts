/** Parses YAML and JSON into plain trees in which every node has a source location. */
import { isMap, isScalar, type Node } from 'yaml';
import { limits } from '../../text/limits';
import type { Place, Range } from '../../text/positions';
import type { ReadProblem } from '../../text/problem';
import { readDocuments, type YamlTree } from '../../text/yaml';
import { interpolate, type SymbolicText, unknownMark, unreadPart } from './values';

export interface DocumentNode {
  /** The node's location. For a scalar it excludes quotes and the block scalar header. */
  readonly place: Place;
  /** The node's range, including quotes. */
  readonly outer: Range;
  /** Text supplied by a template or by a tag such as `!Ref` is replaced with `unknownMark`. */
  readonly scalar?: string | number | boolean;
  readonly entries?: ReadonlyMap<string, DocumentNode>;
  readonly keys?: ReadonlyMap<string, Place>;
  readonly items?: readonly DocumentNode[];
  /** Compose's tags, which remove or replace the value of an earlier file. */
  readonly mergeTag?: '!reset' | '!override';
}

export interface Documents {
  readonly roots: readonly DocumentNode[];
  /** Why the text, or one of its documents, was not read. */
  readonly error?: ReadProblem;
}

/** The maximum length of a YAML file to parse. Large YAML takes seconds, where other formats take milliseconds. */
export const maxYamlLength = limits.manifest.most;

export const nodeAtPath = (data: DocumentNode | undefined, ...path: readonly string[]): DocumentNode | undefined =>
  path.reduce((node, key) => node?.entries?.get(key), data);

export const itemsAt = (data: DocumentNode | undefined, ...path: readonly string[]): readonly DocumentNode[] =>
  nodeAtPath(data, ...path)?.items ?? [];

export const entriesAt = (data: DocumentNode | undefined, ...path: readonly string[]): readonly (readonly [string, DocumentNode])[] => [
  ...(nodeAtPath(data, ...path)?.entries ?? []),
];

export function textAt(data: DocumentNode | undefined, ...path: readonly string[]): string | undefined {
  const scalar = nodeAtPath(data, ...path)?.scalar;
  return scalar === undefined ? undefined : String(scalar);
}

export const textsAt = (data: DocumentNode | undefined, ...path: readonly string[]): readonly string[] =>
  itemsAt(data, ...path).flatMap((item) => textAt(item) ?? []);

/** Returns the scalar as a non-negative integer, whether quoted or not, or undefined if it is not one. */
export const nonNegativeIntegerOf = (data: DocumentNode | undefined): number | undefined =>
  /^\d+$/.test(textAt(data) ?? '') ? Number(data?.scalar) : undefined;

/** Whether a template or `envsubst` supplies part of the text. */
export const isTemplated = (text: string): boolean => text.includes(unknownMark) || text.includes('$');

/** Converts a scalar to symbolic text, with an unknown part for each template expression. */
export const textWithTemplateHoles = (text: string, place: Place): SymbolicText =>
  interpolate(text, /\uE000+/g, () => [unreadPart('a template fills it in', place)]);

/** Returns the location of a mapping entry, from its key to the end of its value. */
export function entryPlace(key: Place | undefined, value: DocumentNode): Place {
  const { path } = value.place;
  const isBeside = key?.path === path && key.range.start <= value.outer.start;
  return { path, range: { start: isBeside ? key.range.start : value.outer.start, end: value.outer.end } };
}

const documentCache = new Map<string, Documents>();

/** Parses a file, with caching. Templates are not rendered: a `{{ … }}` alone on its line is dropped, and an inline one becomes unknown. */
export function documentsOf(path: string, text: string): Documents {
  if (text.length > maxYamlLength) return { roots: [] };
  const key = `${path}\n${text}`;
  const documents =
    documentCache.get(key) ?? parseDocuments(text.includes('{{') ? withoutTemplates(text) : text, (range) => ({ path, range }));
  if (documentCache.size >= 1000) documentCache.clear();
  documentCache.set(key, documents);
  return documents;
}

/** Masks `{{ … }}` expressions with text of the same length, to preserve offsets. */
function withoutTemplates(text: string): string {
  return text
    .replace(/^[ \t]*\{\{[^\n]{0,500}?\}\}[ \t]*$/gm, (line) => ' '.repeat(line.length))
    .replace(/\{\{(?:[^}]|\}(?!\})){0,500}\}\}/g, (inside) => inside.replace(/[^\r\n]/g, unknownMark));
}

/** Parses the YAML documents in the text. `locate` maps a range of the text to its location in the original file. */
export function parseDocuments(text: string, locate: (range: Range) => Place): Documents {
  const roots: DocumentNode[] = [];
  const error = readDocuments(text, (tree) => {
    if (tree.root) roots.push(toDocumentNode(tree, tree.root, text, locate));
  });
  return { roots, ...(error && { error }) };
}

function toDocumentNode(tree: YamlTree, root: Node, text: string, locate: (range: Range) => Place): DocumentNode {
  // Cache converted nodes, because YAML aliases can make a node shared or cyclic.
  const known = new Map<Node, DocumentNode>();
  function convert(node: Node): DocumentNode {
    const before = known.get(node);
    if (before) return before;
    const [start = 0, last = 0] = node.range ?? [];
    let end = last;
    while (end > start && /\s/.test(text.charAt(end - 1))) end--;
    const whole = locate({ start, end });
    const tagged: Pick<DocumentNode, 'mergeTag'> = node.tag === '!reset' || node.tag === '!override' ? { mergeTag: node.tag } : {};
    if (isScalar(node)) {
      const quote = node.type === 'QUOTE_DOUBLE' || node.type === 'QUOTE_SINGLE' ? 1 : 0;
      const header = quote || node.type === 'PLAIN' ? 0 : (/^.*\s*/.exec(text.slice(start, end))?.[0].length ?? 0);
      const scalar = node.tag?.startsWith('!') && node.tag !== '!override' ? unknownMark : node.value;
      const isValue = typeof scalar === 'string' || typeof scalar === 'number' || typeof scalar === 'boolean';
      return {
        place: locate({ start: start + quote + header, end: end - quote }),
        outer: whole.range,
        ...tagged,
        ...(isValue && { scalar }),
      };
    }
    const [entries, keys, items] = [new Map<string, DocumentNode>(), new Map<string, Place>(), [] as DocumentNode[]];
    const data: DocumentNode = { place: whole, outer: whole.range, ...tagged, ...(isMap(node) ? { entries, keys } : { items }) };
    known.set(node, data);
    for (const [name, { key, value }] of tree.entries(node)) {
      const { place, outer } = convert(key);
      keys.set(name, { path: place.path, range: outer });
      entries.set(name, value ? convert(value) : { place, outer });
    }
    for (const item of tree.items(node)) items.push(convert(item));
    return data;
  }
  return convert(root);
}

/**
 * Merges `over` onto `base`. Mappings merge by key and, with `byName`, lists merge by their items' `name`. Any other value in `over`
 * replaces the one in `base`.
 */
export function mergeDocuments(base: DocumentNode | undefined, over: DocumentNode, byName: boolean, depth = 0): DocumentNode {
  if (depth > 12 || over.mergeTag) return over;
  if (base?.entries && over.entries) {
    const entries = new Map(base.entries);
    for (const [key, value] of over.entries) {
      if (value.mergeTag === '!reset') entries.delete(key);
      else entries.set(key, mergeDocuments(entries.get(key), value, byName, depth + 1));
    }
    return { ...base, entries, keys: new Map([...(base.keys ?? []), ...(over.keys ?? [])]) };
  }
  if (!byName || !base?.items || !over.items?.every((item) => nodeAtPath(item, 'name'))) return over;
  const [before, after] = [base.items, over.items].map((items) => new Map(items.map((item) => [textAt(item, 'name'), item])));
  // As in Kustomize, the items of the patch come first.
  const patched = over.items
    .filter((item) => textAt(item, '$patch') !== 'delete')
    .map((item) => mergeDocuments(before?.get(textAt(item, 'name')), item, byName, depth + 1));
  return { ...base, items: [...patched, ...base.items.filter((item) => !after?.has(textAt(item, 'name')))] };
}

/** Returns a copy of the tree with `value` set at the key path. */
export function withValue(data: DocumentNode | undefined, path: readonly string[], value: DocumentNode): DocumentNode {
  const [key, ...rest] = path;
  if (key === undefined) return value;
  const entries = new Map(data?.entries).set(key, withValue(nodeAtPath(data, key), rest, value));
  return { place: value.place, outer: value.outer, ...data, entries };
}
