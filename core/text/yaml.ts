/** YAML documents as trees with ranges, with aliases and merge keys (`<<: *defaults`) resolved. */
import { type Alias, type Document, isAlias, isMap, isScalar, isSeq, type Node, parseAllDocuments, type Scalar, visit } from 'yaml';
import { nestedTooDeeply, type ReadProblem, syntaxError } from './problem';

export interface YamlEntry {
  readonly key: Scalar;
  readonly value: Node | undefined;
}

export interface YamlTree {
  readonly root: Node | undefined;
  /** The entries of a mapping, including the merged ones; empty for any other node. */
  entries(node: Node | undefined): ReadonlyMap<string, YamlEntry>;
  /** The items of a sequence; empty for any other node. */
  items(node: Node | undefined): readonly Node[];
  at(node: Node | undefined, ...path: readonly string[]): Node | undefined;
}

/** Aliases can make a small file arbitrarily large, so reading stops after this many entries and items. */
const stepLimit = 1_000_000;

/** Calls `read` for each document that the YAML parser accepts. Returns the first syntax error or exceeded limit. */
export function readDocuments(text: string, read: (tree: YamlTree) => void): ReadProblem | undefined {
  let first: ReadProblem | undefined;
  let steps = 0;
  const spend = (count: number): void => {
    steps += count;
    if (steps > stepLimit) throw new RangeError('too many steps');
  };
  try {
    for (const document of parseAllDocuments(text, { uniqueKeys: false, logLevel: 'silent', prettyErrors: false })) {
      const { targets, error } = resolveAliasesAndValidate(document);
      if (error) first ??= error;
      if (document.errors.length === 0) read(treeOf(document, targets, spend));
    }
  } catch (error) {
    // A `RangeError` is either our step limit, or a stack overflow in the recursive parser.
    if (!(error instanceof RangeError)) throw error;
    first ??= steps > stepLimit ? tooManyEntries : nestedTooDeeply;
  }
  return first;
}

const tooManyEntries: ReadProblem = { kind: 'limit', at: 0, cause: 'aliases expand to more than the limit of 1,000,000 entries' };

/** Returns the node that each alias refers to, and the document's first error. */
function resolveAliasesAndValidate(document: Document): {
  readonly targets: ReadonlyMap<Alias, Node>;
  readonly error: ReadProblem | undefined;
} {
  const anchors = new Map<string, Node>();
  const targets = new Map<Alias, Node>();
  let error: ReadProblem | undefined;
  visit(document, {
    Node(_, node) {
      const offset = node.range?.[0] ?? 0;
      if (isAlias(node)) {
        const target = anchors.get(node.source);
        if (target) targets.set(node, target);
        else error ??= syntaxError(offset, `the alias \`*${node.source}\` has no anchor before it`);
        return;
      }
      if (node.anchor) anchors.set(node.anchor, node);
      // Detect a no-break space pasted from a web page. YAML treats it as a letter, so the file may parse but mean something else.
      const pasted = isScalar(node) && node.type === 'PLAIN' ? /^(?:[\w./-]+:|-)?(?=\u00A0)/.exec(String(node.value)) : null;
      if (pasted) error ??= syntaxError(offset + pasted[0].length, 'a no-break space (U+00A0) is used instead of a space');
    },
  });
  const [syntax] = document.errors;
  if (!syntax || (error && error.at <= syntax.pos[1])) return { targets, error };
  if (syntax.code === 'RESOURCE_EXHAUSTION') return { targets, error: nestedTooDeeply };
  return { targets, error: syntaxError(syntax.pos[0], syntax.message.replace(/\s+/g, ' ')) };
}

function treeOf(document: Document, targets: ReadonlyMap<Alias, Node>, spend: (steps: number) => void): YamlTree {
  const known = new Map<Node, Map<string, YamlEntry>>();
  const resolve = (node: unknown): Node | undefined =>
    isAlias(node) ? targets.get(node) : isMap(node) || isSeq(node) || isScalar(node) ? node : undefined;

  function items(node: Node | undefined): readonly Node[] {
    if (!isSeq(node)) return [];
    spend(node.items.length);
    return node.items.flatMap((item) => resolve(item) ?? []);
  }

  /** A mapping's own keys override merged ones, and an earlier merged mapping overrides a later one. */
  function merged(node: Node | undefined): ReadonlyMap<string, YamlEntry> {
    if (!isMap(node)) return new Map();
    const cached = known.get(node);
    if (cached) return cached;
    const found = new Map<string, YamlEntry>();
    // Stored before merging, so that a mapping that merges itself terminates.
    known.set(node, found);
    const sources: (Node | undefined)[] = [];
    for (const pair of node.items) {
      const [key, value] = [resolve(pair.key), resolve(pair.value)];
      if (!isScalar(key)) continue;
      if (key.type === 'PLAIN' && key.source === '<<') sources.push(...(isSeq(value) ? items(value) : [value]));
      else found.set(String(key.value), { key, value });
    }
    for (const source of sources) for (const [name, entry] of entries(source)) if (!found.has(name)) found.set(name, entry);
    return found;
  }

  function entries(node: Node | undefined): ReadonlyMap<string, YamlEntry> {
    const found = merged(node);
    spend(found.size);
    return found;
  }

  return {
    root: resolve(document.contents),
    entries,
    items,
    at: (from, ...path) => path.reduce((node, key) => merged(node).get(key)?.value, from),
  };
}
