/** Interprets the subset of Go templates and Sprig that Helm charts commonly use. Anything unsupported renders as `unknownMark`. */
import type { Place } from '../../text/positions';
import { type DocumentNode, textAt } from './documents';
import { unknownMark } from './values';

/** A fragment of rendered output. If `isVerbatim`, its text equals the source text at `place`. */
export interface OutputPiece {
  readonly text: string;
  readonly place: Place;
  readonly isVerbatim?: true;
}

type Node =
  | { readonly kind: 'text'; readonly piece: OutputPiece }
  | {
      readonly kind: 'action';
      readonly words: readonly string[];
      readonly place: Place;
      readonly body: Node[];
      readonly otherwise: Node[];
    };

type Action = Extract<Node, { kind: 'action' }>;

/** A template value. `pieces` preserves the source locations of text returned by `include`. */
type Value = (DocumentNode & { readonly pieces?: readonly OutputPiece[] }) | undefined;

const tokenPattern = /"(?:[^"\\]|\\.){0,2000}"|`[^`]{0,2000}`|:?=|[()|,]|[^\s()|,"`=:]+/g;

export function parseTemplate(path: string, text: string): readonly Node[] {
  const top: Node[] = [];
  const open: { readonly action: Action; readonly outer: Node[]; readonly isChained: boolean }[] = [];
  let [into, at, trims] = [top, 0, false];
  const addText = (end: number, trimsEnd: boolean): void => {
    const written = text.slice(at, end);
    const start = trims ? end - written.trimStart().length : at;
    const kept = trimsEnd ? text.slice(start, end).trimEnd() : text.slice(start, end);
    into.push({ kind: 'text', piece: { text: kept, place: { path, range: { start, end: start + kept.length } }, isVerbatim: true } });
  };
  for (let start = text.indexOf('{{'); start >= 0 && open.length < 100; start = text.indexOf('{{', at)) {
    const isComment = /^\{\{-? ?\/\*/.test(text.slice(start, start + 6));
    const end = text.indexOf('}}', isComment ? Math.max(start, text.indexOf('*/', start)) : start) + 2;
    if (end < start + 2) break;
    addText(start, text[start + 2] === '-');
    [at, trims] = [end, text[end - 3] === '-'];
    if (isComment) continue;
    let all: readonly string[] = text.slice(start + (text[start + 2] === '-' ? 3 : 2), end - (trims ? 3 : 2)).match(tokenPattern) ?? [];
    const isChained = all[0] === 'else';
    if (isChained) [into, all] = [open.at(-1)?.action.otherwise ?? into, all.slice(1)];
    if (all[0] === 'end') {
      let closed = open.pop();
      while (closed?.isChained) closed = open.pop();
      into = closed?.outer ?? top;
    } else if (all.length > 0) {
      const action: Action = { kind: 'action', words: all, place: { path, range: { start, end } }, body: [], otherwise: [] };
      into.push(action);
      if (!/^(?:if|with|range|define|block)$/.test(all[0] ?? '')) continue;
      open.push({ action, outer: into, isChained });
      into = action.body;
    }
  }
  addText(text.length, false);
  return top;
}

export const definitionsIn = (nodes: readonly Node[]): readonly (readonly [string, readonly Node[]])[] =>
  nodes.flatMap((node) =>
    node.kind === 'action' && node.words[0] === 'define' ? [[node.words[1]?.slice(1, -1) ?? '', node.body] as const] : [],
  );

export interface RenderResult {
  readonly pieces: readonly OutputPiece[];
  /** The locations of actions that could not be evaluated, or that read an empty `env` value which may be set at install time. */
  readonly gaps: readonly Place[];
}

export function render(template: readonly Node[], root: DocumentNode, definitions: ReadonlyMap<string, readonly Node[]>): RenderResult {
  const gaps: Place[] = [];
  let steps = 20_000;

  function run(nodes: readonly Node[], dot: Value, variables: Map<string, Value>, depth: number): readonly OutputPiece[] {
    return nodes.flatMap((node): readonly OutputPiece[] => {
      if (node.kind === 'text') return [node.piece];
      const { place, words } = node;
      if (words[0] === 'define') return [];
      if (steps-- < 0 || depth > 40 || words.length > 200) return gap(place);
      return runAction(node, { dot, variables, depth, place });
    });
  }

  function runAction(node: Action, scope: Scope): readonly OutputPiece[] {
    const { variables, place } = scope;
    const [keyword = '', ...rest] = node.words;
    const isBlock = /^(?:if|with|range)$/.test(keyword);
    const all = isBlock ? rest : node.words;
    const sign = all.findIndex((word) => word === ':=' || word === '=');
    const names = all.slice(0, Math.max(0, sign)).filter((word) => word !== ',');
    const value = pipeline(all.slice(sign + 1), scope);
    if (!isTrue(value) && all.some((word) => /\.\w*env(?!ironment\b)/i.test(word.slice(0, 200)))) gap(place);
    if (keyword !== 'range' && names[0]) variables.set(names[0], value);
    if (isBlock) return runBlock(node, value, names, scope);
    return names.length > 0 ? [] : piecesOf(value, place);
  }

  /** Renders an `if`, `with` or `range` whose pipeline returned `value`. `names` are the variables that it declares. */
  function runBlock({ words, body, otherwise }: Action, value: Value, names: readonly string[], scope: Scope): readonly OutputPiece[] {
    const { dot, variables, depth, place } = scope;
    const keyword = words[0];
    if (value?.scalar === unknownMark) gap(place);
    if (!isTrue(value)) return run(otherwise, dot, variables, depth + 1);
    if (keyword !== 'range') return run(body, keyword === 'with' ? value : dot, variables, depth + 1);
    return runRange(body, value, names, scope);
  }

  function runRange(
    body: readonly Node[],
    value: Value,
    names: readonly string[],
    { variables, depth, place }: Scope,
  ): readonly OutputPiece[] {
    const sorted = [...(value?.entries ?? [])].sort(([a], [b]) => (a < b ? -1 : 1));
    return [...sorted, ...(value?.items ?? []).entries()].flatMap(([key, item]) => {
      if (steps-- < 0) return [];
      variables.set(names.at(-1) ?? '', item);
      if (names.length > 1) variables.set(names[0] ?? '', scalarAt(value?.keys?.get(String(key)) ?? place, key));
      return run(body, item, variables, depth + 1);
    });
  }

  function gap(place: Place): readonly OutputPiece[] {
    gaps.push(place);
    return [];
  }

  /** Evaluates a pipeline, consuming tokens from `rest` up to its end or a closing parenthesis. */
  function pipeline(rest: string[], scope: Scope): Value {
    let piped: Value[] = [];
    do {
      const name = /^[a-z]\w*$/.test(rest[0] ?? '') && !/^(?:true|false|nil)$/.test(rest[0] ?? '') ? rest.shift() : undefined;
      const args: Value[] = [];
      while (rest.length > 0 && rest[0] !== '|' && rest[0] !== ')') args.push(operand(rest, scope));
      piped = [name === undefined ? args[0] : call(name, [...args, ...piped], scope)];
    } while (rest.shift() === '|');
    return piped[0];
  }

  function operand(rest: string[], scope: Scope): Value {
    const word = rest.shift() ?? '';
    if (word === '(') return pipeline(rest, scope);
    if (/^["`]/.test(word)) return scalarAt(scope.place, word.slice(1, -1).replaceAll('\\"', '"').replaceAll('\\n', '\n'));
    if (/^(?:-?\d+|true|false)$/.test(word)) return scalarAt(scope.place, /\d/.test(word) ? Number(word) : word === 'true');
    const [head = '', ...keys] = word.split('.');
    const start = head === '' ? scope.dot : scope.variables.get(head);
    return keys.reduce((value, key) => (key === '' || value?.scalar === unknownMark ? value : value?.entries?.get(key)), start);
  }

  function call(name: string, args: readonly Value[], { place, depth }: Scope): Value {
    const [first, second] = args;
    const isIncluded = name === 'include' || name === 'template';
    const nodes = isIncluded ? definitions.get(textAt(first) ?? '') : undefined;
    const inline = name === 'tpl' && first ? parseTemplate(place.path, textAt(first) ?? '') : undefined;
    const included = nodes ?? inline;
    if (!included) return callBuiltin(name, args, place);
    const pieces = run(included, second, new Map([['$', second]]), depth + 1);
    return fromPieces(inline ? pieces.map(({ text }) => ({ text, place: first?.place ?? place })) : pieces, place);
  }

  return { pieces: run(template, root, new Map([['$', root]]), 0), gaps };
}

