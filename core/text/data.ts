/** Parses user-written data files (JSON with comments, or YAML), keeping source offsets for error messages. */
import { findNodeAtLocation, getNodeValue, type Node, type ParseError, parseTree, printParseErrorCode, visit } from 'jsonc-parser';
import { isMap, isNode, isScalar, parseAllDocuments, parseDocument } from 'yaml';
import { codeFenceIn } from './code-fence';
import { type DataError, jsonTokens, limitErrorIn, yamlTokens } from './data-limits';

/** A path into a value, as keys and array indices. */
type PathSegments = readonly (string | number)[];

/** A parsed value, with a lookup for source offsets. */
export interface ParsedData {
  readonly value: unknown;
  /**
   * Returns the offset of the entry at a path such as `steps[2].node` (for an object member, of its key), or of its nearest existing
   * ancestor. `''` is the root.
   */
  offsetOf(path: string): number;
}

interface ParsedDocument {
  readonly value: unknown;
  /** Returns the offset of the entry at a path (for an object member, of its key), or undefined if it does not exist. */
  offsetOf(segments: PathSegments): number | undefined;
}

type ParseResult = ParsedDocument | { readonly errors: readonly DataError[] };

/** Parses a file as JSON or YAML, depending on its extension. Returns undefined for any other extension. */
export function parseData(name: string, text: string): ParsedData | { readonly errors: readonly DataError[] } | undefined {
  const parse = parsers[/\.[^.]*$/.exec(name)?.[0].toLowerCase() ?? ''];
  if (!parse) return undefined;
  const excess = limitErrorIn(parse === parseJson ? jsonTokens(text) : yamlTokens(normalizeYaml(text)));
  if (excess) return { errors: [excess] };
  const parsed = parse(text);
  const fence = 'errors' in parsed || typeof parsed.value === 'string' ? codeFenceIn(text) : undefined;
  if (fence) return { errors: [fence] };
  if ('errors' in parsed) return parsed;
  return { value: parsed.value, offsetOf: (path) => nearestOffset(parsed, segmentsOf(path)) };
}

const parsers: Readonly<Record<string, (text: string) => ParseResult>> = {
  '.json': parseJson,
  '.jsonc': parseJson,
  '.yaml': parseYaml,
  '.yml': parseYaml,
};

/** `steps[2].node` → `steps`, 2, `node`. */
function segmentsOf(errorPath: string): PathSegments {
  return [...errorPath.matchAll(/\[(\d+)\]|[^.[\]]+/g)].map((match) => (match[1] === undefined ? match[0] : Number(match[1])));
}

/** Returns the offset of the entry at a path, or of its nearest existing ancestor. */
function nearestOffset({ offsetOf }: ParsedDocument, segments: PathSegments): number {
  for (let length = segments.length; length > 0; length--) {
    const offset = offsetOf(segments.slice(0, length));
    if (offset !== undefined) return offset;
  }
  return offsetOf([]) ?? 0;
}

function parseJson(text: string): ParseResult {
  const errors: ParseError[] = [];
  const root = parseTree(text, errors, { allowTrailingComma: true });
  const [first] = errors;
  if (first || !root)
    return {
      errors: [
        { message: first ? `${describeErrorCode(printParseErrorCode(first.error))}.` : 'Nothing is here.', offset: first?.offset ?? 0 },
      ],
    };
  const twice = duplicateKeyErrors(text);
  if (twice.length > 0) return { errors: twice };
  return {
    value: getNodeValue(root),
    offsetOf: (segments) => {
      const node = findNodeAtLocation(root, [...segments]);
      return keyOf(node)?.offset ?? node?.offset;
    },
  };
}

/** The key of a member of an object; undefined for other nodes. */
function keyOf(node: Node | undefined): Node | undefined {
  return node?.parent?.type === 'property' ? node.parent.children?.[0] : undefined;
}

/** Reports duplicate keys, for which a JSON parser would silently keep the last value. */
function duplicateKeyErrors(text: string): readonly DataError[] {
  const errors: DataError[] = [];
  const open: Set<string>[] = [];
  visit(text, {
    onObjectBegin: () => void open.push(new Set()),
    onObjectEnd: () => void open.pop(),
    onObjectProperty: (name, offset) => {
      if (open.at(-1)?.has(name)) errors.push({ message: `The key \`${name}\` stands here twice.`, offset });
      open.at(-1)?.add(name);
    },
  });
  return errors;
}

/** `CloseBraceExpected` → `Close brace expected`. */
function describeErrorCode(code: string): string {
  const words = code.replace(/(?<=.)([A-Z])/g, (letter) => ` ${letter.toLowerCase()}`);
  return /^(InvalidSymbol|PropertyNameExpected|ValueExpected)$/.test(code) ? `${words}: names and texts stand in double quotes` : words;
}

/** Replaces lone CRs, and no-break spaces after a key, which the parser does not accept. Offsets are unchanged. */
const normalizeYaml = (text: string): string => text.replace(/\r(?!\n)/g, '\n').replace(/(?<=\w:)\u00a0/g, ' ');

function parseYaml(written: string): ParseResult {
  const text = normalizeYaml(written);
  const documents = parseAllDocuments(text, { prettyErrors: false });
  // Ignore empty documents, such as the one after a trailing `---`.
  const [document = parseDocument(text, { prettyErrors: false }), second] = documents.filter(
    ({ contents, errors }) => errors.length > 0 || !(contents === null || (isScalar(contents) && contents.source === '')),
  );
  if (second) return { errors: [{ message: 'A second YAML document starts here. Keep one for each file.', offset: second.range[0] }] };
  const errors = [...document.errors, ...document.warnings];
  if (errors.length > 0) return { errors: errors.map(({ message, pos }) => ({ message: message.replace(/\s+/g, ' '), offset: pos[0] })) };
  try {
    return {
      value: document.toJS(),
      offsetOf: (segments) => {
        const last = segments.at(-1);
        const holder = segments.length === 0 ? undefined : document.getIn(segments.slice(0, -1), true);
        const pair = isMap(holder) ? holder.items.find(({ key }) => isScalar(key) && String(key.value) === String(last)) : undefined;
        if (pair && isNode(pair.key)) return pair.key.range?.[0];
        const node = segments.length === 0 ? document.contents : document.getIn(segments, true);
        return isNode(node) ? node.range?.[0] : undefined;
      },
    };
  } catch (error) {
    // `toJS` throws if aliases expand excessively.
    return { errors: [{ message: error instanceof Error ? error.message : String(error), offset: 0 }] };
  }
}
