/** Writes a call of one of the project's functions, with a placeholder for each argument whose kind the code does not show. */

import { callersOfFunction, stepAt, summaryAround } from '../analysis/calls/call-graph';
import type { Code } from '../analysis/summaries/project-code';
import { usesOfPattern } from '../analysis/values/bindings';
import { argumentPositionOf } from '../analysis/values/data-flow';
import { type FileFacts, type FunctionClause, parentOf, textOf } from '../elixir/facts';
import type { Expr } from '../elixir/ir';
import { isOneOf } from '../text/one-of';
import { isAlias, todo } from './placeholders';

export interface DraftedCall {
  readonly text: string;
  /** The made-up key, as Elixir source. */
  readonly key: string;
}

/** The parameters that take the key. */
interface KeyParameters {
  readonly indexes: readonly number[];
  /** False if the key is only a field of the argument. */
  readonly isPlain: boolean;
  /** The variable to pass, in place of a made-up key. */
  readonly variable?: string;
}

/** A callback or a controller's action takes arguments that only its library can make. */
export const isCallable = (file: FileFacts, { def, clause }: FunctionClause): boolean =>
  isOneOf(def.kind, 'def', 'defdelegate') && isAlias(def.module.name) && !def.callback && !summaryAround(file, clause.body)?.behaviour;

export const sampleText = '"drill"';

const samplesByGuard: Readonly<Record<string, string>> = { is_binary: sampleText, is_integer: '1', is_atom: ':drill' };

export function draftCall(code: Code, file: FileFacts, owner: FunctionClause, key: KeyParameters): DraftedCall {
  const { def, clause } = owner;
  const args = clause.patterns.flatMap((pattern, index) => {
    const isKey = key.indexes.includes(index);
    if (!isKey && def.defaults.has(index)) return [];
    const uses = usesOfPattern(file, pattern).flatMap((use) => parentOf(file, use) ?? []);
    const isSimple = pattern.kind === 'variable' && !uses.some(({ kind }) => kind === 'field' || kind === 'access');
    const guarded = uses.flatMap((use) => (use.kind === 'call' && isInGuardOf(owner, use) && samplesByGuard[use.name]) || []).at(0);
    const asKey = isSimple && key.isPlain ? (key.variable ?? guarded ?? sampleText) : undefined;
    const value = isKey ? asKey : (literalPassedTo(code, file, owner, index) ?? guarded ?? (isSimple ? sampleByName(pattern) : undefined));
    return [{ isKey, text: value ?? todo(`a value for ${textOf(file, pattern.range).replace(/\s+/g, ' ')}`) }];
  });
  return {
    text: `${def.module.name}.${def.name}(${args.map(({ text }) => text).join(', ')})`,
    key: args.find(({ isKey }) => isKey)?.text ?? sampleText,
  };
}

const isInGuardOf = ({ clause: { guard } }: FunctionClause, { range }: Expr): boolean =>
  guard !== undefined && guard.range.start <= range.start && range.end <= guard.range.end;

function sampleByName(pattern: Expr): string | undefined {
  const name = pattern.kind === 'variable' ? pattern.name : '';
  if (name.startsWith('_')) return 'nil';
  return /(?:^|_)(?:name|title)$/.test(name) ? sampleText : undefined;
}

/** Returns the atom or integer that the clause matches, or that a caller passes. */
function literalPassedTo(code: Code, file: FileFacts, { def, clause }: FunctionClause, index: number): string | undefined {
  const pattern = clause.patterns[index];
  if (pattern?.kind === 'atom' || pattern?.kind === 'integer') return textOf(file, pattern.range);
  const summary = pattern?.kind === 'variable' ? summaryAround(file, clause.body) : undefined;
  const passed = (summary ? callersOfFunction(code, summary) : [])
    .map(stepAt)
    .map(({ args }) => args[argumentPositionOf(def, index, args.length)]);
  return passed.find((arg) => arg?.size === undefined && /^(?::\w+|\d+)$/.test(arg?.constant ?? ''))?.constant;
}