interface Scope {
  readonly dot: Value;
  readonly variables: Map<string, Value>;
  readonly depth: number;
  readonly place: Place;
}

const scalarAt = (place: Place, scalar: string | number | boolean): DocumentNode => ({ place, outer: place.range, scalar });

function fromPieces(pieces: readonly OutputPiece[], place: Place): Value {
  const text = pieces.map((piece) => piece.text).join('');
  return text.length > 50_000 ? scalarAt(place, unknownMark) : { ...scalarAt(place, text), pieces };
}

const piecesOf = (value: Value, place: Place): readonly OutputPiece[] =>
  value?.pieces ?? [{ text: textAt(value) ?? '', place: value?.place ?? place }];

const isTrue = (value: Value): boolean => Boolean(value?.scalar) || (value?.entries?.size ?? value?.items?.length ?? 0) > 0;

function callBuiltin(name: string, args: readonly Value[], place: Place): Value {
  const [first, second] = args;
  const last = args.at(-1);
  const [a = '', b = '', c = ''] = args.map((arg) => textAt(arg) ?? '');
  const made = (scalar: string | boolean, from = last): Value => fromPieces([{ text: String(scalar), place: from?.place ?? place }], place);
  const truth = (holds: boolean): Value => scalarAt(place, args.some((arg) => arg?.scalar === unknownMark) ? unknownMark : holds);
  const plain = (text: string): OutputPiece => ({ text, place });
  switch (name) {
    case 'default':
      return isTrue(second) ? second : first;
    case 'required':
      return isTrue(second) ? second : scalarAt(place, unknownMark);
    case 'or':
    case 'coalesce':
      return args.find(isTrue) ?? last;
    case 'and':
      return args.every(isTrue) ? last : undefined;
    case 'ternary':
      return last?.scalar === unknownMark ? last : isTrue(last) ? first : second;
    case 'not':
    case 'empty':
      return truth(!isTrue(first));
    case 'eq':
    case 'ne':
      return truth(args.slice(1).some((arg) => textAt(arg) === a) === (name === 'eq'));
    case 'gt':
    case 'lt':
      return truth(name === 'gt' ? Number(a) > Number(b) : Number(a) < Number(b));
    case 'contains':
      return truth(b.includes(a));
    case 'hasKey':
      return truth(first?.entries?.has(b) ?? false);
    case 'int':
    case 'toString':
      return first;
    case 'quote':
    case 'squote':
      return fromPieces([plain('"'), { text: JSON.stringify(a).slice(1, -1), place: first?.place ?? place }, plain('"')], place);
    case 'toYaml':
    case 'toJson':
      return fromPieces(yamlOf(first, '', place, { left: 2000 }), place);
    case 'indent':
    case 'nindent': {
      const margin = ' '.repeat(Math.min(Math.max(Number(a) || 0, 0), 100));
      const lines = piecesOf(second, place).flatMap((piece) => indentPiece(piece, margin));
      return fromPieces([plain(name === 'nindent' ? `\n${margin}` : margin), ...lines], place);
    }
    case 'printf': {
      const rest = args.slice(1).map((arg) => textAt(arg) ?? '');
      return made(a.replace(/%[svd]/g, () => rest.shift() ?? ''));
    }
    case 'trunc':
      return made(b.slice(0, Number(a)));
    case 'trimSuffix':
      return made(a !== '' && b.endsWith(a) ? b.slice(0, -a.length) : b);
    case 'replace':
      return c.length * b.length > 1e6 ? scalarAt(place, unknownMark) : made(c.replaceAll(a, () => b));
    case 'trim':
      return made(a.trim());
    case 'lower':
    case 'upper':
      return made(name === 'lower' ? a.toLowerCase() : a.toUpperCase());
    default:
      return scalarAt(place, unknownMark);
  }
}

