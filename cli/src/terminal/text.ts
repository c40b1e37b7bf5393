/** Terminal text helpers: colour detection, and escaping of control characters. */
import { styleText } from 'node:util';

const styles = ['blue', 'bold', 'cyan', 'dim', 'green', 'red', 'yellow'] as const;
type Style = (typeof styles)[number];

/** A function for each style. They do nothing where there is no colour. */
export type Colours = Readonly<Record<Style, (text: string) => string>>;

const paintingWith = (paint: (style: Style, text: string) => string): Colours =>
  Object.fromEntries(styles.map((style) => [style, (text: string) => paint(style, text)])) as Colours;

const allColours = paintingWith((style, text) => styleText(style, text, { validateStream: false }));

export const noColours: Colours = paintingWith((_, text) => text);

/** `NO_COLOR` turns colours off, and otherwise `FORCE_COLOR` decides. Without either, they are on for a terminal that is not dumb. */
export function coloursFor(stream: { readonly isTTY?: boolean }, env: Readonly<Record<string, string | undefined>>): Colours {
  return wantsColour(stream, env) ? allColours : noColours;
}

function wantsColour(stream: { readonly isTTY?: boolean }, env: Readonly<Record<string, string | undefined>>): boolean {
  if (env.NO_COLOR) return false;
  if (env.FORCE_COLOR) return env.FORCE_COLOR !== '0' && env.FORCE_COLOR !== 'false';
  return stream.isTTY === true && env.TERM !== 'dumb';
}

/** Replaces each control character except tab with one visible character, so the length stays the same. */
export function printable(text: string): string {
  return text.replace(controlCharacters, (unit) => {
    const code = unit.charCodeAt(0);
    return code < 0x20 ? String.fromCharCode(0x2400 + code) : '\uFFFD';
  });
}

/** Matches control characters other than tab, and Unicode bidirectional marks. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what it looks for
const controlCharacters = /[\u0000-\u0008\u000A-\u001F\u007F-\u009F\u200E\u200F\u202A-\u202E\u2066-\u2069]/g;

/** Like `printable`, but keeps line breaks. */
export function printableLines(text: string): string {
  return text.split('\n').map(printable).join('\n');
}

/** A note or an error as stderr shows it. */
export const noteText = (message: string): string => `netsplit: ${printableLines(message)}\n`;

/** Joins the lines with spaces, and makes control characters visible. */
export function oneLine(text: string): string {
  return printable(text.replace(/(?<!\s)\s*[\r\n]\s*/g, ' '));
}

export { shellQuote } from '../../../core/text/shell-quote';

/** Under `mix netsplit`, prefixes the commands in the text with `mix`, because `netsplit` may not be on the PATH. */
export const withMixPrefix = (text: string, env: Readonly<Record<string, string | undefined>>): string =>
  env.NETSPLIT_UNDER_MIX ? text.replace(/(?<=`|\$\(|\| )netsplit [a-z]|(?<=: )netsplit decide /g, 'mix $&') : text;

/** Colours the headings and code blocks of Markdown. All other lines are passed through `prose`. */
export function highlightMarkdown(markdown: string, colours: Colours, prose: (line: string) => string = (line) => line): string {
  let fence: string | undefined;
  return markdown
    .split('\n')
    .map((line) => {
      const ticks = /^`{3,}/.exec(line)?.[0];
      if (fence === undefined && ticks) {
        fence = ticks;
        return colours.dim(line);
      }
      if (fence !== undefined && line === fence) {
        fence = undefined;
        return colours.dim(line);
      }
      if (fence !== undefined) return colours.cyan(line);
      return line.startsWith('#') ? colours.bold(line) : prose(line);
    })
    .join('\n');
}
