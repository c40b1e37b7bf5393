/** Diagnoses why an Elixir file could not be fully analysed. */
import type { ReadProblem } from '../text/problem';
import { matchDelimiters } from './delimiters';
import type { FileFacts } from './facts';
import { depthLimit } from './ir';

/**
 * Cheaply tests for unbalanced delimiters or excessive nesting, so that such a file is parsed even if no rule needs it. Each level of
 * delimiters is counted as four levels of expressions.
 */
export function looksBroken(text: string): boolean {
  const { problem, depth } = matchDelimiters(text);
  return problem !== undefined || depth * 4 > depthLimit;
}

export function elixirProblemOf({ path, text, broken, errorAt = 0, tooDeepAt }: FileFacts): ReadProblem | undefined {
  if (!broken) {
    if (tooDeepAt === undefined) return undefined;
    return { kind: 'limit', at: tooDeepAt, cause: `expressions are nested deeper than the limit of ${depthLimit} levels` };
  }
  if (isTemplate(path, text)) return { kind: 'template', at: text.indexOf('<%'), cause: 'an EEx template' };
  // If the delimiters are balanced, the code may be valid and our grammar incomplete.
  const cause = 'syntax error, or syntax that Netsplit does not support';
  return matchDelimiters(text).problem ?? { kind: 'syntax', at: errorAt, cause };
}

/**
 * Whether the file looks like a generator's EEx template: it has EEx tags, and either is in a `priv` or templates folder, or has a tag at
 * the start of a line or in a module name.
 */
function isTemplate(path: string, text: string): boolean {
  if (!text.includes('<%') || !text.includes('%>')) return false;
  return /(?:^|\/)(?:priv|\w*templates?)\//.test(path) || /^(?:defmodule [\w.]*)?<%/m.test(text);
}
