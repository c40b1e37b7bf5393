/** The markup of what all pages share, as HTML. `look.css` styles it. */
import { escaped } from '../text/svg';
import style from './look.css';

export const lookStyle: string = style;

/** The step of the product that a page belongs to. Fixes are made in the editor, and have no page. */
export type Stage = 'Find' | 'Design' | 'Prove';

export type Tone = 'good' | 'caution' | 'bad' | 'neutral';

const glyphs: Readonly<Record<Tone, string>> = { good: '✓', caution: '!', bad: '✕', neutral: '–' };

/** A mark before a text that says the same. */
export function sign(tone: Tone, glyph: string = glyphs[tone]): string {
  return `<span class="sign ${tone}" aria-hidden="true">${glyph}</span>`;
}

export function stageName(stage: Stage): string {
  return `<strong class="stage-name">${stage}</strong>`;
}

/** The first two lines of a page. The facts, the title and the sign are HTML. */
export function heading(stage: Stage, facts: readonly string[], title: string, mark = ''): string {
  return `<p class="eyebrow">${stageName(stage)} ${facts.join(' · ')}</p><div class="title">${mark}<h1 tabindex="-1">${title}</h1></div>`;
}

/** What stands between backticks is code; everything is text. */
export function prose(sentence: string): string {
  const parts = escaped(sentence).split('`');
  return parts.length % 2 === 0 ? parts.join('`') : parts.map((part, index) => (index % 2 === 1 ? `<code>${part}</code>` : part)).join('');
}

interface PageDocument {
  readonly title: string;
  /** The one directive of the content security policy that allows something. */
  readonly allowed: string;
  readonly head?: string;
  readonly body: string;
}

export function pageDocument({ title, allowed, head = '', body }: PageDocument): string {
  return `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="UTF-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; ${allowed}; base-uri 'none'; form-action 'none'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escaped(title)}</title>
${head}
</head>
<body>
${body}
</body>
</html>
`;
}
