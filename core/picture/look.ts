/** HTML helpers shared by all pages, styled by `look.css`. */
import { escapeXml } from '../text/svg';
import style from './look.css';

export const sharedPageCss: string = style;

/** The workflow stage that a page belongs to. There is no Fix stage here, because fixes happen in the editor. */
export type Stage = 'Find' | 'Design' | 'Prove';

export type Tone = 'good' | 'caution' | 'bad' | 'neutral';

const glyphs: Readonly<Record<Tone, string>> = { good: '✓', caution: '!', bad: '✕', neutral: '–' };

/** Renders a status icon. It is hidden from screen readers, so the adjacent text must convey the same status. */
export function statusIcon(tone: Tone, glyph: string = glyphs[tone]): string {
  return `<span class="sign ${tone}" aria-hidden="true">${glyph}</span>`;
}

export function stageName(stage: Stage): string {
  return `<strong class="stage-name">${stage}</strong>`;
}

/** Renders a page's metadata line and title. `facts`, `title` and `mark` are inserted as HTML, unescaped. */
export function pageHeading(stage: Stage, facts: readonly string[], title: string, mark = ''): string {
  return `<p class="eyebrow">${stageName(stage)} ${facts.join(' · ')}</p><div class="title">${mark}<h1 tabindex="-1">${title}</h1></div>`;
}

/** Escapes HTML, and wraps backtick spans in `<code>`. Leaves unbalanced backticks as they are. */
export function proseToHtml(sentence: string): string {
  const parts = escapeXml(sentence).split('`');
  return parts.length % 2 === 0 ? parts.join('`') : parts.map((part, index) => (index % 2 === 1 ? `<code>${part}</code>` : part)).join('');
}

interface PageDocument {
  readonly title: string;
  /** The content security policy directive to add to `default-src 'none'`. */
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
<title>${escapeXml(title)}</title>
${head}
</head>
<body>
${body}
</body>
</html>
`;
}
