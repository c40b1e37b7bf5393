/** Marks distributed calls among semantic tokens. It uses the patterns of the injected grammar, so both mark the same calls. */
import { semanticTokenTypes } from '../../../core/workspace/protocol';

export const semanticTokenModifiers = ['distributed'];

const nameTypes = (['class', 'function', 'enumMember'] as const).map((type) => semanticTokenTypes.indexOf(type));

export function distributedPatternOf(grammar: string): RegExp {
  const { patterns }: { readonly patterns: readonly { readonly match: string }[] } = JSON.parse(grammar);
  return new RegExp(patterns.map(({ match }) => match).join('|'), 'g');
}

/** `data` has five numbers for each token: its line and column relative to the one before, its length, its type and its modifiers. */
export function markDistributed(data: readonly number[], text: string, pattern: RegExp): Uint32Array {
  const marked = Uint32Array.from(data);
  const calls = text.split('\n').map((line) => [...line.matchAll(pattern)]);
  for (let at = 0, line = 0, column = 0; at < data.length; at += 5) {
    const [down = 0, right = 0, , type = 0] = data.slice(at, at + 4);
    line += down;
    column = down > 0 ? right : column + right;
    if (nameTypes.includes(type) && calls[line]?.some(({ 0: call, index }) => index <= column && column < index + call.length))
      marked[at + 4] = 1;
  }
  return marked;
}
