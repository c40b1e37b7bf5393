/** Renders the edits that the wizard cannot make itself. */
import { codeSpan, fencedCodeLines, languageOf, proseMarkdown } from '../../core/text/markdown';
import type { GeneratedCode } from '../code/types';

/** The changes that are left to the user, as lines of Markdown. */
export function manualEditLines({ manual = [] }: GeneratedCode): readonly string[] {
  return manual.flatMap(({ path, text, what }) => [
    `${codeSpan(path)}: ${proseMarkdown(what)}`,
    '',
    ...fencedCodeLines(languageOf(path), text),
  ]);
}
