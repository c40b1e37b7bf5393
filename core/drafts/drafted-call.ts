/** Writes a call of one of the project's functions, with a placeholder for each argument whose kind the code does not show. */

import { callersOfFunction, stepAt, summaryAround } from '../analysis/calls/call-graph';
import type { Code } from '../analysis/summaries/project-code';
import { type Path, usesOfPattern } from '../analysis/values/bindings';
import { argumentPositionOf, partOf } from '../analysis/values/data-flow';
import { type FileFacts, type FunctionClause, parentOf, textOf } from '../elixir/facts';
import { type Expr, hasPart, pairsOf } from '../elixir/ir';
import { isOneOf } from '../text/one-of';
import { type KeywordRead, keywordReadFrom } from './keyword-reads';
import { isAlias, todo } from './placeholders';

export interface DraftedCall {
  /** It passes the variable `key`. */
  readonly text: string;
  /** Two made-up values for `key`, as Elixir source. */
  readonly keys: Samples;
}

/** A parameter that takes the key, or a part of it. */
export interface KeyParameter {
  readonly index: number;
  /** The variable's place in the parameter's pattern, such as an item of a message. */
  readonly path: Path;
  /** The key's place in that variable, such as `.id`. Empty if the variable is the key. */
  readonly fields: string;
}

type Samples = readonly [string, string];

/** A callback or a controller's action takes arguments that only its library can make. */
export const isCallable = (file: FileFacts, { def, clause }: FunctionClause): boolean =>
  isOneOf(def.kind, 'def', 'defdelegate') && isAlias(def.module.name) && !def.callback && !summaryAround(file, clause.body)?.behaviour;

export const sampleTexts: Samples = ['"drill"', '"other"'];

const samplesByGuard: Readonly<Record<string, Samples>> = { is_binary: sampleTexts, is_integer: ['1', '2'], is_atom: [':drill', ':other'] };

/** `serverReads` are the keys that the server reads from the options that the function hands on to it. */
export function draftCall(
  code: Code,
  file: FileFacts,
  owner: FunctionClause,
  keyParameters: readonly KeyParameter[],
  serverReads: readonly KeywordRead[] = [],
): DraftedCall {
  const { def, clause } = owner;
  const required = keyParameters.filter(({ index, fields }) => fields === '' || !def.defaults.has(index));
  const holders = required.length > 0 ? required : keyParameters;
  let keys: Samples | undefined;

  /** Of a key with several parts, only the first varies. */
  function keyOf(samples: Samples): string {
    const isFirst = keys === undefined;
    keys ??= samples;
    return isFirst ? 'key' : samples[0];
  }

  /** `fields` are the places of the key in this variable. */
  function sampleForVariable(variable: Expr & { kind: 'variable' }, fields: readonly string[]): string | undefined {
    const uses = usesOfPattern(file, variable);
    const reads = uses.flatMap((use) => keywordReadFrom(file, use) ?? []);
    const parents = uses.flatMap((use) => parentOf(file, use) ?? []);
    if (parents.some(({ kind }) => kind === 'field')) return undefined;
    if (fields.some(Boolean)) return keywordList(fields, [...reads, ...serverReads], () => keyOf(sampleTexts));
    if (parents.some(({ kind }) => kind === 'access')) return undefined;
    const guarded = parents.filter((use) => isInGuardOf(owner, use)).map((use) => use.kind === 'call' && samplesByGuard[use.name]);
    const samples = guarded.find(Boolean) || undefined;
    return fields.length > 0 ? keyOf(samples ?? sampleTexts) : (samples?.[0] ?? sampleByName(variable.name));
  }

  /** Returns a value that matches `pattern`, which is a parameter or a part of one. */
  function sampleFor(pattern: Expr, index: number): string {
    const parameter = clause.patterns[index] as Expr;
    const held = holders.filter((each) => each.index === index);
    const fields = held.filter(({ path }) => partOf(parameter, path) === pattern).map((each) => each.fields);
    const unknown = () =>
      todo(`a value for ${textOf(file, pattern.range).replace(/\s+/g, ' ')}${held.length > 0 ? ', made from key' : ''}`);
    const samplesFor = (parts: readonly Expr[]) => parts.map((part) => sampleFor(part, index)).join(', ');
    if (pattern.kind === 'variable') return sampleForVariable(pattern, fields) ?? unknown();
    if (isLiteral(pattern)) return textOf(file, pattern.range);
    if (pattern.kind === 'tuple') return `{${samplesFor(pattern.items)}}`;
    if (pattern.kind === 'list' && !pattern.tail) return `[${samplesFor(pattern.items)}]`;
    if (pattern.kind === 'pair' && pattern.key.kind === 'atom') return `${pattern.key.value}: ${sampleFor(pattern.value, index)}`;
    return (held.length === 0 && emptyStructOf(pattern)) || unknown();
  }

  // Elixir fills the optional parameters from the left, so only those after the key's can be omitted.
  const lastOptional = Math.max(...holders.map(({ index }) => index).filter((index) => def.defaults.has(index)));
  const args = clause.patterns.flatMap((pattern, index) => {
    const fallback = def.defaults.get(index);
    if (holders.some((each) => each.index === index)) return sampleFor(pattern, index);
    if (fallback && index > lastOptional) return [];
    if (fallback && isLiteral(fallback)) return textOf(file, fallback.range);
    return (pattern.kind === 'variable' && literalPassedTo(code, file, owner, index)) || sampleFor(pattern, index);
  });
  return { text: `${def.module.name}.${def.name}(${args.join(', ')})`, keys: keys ?? sampleTexts };
}

