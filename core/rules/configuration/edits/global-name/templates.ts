/** Searches templates, whose code has no IR. */

import type { Summary } from '../../../../analysis/summaries/summary';
import { type FileFacts, textOf } from '../../../../elixir/facts';
import { nodeLocalCallPattern } from '../../../../project/manifests';
import type { ProjectFacts } from '../../../../project/project';
import { Obstacle } from './obstacle';

const inlineTemplatesIn = (file: FileFacts): readonly { path: string; start: number; text: string }[] =>
  file.exprs.flatMap((e) =>
    e.kind === 'sigil' && /^[HLEF]$/.test(e.name) ? { path: file.path, start: e.range.start, text: textOf(file, e.range) } : [],
  );

export function checkTemplates({ code, templates }: ProjectFacts): void {
  const files = [...templates].map(([path, text]) => ({ path, start: 0, text }));
  for (const { path, start, text } of [...files, ...code.gather([nodeLocalCallPattern], inlineTemplatesIn)]) {
    const at = text.search(nodeLocalCallPattern);
    if (at >= 0) throw new Obstacle({ path, range: { start: start + at, end: start + at } }, 'The edit cannot change a template.');
  }
}

/** Whether a template may call the function. A LiveView's template file can call any function of its module. */
export function mayBeCalledByTemplate({ code }: ProjectFacts, { module, name, callback }: Summary): boolean {
  const isHelperOfPage = callback === undefined && code.functionsOf(module).some((fn) => fn.name === 'mount' && fn.callback);
  return isHelperOfPage || (name !== '' && code.gather([name], inlineTemplatesIn).some(({ text }) => text.includes(`${name}(`)));
}
