/** Checks that each release's stored files open, and that the last one's commands work. docs/contributing/releases.md explains how to add one. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { directory, netsplit, read, write } from '../cli/netsplit';

/** A command line that worked in a release, run in `project` with the files of that release. */
export interface Call {
  readonly args: string;
  readonly note?: string;
  /** Whether the command starts nodes, in which case `test/lab` runs it. */
  readonly needsElixir?: boolean;
  /** A folder to commit to a new git repository, before `write`. */
  readonly commit?: string;
  /** Files to write first. */
  readonly write?: Readonly<Record<string, string>>;
  readonly input?: string;
  /** The expected exit status. Default: 0. */
  readonly status?: number;
  /** A regular expression that standard output matches. */
  readonly says?: string;
  /** A regular expression that standard output must not match. */
  readonly never?: string;
  /** A regular expression that standard error must not match. */
  readonly neverNotes?: string;
  /** Fields of the JSON output as `fieldsOf` writes them, separated by spaces. */
  readonly fields?: string;
  /** Texts that their files contain exactly once afterwards. */
  readonly once?: FileText | readonly FileText[];
}

type FileText = Readonly<Record<'file' | 'text', string>>;

export interface Contract {
  /** Only for the last release: its public names, space-separated, by kind (such as "VS Code commands"). */
  readonly names?: Readonly<Record<string, string>>;
  readonly calls: readonly Call[];
}

const folder = path.resolve('test/releases');

export const releases: readonly string[] = readdirSync(folder).filter((name) => existsSync(path.join(folder, name, 'contract.json')));

export function contractOf(release: string): Contract {
  return JSON.parse(readFileSync(path.join(folder, release, 'contract.json'), 'utf8'));
}

/** A copy of the sample project with the files that a release stored, removed after the test. */
export function projectOf(t: TestContext, release?: string): string {
  const root = directory(t, {});
  for (const source of release ? ['project', release] : ['project']) cpSync(path.join(folder, source), root, { recursive: true });
  return root;
}

/** Each field with its type, such as `.findings[].rule:string`, down to `depth` keys. */
export function fieldsOf(value: unknown, prefix = '', depth = Number.POSITIVE_INFINITY): readonly string[] {
  if (value === null) return [];
  if (Array.isArray(value)) return [`${prefix}:array`, ...(depth > 0 ? value.flatMap((item) => fieldsOf(item, `${prefix}[]`, depth)) : [])];
  const entries = typeof value === 'object' && depth > 0 ? Object.entries(value) : [];
  return [`${prefix}:${typeof value}`, ...entries.flatMap(([key, item]) => fieldsOf(item, `${prefix}.${key}`, depth - 1))];
}

/** Returns the space-separated `names` that are not in `present`. */
export function missing(names: string, present: readonly string[]): readonly string[] {
  const known = new Set(present);
  return names.split(' ').filter((name) => !known.has(name));
}

/** A stored record of `verify` names its commit, so the commit's id must be the same in every run. */
function commitReproducibly(cwd: string): void {
  const date = '1767225600 +0000';
  const env = { PATH: process.env.PATH, GIT_CONFIG_NOSYSTEM: '1', GIT_AUTHOR_DATE: date, GIT_COMMITTER_DATE: date };
  const settings = ['user.name=Test', 'user.email=test@example.com', 'core.fileMode=false'].flatMap((each) => ['-c', each]);
  const git = (...args: string[]) => execFileSync('git', [...settings, ...args], { cwd, env, stdio: 'pipe' });
  git('init', '--object-format=sha1');
  git('add', '--all');
  git('commit', '--message', 'Faulty');
}

/** Fails if the call no longer does what it did in the release. */
export async function check(t: TestContext, release: string, call: Call, env: Readonly<Record<string, string>> = {}): Promise<void> {
  const cwd = projectOf(t, release);
  if (call.commit) commitReproducibly(path.join(cwd, call.commit));
  write(cwd, call.write ?? {});
  const { status, stdout, stderr } = await netsplit(call.args.split(' '), { cwd, env, input: call.input ?? '' });
  assert.equal(status, call.status ?? 0, stderr + stdout);
  if (call.says) assert.match(stdout, new RegExp(call.says));
  if (call.never) assert.doesNotMatch(stdout, new RegExp(call.never, 'm'));
  if (call.neverNotes) assert.doesNotMatch(stderr, new RegExp(call.neverNotes));
  for (const { file, text } of [call.once ?? []].flat()) assert.equal(read(cwd, file).split(text).length - 1, 1, text);
  if (call.fields) {
    const documents = /jsonl|--format events/.test(call.args) ? stdout.trim().split('\n') : [stdout];
    const fields = documents.flatMap((text) => fieldsOf(JSON.parse(text)));
    assert.deepEqual(missing(call.fields, fields), []);
  }
}
