/** Text on terminals: colours only where they are wanted, and nothing that would steer the terminal. */
import pc from 'picocolors';

/** The functions of picocolors, which do nothing where there is no colour. */
export type Colours = ReturnType<typeof pc.createColors>;

/** `NO_COLOR` forbids colours, `FORCE_COLOR` asks for them, else a terminal that can show them has them. */
export function coloursFor(stream: { readonly isTTY?: boolean }, env: Readonly<Record<string, string | undefined>>): Colours {
  return pc.createColors(wantsColour(stream, env));
}

export const plain: Colours = pc.createColors(false);

function wantsColour(stream: { readonly isTTY?: boolean }, env: Readonly<Record<string, string | undefined>>): boolean {
  if (env.NO_COLOR) return false;
  if (env.FORCE_COLOR) return env.FORCE_COLOR !== '0' && env.FORCE_COLOR !== 'false';
  return stream.isTTY === true && env.TERM !== 'dumb';
}

/** The text with its control characters shown instead of obeyed, of the same length; tabs stay. */
export function printable(text: string): string {
  return text.replace(steering, (unit) => {
    const code = unit.charCodeAt(0);
    return code < 0x20 ? String.fromCharCode(0x2400 + code) : '\uFFFD';
  });
}

/** Control characters, and the marks that turn the direction of text. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what it looks for
const steering = /[\u0000-\u0008\u000A-\u001F\u007F-\u009F\u200E\u200F\u202A-\u202E\u2066-\u2069]/g;

/** The same for a text of several lines. */
export function printableLines(text: string): string {
  return text.split('\n').map(printable).join('\n');
}

/** A note or an error as stderr shows it. */
export const noteText = (message: string): string => `netsplit: ${printableLines(message)}\n`;

/** The text on one line. */
export function oneLine(text: string): string {
  return printable(text.replace(/(?<!\s)\s*[\r\n]\s*/g, ' '));
}

/** One argument as a POSIX shell reads it, without expanding anything. */
export const quoted = (word: string): string => (/^[\w=/.,:@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** The text with its commands as the user types them: under Mix, `netsplit` may not be on the PATH. */
export const asTyped = (text: string, env: Readonly<Record<string, string | undefined>>): string =>
  env.NETSPLIT_UNDER_MIX ? text.replace(/(?<=`)netsplit [a-z]|(?<=: )netsplit decide /g, 'mix $&') : text;

/** Markdown with headings and code set apart; the text itself stays, but for what `prose` makes of lines that are neither. */
export function highlighted(markdown: string, colours: Colours, prose: (line: string) => string = (line) => line): string {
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
