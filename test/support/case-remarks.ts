/** Compares the conflicts and reasons of a rule's findings with those that a case states. */
import type { ExpectedRemark } from '../../core/lint/pages/page';
import type { NoEditReason } from '../../core/lint/rule';
import { lineAt, lineStarts } from '../../core/text/positions';

export function* defectsOfSentence(sentence: string): Iterable<string> {
  if (!/^[A-Z`].*\.$/.test(sentence)) yield `“${sentence}” is not a sentence with a full stop.`;
  if (sentence.length > 200) yield `“${sentence}” has ${sentence.length} characters: say it in 200.`;
}

/** Returns the difference between the remarks that a rule makes and the expected ones, if there is any. */
export function* defectsOfRemarks(
  what: string,
  remarks: readonly NoEditReason[],
  expected: readonly ExpectedRemark[],
  textOf: (path: string | undefined) => string | undefined,
) {
  const actual = remarks.map(({ message, range, path }) => {
    const text = textOf(path) ?? '';
    return { message, path, line: range && text.split('\n')[lineAt(lineStarts(text), range.start)]?.trim() };
  });
  const matches = (one: (typeof actual)[number], { message, code, path }: ExpectedRemark) =>
    one.message.includes(message) && one.path === path && (code === undefined ? one.line === undefined : one.line?.includes(code));
  const isSame =
    actual.every((one) => expected.some((each) => matches(one, each))) &&
    expected.every((each) => actual.some((one) => matches(one, each)));
  const got = actual.map(({ message, path, line }) => `\n  ${line ? `\`${line}\`${path ? `, in \`${path}\`` : ''}: ` : ''}${message}`);
  if (!isSame) yield `the case does not state the ${what}. Got:${got.join('') || ' nothing'}`;
}