function indentPiece(piece: OutputPiece, margin: string): readonly OutputPiece[] {
  let { start } = piece.place.range;
  return piece.text.split(/(?<=\n)/).flatMap((text) => {
    const range = { start, end: (start += text.length) };
    const line = piece.isVerbatim ? { ...piece, text, place: { path: piece.place.path, range } } : { ...piece, text };
    return text.endsWith('\n') ? [line, { text: margin, place: line.place }] : [line];
  });
}

/** Serialises a value as block-style YAML, so that the output can continue a list or mapping in the template. */
function yamlOf(value: Value, margin: string, place: Place, budget: { left: number }): readonly OutputPiece[] {
  if (budget.left-- < 0 || margin.length > 40) return [{ text: unknownMark, place }];
  const children = [
    ...[...(value?.entries ?? [])].map(([key, child]) => ({ head: `${JSON.stringify(key)}:`, child })),
    ...(value?.items ?? []).map((child) => ({ head: '-', child })),
  ];
  if (children.length === 0)
    return [{ text: value?.items ? '[]' : value?.entries ? '{}' : JSON.stringify(value?.scalar ?? null), place: value?.place ?? place }];
  return children.flatMap(({ head, child }, index) => [
    { text: `${index > 0 ? `\n${margin}` : ''}${head}\n${margin}  `, place: child.place },
    ...yamlOf(child, `${margin}  `, place, budget),
  ]);
}
