/** Searches templates, whose code has no IR. */

import type { Code } from '../../../../analysis/summaries/project-code';
import type { Summary } from '../../../../analysis/summaries/summary';
import { type FileFacts, textOf } from '../../../../elixir/facts';

export const inlineTemplatesIn = (file: FileFacts): readonly { path: string; start: number; text: string }[] =>
  file.exprs.flatMap((e) =>
    e.kind === 'sigil' && /^[HLEF]$/.test(e.name) ? { path: file.path, start: e.range.start, text: textOf(file, e.range) } : [],
  );

/** Whether a template may call the function. A LiveView's template file can call any function of its module. */
export function mayBeCalledByTemplate(code: Code, { module, name, callback }: Summary): boolean {
  const isHelperOfPage = callback === undefined && code.functionsOf(module).some((fn) => fn.name === 'mount' && fn.callback);
  return isHelperOfPage || (name !== '' && code.gather([name, /~[HLEF]/], inlineTemplatesIn).some(({ text }) => text.includes(`${name}(`)));
}
