/** Searches templates, whose code has no IR. */

import type { Summary } from '../../../../analysis/summaries/summary';
import type { FileFacts } from '../../../../elixir/facts';
import type { ProjectFacts } from '../../../../project/project';

const templatesIn = (file: FileFacts): readonly string[] =>
  file.exprs.flatMap((e) => (e.kind === 'sigil' && /^[HLEF]$/.test(e.name) ? e.text : []));

/** Whether a template may call the function. */
export function isNamedInTemplate({ code }: ProjectFacts, { name }: Summary): boolean {
  return name !== '' && code.gather([name], templatesIn).some((text) => text.includes(`${name}(`));
}
