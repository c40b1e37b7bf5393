/** Edits of `vm.args`, shell scripts, Dockerfiles and deployment files. Unlike edits of Elixir, these are not formatted afterwards. */

import type { Range, TextEdit } from '../../text/positions';
import { replace } from './basic';
import { removeLines } from './lists';

/** Removes a flag or an assignment: with its line if it is alone there, else with the space or line continuation next to it. */
export function removeSetting(text: string, { start, end }: Range): TextEdit | undefined {
  const before = text.slice(Math.max(0, start - 400), start);
  const after = text.slice(end, end + 400);
  const code = before.trimEnd();
  const removeBehind = (kept: string): TextEdit => replace({ start: start - before.length + kept.length, end }, '');
  if (code.endsWith('\\')) return removeBehind(code.slice(0, -1).trimEnd());
  const instruction = /(?<=^|\n)[ \t]*(?:ENV[ \t]+)?$/i.exec(before);
  const line = instruction && removeLines(text, { start: start - instruction[0].length, end });
  if (line) return line;
  const gap = /^(?:[ \t]*\\[ \t]*\r?\n[ \t]*|[ \t]+)(?=\S)/.exec(after);
  if (gap) return replace({ start, end: end + gap[0].length }, '');
  return removeBehind(code);
}
