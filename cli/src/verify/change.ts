/** Builds the diff of a fix for the team's knowledge base, masking text that looks like a secret. */
import path from 'node:path';
import { structuredPatch } from 'diff';
import { maskElixir } from '../../../core/text/mask';
import type { ReadResult } from '../../../core/workspace/files';
import { withForwardSlashes } from '../../../host/disk';
import type { VerifyRun } from '../../../lab/verify/result';
import { createCachingDisk } from '../files/disk-snapshot';
import { diskAtCommit, readCommit } from '../git/files-at-commit';
import { printable } from '../terminal/text';

const maxDiffLines = 120;

/** Only the project's modules are quoted: configuration and scripts can hold secrets in any form. */
export function maskedDiffLines({ root, repository, commit, changed }: VerifyRun): readonly string[] {
  const modules = changed.filter((file) => /\.(?:ex|erl)$/.test(file) && !file.startsWith('..'));
  const now = createCachingDisk();
  const past = diskAtCommit(readCommit({ root: repository, base: commit }, root, modules, '`--write`'), now);
  const lines = modules.flatMap((file) => {
    const [before = '', after = ''] = [past, now].map((disk) => maskedText(disk.read(withForwardSlashes(path.join(root, file)))));
    const patch = structuredPatch(file, file, before, after, undefined, undefined, { context: 2, maxEditLength: 2000 });
    return patch?.hunks.flatMap((hunk) => [`@@ ${file}:${hunk.newStart}`, ...hunk.lines]) ?? [`@@ ${file}: too large to quote`];
  });
  const rest = lines.length > maxDiffLines ? [`@@ ${lines.length - maxDiffLines} more lines`] : [];
  return [...lines.slice(0, maxDiffLines), ...rest].map((line) => printable(line.trimEnd()));
}

/** Matches the secret literals that line-by-line masking misses: `@secret "x"`, a heredoc, and a string on the line after its key. */
const secretLiteral =
  /((?:cookie|password|secret|token|salt|(?:api|access|private|signing)_key)\w{0,40}(?::| =)?\s{1,80})(?:~[a-z])?(?:"""[\s\S]{0,8192}?"""|"(?:[^"\\\n]|\\.){0,4096}")/gi;

function maskedText(source: ReadResult): string {
  if (source.kind !== 'text') return '';
  const text = source.text.replace(secretLiteral, (all, key: string) => `${key}***${all.slice(key.length).replace(/[^\n]/g, '')}`);
  return `${text
    .replace(/(@\w{0,40}cookie) :\S+/g, '$1 ***')
    .trimEnd()
    .split(/\r?\n/)
    .map(maskElixir)
    .join('\n')}\n`;
}
