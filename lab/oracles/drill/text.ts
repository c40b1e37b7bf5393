/** Text helpers for the oracles' messages. */

import { joinWithAnd } from '../../../core/text/words';
import type { Label } from '../../history/drill';

/** `a, b and c`; beyond `most` items, `a, b and 7 more`. */
export function joinTruncated(items: readonly (string | number)[], most = 10): string {
  const shown = items.length > most ? [...items.slice(0, most), `${items.length - most} more`] : items;
  return joinWithAnd(shown);
}

export function nodesText(nodes: readonly Label[]): string {
  return `${nodes.length === 1 ? 'node' : 'nodes'} ${joinTruncated(nodes, 5)}`;
}

/** A line for each different answer, with the nodes that gave it. */
export function linesByAnswer(answers: Iterable<readonly [Label, string]>): readonly string[] {
  const nodes = new Map<string, Label[]>();
  for (const [label, answer] of answers) nodes.set(answer, [...(nodes.get(answer) ?? []), label]);
  return [...nodes].map(([answer, labels]) => `${nodesText(labels)}: ${answer}`);
}

/** Normalizes an error, so that errors differing only in numbers, strings and node names get the same key. */
export function errorKey(answer = ''): string {
  const shape = answer.replace(/:?"(?:[^"\\]|\\.)*"?|:[\w-]+@[\w.-]+|-?\d+/g, '_').replace(/_(?:, _)+/g, '_');
  return answer.endsWith('…') ? shape.slice(0, 60) : shape;
}

/** `Shop.add` for `Shop.add(key, i)`. */
export const calledFunctionName = (text: string): string => /^[:A-Z][\w.]*[?!]?(?=\()/.exec(text)?.[0] ?? text;

/** Whether the call's source depends on the key, through `key` or `started`. */
export const takesKey = (text: string): boolean => /\b(?:key|started)\b/.test(text);
