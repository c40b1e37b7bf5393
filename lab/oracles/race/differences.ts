/** How an outcome differs from an expected one, in words. */

import { counted } from '../../../core/text/words';
import { type Outcome, sides } from './outcome';

const longestValue = 100;

/** `where` names the expected outcome: "in a serial order". */
export function differences(actual: Outcome, expected: Outcome, where: string): readonly string[] {
  const line = (subject: string, got: string, wanted: string) =>
    got === wanted ? [] : [`${subject} ${shortened(got, wanted)}; ${where}: ${shortened(wanted, got)}`];
  const names = [...new Set([...Object.keys(actual.tables), ...Object.keys(expected.tables)])].sort();
  const tables = names.flatMap((name) => {
    const [got = [], wanted = []] = [actual.tables[name], expected.tables[name]];
    if (got.length !== wanted.length) return line(`${name}:`, counted(got.length, 'row'), `${wanted.length}`);
    const columns = Object.keys(got[0] ?? {}).flatMap((column) => {
      const [mine, theirs] = [got, wanted].map((rows) => rows.map((row) => row[column] ?? '')) as [string[], string[]];
      return line(`${name}.${column}:`, surplus(mine, theirs), surplus(theirs, mine));
    });
    const [mine, theirs] = [got, wanted].map((rows) => rows.map((row) => Object.values(row).join(' | '))) as [string[], string[]];
    return columns.length > 0 ? columns : line(`${name}:`, surplus(mine, theirs), surplus(theirs, mine));
  });
  // The name of a row follows from its content, so it repeats what another line says.
  const values = tables.filter((text) => !/: <\S+ [0-9a-f]{8}>/.test(text));
  return [
    ...(values.length > 0 ? values : tables),
    ...line('observe:', observedText(actual), observedText(expected)),
    ...sides.flatMap((side) =>
      actual.kinds[side] === expected.kinds[side] ? [] : line(`call ${side}:`, actual.answers[side], expected.answers[side]),
    ),
  ];
}

function observedText({ observed }: Outcome): string {
  return new Set(observed).size > 1 ? observed.map((text, node) => `${text} on node ${sides[node]}`).join(', ') : (observed[0] ?? '');
}

/** The values of `mine` that `theirs` lacks, counting repeats. */
function surplus(mine: readonly string[], theirs: readonly string[]): string {
  const left = new Map<string, number>();
  for (const value of theirs) left.set(value, (left.get(value) ?? 0) + 1);
  const extra = mine.filter((value) => (left.set(value, (left.get(value) ?? 0) - 1).get(value) ?? 0) < 0);
  return extra.sort().join(', ');
}

/** The part of a long text in which it first differs from the other. */
function shortened(text: string, other: string): string {
  if (text.length <= longestValue) return text;
  let same = 0;
  while (same < text.length && text[same] === other[same]) same++;
  const from = Math.max(0, Math.min(same - 30, text.length - longestValue));
  return `${from > 0 ? '…' : ''}${text.slice(from, from + longestValue)}${from + longestValue < text.length ? '…' : ''}`;
}
