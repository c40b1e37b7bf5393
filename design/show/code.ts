/** Selects the excerpt of generated code that is shown with a decision. */
import { codeSpan, fencedCodeLines, languageOf, proseMarkdown } from '../../core/text/markdown';
import { childrenToStartText } from '../code/code';
import type { GeneratedCode } from '../code/types';

/** The one piece of code that is shown, or why there is none. */
export type ShownCode = { readonly path: string; readonly text: string; readonly start: string | undefined } | { readonly none: string };

/** Returns the first generated file without its `@doc` and `@moduledoc`, since the decision already explains its purpose. */
export function shownCode(code: GeneratedCode): ShownCode | undefined {
  const { files, none } = code;
  const [file] = files;
  if (!file) return none === undefined ? undefined : { none };
  return {
    path: file.path,
    start: childrenToStartText(code),
    text: file.text.replace(/^ *@(?:module)?doc (?:"""[\s\S]*?^ *"""|"[^"\n]*"|false)\n+/gm, ''),
  };
}

/** The changes that are left to the user, as lines of Markdown. */
export function manualEditLines({ manual = [] }: GeneratedCode): readonly string[] {
  return manual.flatMap(({ path, text, what }) => [
    `${codeSpan(path)}: ${proseMarkdown(what)}`,
    '',
    ...fencedCodeLines(languageOf(path), text),
  ]);
}

/** The excerpt length that fits on one screen with the rest of the decision. */
const maxExcerptLines = 14;

/** Shortens a module to its main functions (public first, as many as fit, at least one) and the attributes that they use. */
export function excerpt(text: string): string {
  const [head = '', ...parts] = text.replace(/^ {2}(?:#|@impl).*\n/gm, '').split(/\n+(?= {2}(?:def|use |alias |import |require |@)|end$)/m);
  const work = parts.filter((part) => /^ {2}(?:use Oban|def\w* (?!(?:start_link|child_spec|start|setup|init|terminate)\b))/.test(part));
  work.sort((one, other) => Number(one.startsWith('  defp')) - Number(other.startsWith('  defp')));
  if (work.length === 0) return text.trimEnd();
  const first = (count: number): string => {
    const functions = work.slice(0, count).join('\n\n');
    const used: readonly string[] = functions.match(/@\w+/g) ?? [];
    const constants = parts.filter((part) => used.includes(/^ {2}(@\w+)/.exec(part)?.[1] ?? ''));
    return [head, ...constants, functions, '  # …'].join('\n');
  };
  // Include at least one function, not just a worker's `use Oban.Worker` options.
  let count = work.findIndex((part) => part.startsWith('  def')) + 1 || 1;
  while (count < work.length && first(count + 1).split('\n').length <= maxExcerptLines) count++;
  return first(count);
}
