// Normalises shipped text files to LF, even if an editor or a checkout wrote CRLF.
import { isUtf8 } from 'node:buffer';
import { copyFileSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** Reads a file with LF line endings and without a byte order mark. */
export const readText = (file: string): string =>
  readFileSync(file, 'utf8')
    .replace(/^\uFEFF/, '')
    .replaceAll('\r\n', '\n');

/** Copies a file or a folder, converting CRLF to LF in text files. */
export function copyWithLf(from: string, to: string): void {
  if (statSync(from).isDirectory()) {
    for (const name of readdirSync(from)) copyWithLf(path.join(from, name), path.join(to, name));
    return;
  }
  mkdirSync(path.dirname(to), { recursive: true });
  copyFileSync(from, to);
  const bytes = readFileSync(from);
  if (bytes.includes('\r\n') && !bytes.includes(0) && isUtf8(bytes)) writeFileSync(to, readText(from));
}
