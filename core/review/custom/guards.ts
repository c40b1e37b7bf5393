/** Finds quorum and fencing checks in the project's code, which may prevent split brain. Does not trace which operations they protect. */

import { quorumComparisonsIn } from '../../analysis/nodes/quorum';
import type { Code } from '../../analysis/summaries/project-code';
import { dependenciesInFileOf } from '../../analysis/values/data-flow';
import { splitIntoWords } from '../../analysis/values/name-words';
import type { FileFacts } from '../../elixir/facts';
import { descendants, type Expr, stringValue } from '../../elixir/ir';
import type { Place } from '../../text/positions';
import { namesAround } from './lock-kinds';

export type GuardKind = 'quorum' | 'fencing';

export type Guard = Place & { readonly kind: GuardKind };

export const guardsOf = (code: Code): readonly Guard[] => code.gather([/quorum|majority|min(?:imum)?_|epoch|fenc|Node\.list/], guardsIn);

export function guardsIn(file: FileFacts): readonly Guard[] {
  const halves = new Set(quorumComparisonsIn(file).map(({ expr }) => expr));
  return file.exprs.flatMap((e): readonly Guard[] => {
    if (e.kind !== 'binary' || !/^(?:[<>]=?|[!=]==?)$/.test(e.operator)) return [];
    const at = { path: file.path, range: e.range };
    const words = [e.left, e.right].flatMap((side) => wordsOfNames([...descendants(side)]));
    const isMinimum = halves.has(e) || /\b(?:quorum|majority|min(?:imum)? (?:nodes|members|peers|cluster))\b/.test(words.join(' '));
    if (isMinimum && [e.left, e.right].some((side) => countsNodes(file, side))) return [{ ...at, kind: 'quorum' }];
    // "Epoch" can also mean Unix time, so require a word like `leader` or `lease` in the module or function name.
    const isEpoch = words.includes('epoch') && namesAround(file, e).some((word) => ownershipWordPattern.test(word));
    return isEpoch || words.some((word) => /^fenc(?:e|ing)$/.test(word) && words.includes('token')) ? [{ ...at, kind: 'fencing' }] : [];
  });
}

const ownershipWordPattern = /^(?:owner(?:ship)?|leader(?:ship)?|holder|lease|lock|fenc(?:e|ed|ing))$/;

function countsNodes(file: FileFacts, side: Expr): boolean {
  const parts = dependenciesInFileOf(file, side);
  const words = wordsOfNames(parts);
  return words.some((word) => /^(?:length|count|size)$/.test(word)) && words.some((word) => /^(?:nodes?|peers|cluster)$/.test(word));
}

const wordsOfNames = (parts: readonly Expr[]): readonly string[] => parts.flatMap((e) => splitIntoWords(nameOf(e)));

function nameOf(e: Expr): string {
  if (e.kind === 'call') return e.module === 'Node' ? 'node' : e.name;
  if (e.kind === 'variable' || e.kind === 'field' || e.kind === 'attribute') return e.name;
  return e.kind === 'atom' ? e.value : (stringValue(e) ?? '');
}
