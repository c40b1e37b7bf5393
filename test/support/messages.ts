/**
 * Extracts the string literals of TypeScript and Elixir files, and the paragraphs of Markdown files. An interpolation becomes `X`, unless
 * it contains a `--flag` string (TypeScript only).
 */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

export interface Message {
  readonly file: string;
  readonly text: string;
}

export function messagesIn(folder: string): readonly Message[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((name) => path.posix.join(folder, name))
    .filter((file) => /\.(?:ts|ex|md)$/.test(file) && !file.includes('/_build/'))
    .flatMap((file) => {
      const source = readFileSync(file, 'utf8');
      const read = file.endsWith('.md') ? markdownTexts : file.endsWith('.ex') ? elixirTexts : typeScriptTexts;
      return read(source).map((text) => ({ file, text }));
    });
}

function markdownTexts(source: string): readonly string[] {
  return source
    .replace(/\{\{[a-z][\w -]*\}\}/g, 'X')
    .split(/\n\n|\n *(?:-|\d+\.) /)
    .map((text) => text.trim());
}

function elixirTexts(source: string): readonly string[] {
  const code = source.replace(/@(?:module|type)?doc (?:"""[\s\S]*?"""|".*")|^\s*#.*/gm, '').replace(/"\s*<>\s*"/g, '');
  return [...code.replace(/#\{[^}]*\}/g, 'X').matchAll(/"((?:[^"\\\n]|\\.)*)"/g)].map(([, text = '']) => text);
}

/** Returns the string literals, except the `help` texts of flags, which only `--help` prints. */
function typeScriptTexts(source: string): readonly string[] {
  const texts: string[] = [];
  const token = /\/\/.*|\/\*[\s\S]*?\*\/|(?<=[(,=:?&|![>]\s*|return )\/(?:[^/\\[\n]|\\.|\[(?:[^\]\\\n]|\\.)*\])+\/|['"`{}]/g;
  let at = 0;

  function text(quote: string): string {
    let read = '';
    for (; at < source.length && source[at] !== quote; at++) {
      if (source[at] === '\\') read += source[++at] === 'n' ? '\n' : source[at];
      else if (quote === '`' && source.startsWith('${', at)) {
        at += 2;
        const before = texts.length;
        code();
        read += texts.slice(before).find((inner) => inner.includes('--')) ?? 'X';
        at--;
      } else read += source[at];
    }
    const joined = /^\s*\+\s*(['"`])/.exec(source.slice(++at, at + 40));
    if (!joined) return read;
    at += joined[0].length;
    return read + text(joined[1]!);
  }

  /** Scans code for strings, up to the brace that closes the current interpolation or to the end of the file. */
  function code(): void {
    for (let depth = 0; depth >= 0;) {
      token.lastIndex = at;
      const found = token.exec(source);
      if (!found) return;
      at = token.lastIndex;
      if (found[0] === '{' || found[0] === '}') depth += found[0] === '{' ? 1 : -1;
      else if (found[0].length === 1) {
        const read = text(found[0]);
        if (!/\bhelp:\s*$/.test(source.slice(Math.max(0, found.index - 20), found.index))) texts.push(read);
      }
    }
  }

  code();
  return texts;
}