/** Writes the key's entries, and the others that are required. Undefined unless the code reads each of `fields` from a keyword list. */
function keywordList(fields: readonly string[], reads: readonly KeywordRead[], key: () => string): string | undefined {
  const names = fields.filter(Boolean).map((field) => field.slice(1));
  if (!names.every((name) => reads.some((read) => read.name === name))) return undefined;
  const all = new Set([...names, ...reads.flatMap(({ name, isRequired }) => (isRequired ? name : []))]);
  const entries = [...all].map((name) => `${name}: ${names.includes(name) ? key() : (sampleByName(name) ?? todo(`a value for ${name}`))}`);
  return `[${entries.join(', ')}]`;
}

/** For `%Options{} = options`, which needs no field. `struct/1` does not enforce keys. */
function emptyStructOf(pattern: Expr): string | undefined {
  const struct = (pattern.kind === 'match' ? [pattern.pattern, pattern.value] : [pattern]).find((side) => side.kind === 'map');
  return struct?.struct?.kind === 'alias' && pairsOf(struct).length === 0 ? `struct(${struct.struct.name})` : undefined;
}

const isLiteral = (e: Expr): boolean => !hasPart(e, ({ kind }) => !isOneOf(kind, 'atom', 'integer', 'string', 'list', 'tuple', 'pair'));

const isInGuardOf = ({ clause: { guard } }: FunctionClause, { range }: Expr): boolean =>
  guard !== undefined && guard.range.start <= range.start && range.end <= guard.range.end;

function sampleByName(name: string): string | undefined {
  if (name.startsWith('_')) return 'nil';
  return /(?:^|_)(?:name|title)$/.test(name) ? sampleTexts[0] : undefined;
}

/** Returns an atom or integer that a caller passes. */
function literalPassedTo(code: Code, file: FileFacts, { def, clause }: FunctionClause, index: number): string | undefined {
  const summary = summaryAround(file, clause.body);
  const passed = (summary ? callersOfFunction(code, summary) : [])
    .map(stepAt)
    .map(({ args }) => args[argumentPositionOf(def, index, args.length)]);
  return passed.find((arg) => arg?.size === undefined && /^(?::\w+|\d+)$/.test(arg?.constant ?? ''))?.constant;
}
