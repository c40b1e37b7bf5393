/** Runs the built command line for the acceptance tests, and reads the Markdown that it writes. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { netsplit, write } from '../cli/netsplit';

/** A project with one planted bug in each module. */
export const harbour = path.resolve('test/fixtures/harbour');

const scratch = mkdtempSync(path.join(tmpdir(), 'netsplit-acceptance-'));
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));

/** A new repository with these files, which lasts until the last test of the file has run. */
export function workspace(files: Readonly<Record<string, string>> = {}): string {
  const root = mkdtempSync(path.join(scratch, 'workspace-'));
  mkdirSync(path.join(root, '.git'));
  write(root, files);
  return root;
}

/** Computes a value on first use, so that tests share one run. */
export function lazy<Value>(compute: () => Value): () => Value {
  let result: { value: Value } | undefined;
  return () => {
    result ??= { value: compute() };
    return result.value;
  };
}

/** The standard output of a command that must succeed. */
export async function run(args: readonly string[], cwd = workspace()): Promise<string> {
  const { status, stdout, stderr } = await netsplit(args, { cwd });
  assert.equal(status, 0, stderr);
  return stdout;
}

/** The JSON of `netsplit decide`. */
export async function decide(answers: object, ...flags: readonly string[]) {
  const cwd = workspace({ 'answers.json': JSON.stringify(answers) });
  return JSON.parse(await run(['decide', '--answers', 'answers.json', '--format', 'json', ...flags], cwd));
}

/** The JSON of `netsplit simulate`. */
export async function simulate(...args: readonly string[]) {
  return JSON.parse(await run(['simulate', ...args, '--format', 'json']));
}

/** Asserts that a text, or a value as JSON, matches every pattern. */
export function assertMentions(value: unknown, ...patterns: readonly RegExp[]): void {
  const text = typeof value === 'string' ? value : (JSON.stringify(value) ?? '');
  for (const pattern of patterns) assert.match(text, pattern);
}

/** The text under the first heading that matches, with its subsections. */
export function section(markdown: string, title: RegExp): string {
  const headings = [...markdown.matchAll(/^```[\s\S]*?^```|^(#+) (.*)$/gm)].flatMap(({ 0: line, 1: marks, 2: text = '', index }) =>
    marks ? [{ level: marks.length, text, start: index, end: index + line.length }] : [],
  );
  const found = headings.find(({ text }) => title.test(text));
  assert.ok(found, `no heading matches ${title}: ${headings.map(({ text }) => text).join(' | ')}`);
  const next = headings.find(({ start, level }) => start > found.start && level <= found.level);
  return markdown.slice(found.end, next?.start);
}

/** The first line that matches, such as a list item or a table row. */
export function line(text: string, pattern: RegExp): string {
  return text.split('\n').find((one) => pattern.test(one)) ?? assert.fail(`no line matches ${pattern}:\n${text}`);
}
