/** The steps and the fix of a suspicion, as Markdown in which the assistant's words stay plain text. */
import type { Suspicion } from './input';

export const suspicionMarkdown = ({ steps, fix }: Pick<Suspicion, 'steps' | 'fix'>): string =>
  `**Steps:** ${plain(steps)}\n\n**Suggested fix:** ${plain(fix)}`;

/** Escapes all ASCII punctuation, since Markdown makes a link even of a bare address. Keeps line breaks, but no blank line or indentation. */
const plain = (text: string): string => text.replace(/[!-/:-@[-`{-~]/g, '\\$&').replace(/\s*\n\s*/g, '  \n');
