/** Checks the line endings of start scripts. This is no finding, since the release may be built from another checkout. */
import { backtickedName } from '../../text/markdown';
import { type CheckContext, type ManualCheck, shellSafeLiteral } from './problem';

export function* checkLineEndings({ node: { script, wrappers, image } }: CheckContext): Iterable<ManualCheck> {
  const conversions =
    image?.text
      .replace(/\\\r?\n/g, ' ')
      .match(/^RUN .*/gim)
      ?.filter((line) => /dos2unix|\\r|\\015|\\x0d/i.test(line)) ?? [];
  for (const file of [...(script ? [script] : []), ...wrappers]) {
    const { path, text } = file;
    const name = path.slice(path.lastIndexOf('/') + 1).replace(/\.eex$/, '');
    if (conversions.some((line) => line.includes(name) || /\*|\bfind\b/.test(line))) continue;
    // A carriage return at the end of a comment is harmless.
    const line = /(?<![^\n])(?:[^#\r\n]|(?<=\S)#)*(?=\r\n)/.exec(text);
    if (!line) continue;
    yield {
      id: 'script-with-crlf',
      message: `${backtickedName(path)} has CRLF line endings. The shell keeps the carriage return in commands and values, so a release built from this checkout may not start. Convert the file to LF, and set \`eol=lf\` for it in \`.gitattributes\`.`,
      place: { path, range: { start: line.index, end: line.index + line[0].length } },
      confirm: {
        command: `git ls-files --eol ${shellSafeLiteral([path], 'FILE')}`,
        expect: 'It prints `w/lf` where the release is built.',
      },
    };
  }
}
