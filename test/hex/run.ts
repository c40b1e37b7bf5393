/** Runs the CLI on projects with the real libraries. No run may change its project or leave a database. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { after } from 'node:test';
import { cacheHome, temporaryDirectory } from '../support/lab';
import { psql } from '../support/lab-database';
import { startPostgres } from '../support/postgres';
import { netsplit } from '../support/race';
import { changesOf, createProject, hexEnv, prepareLibraries, snapshotTree } from './project';

interface Report {
  readonly findings: readonly { rule: string; severity: string; path: string; message: string; range: { start: { line: number } } }[];
  readonly scenarios: readonly { name: string; status: string; reason?: string; failures: readonly unknown[] }[];
  readonly stores: readonly { name: string; status: string }[];
  readonly drills: readonly { status: string; watched: { writes: { acknowledged: number; lost: number } } }[];
}

export const libraries = prepareLibraries();
const postgres = await startPostgres();
after(() => postgres.stop());
export const env = { ...hexEnv, ...postgres.env, XDG_CACHE_HOME: createCache() };

/** Shares only the compiled agent between test files. The projects' builds are large, so they are removed when the file ends. */
function createCache(): string {
  const home = temporaryDirectory();
  const agents = 'netsplit/lab/agents';
  mkdirSync(path.join(cacheHome, agents), { recursive: true });
  mkdirSync(path.join(home, path.dirname(agents)), { recursive: true });
  symlinkSync(path.join(cacheHome, agents), path.join(home, agents));
  return home;
}

export const project = (...layers: readonly string[]) => createProject(libraries, layers);

/** Runs the command, and checks its exit status and that it leaves nothing but what `--save` writes. */
export async function run(root: string, args: readonly string[], expectedStatus: number) {
  const file = path.join(temporaryDirectory(), 'report.json');
  const before = snapshotTree(root);
  const { status, stdout, stderr } = await netsplit(root, [...args, '--verbose', '--output-file', `json:${file}`], { env });
  const text = `${stdout}${stderr}`;
  const isSaved = (name: string) => args.includes('--save') && !before.has(name) && name.startsWith('test/netsplit');
  const changes = changesOf(before, snapshotTree(root));
  assert.deepEqual(
    changes.filter((name) => !isSaved(name)),
    [],
    'the project has changed',
  );
  assert.equal(psql(postgres, 'postgres', 'SELECT datname FROM pg_database WHERE NOT datistemplate'), 'postgres');
  assert.equal(status, expectedStatus, text);
  const report: Partial<Report> = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
  const { findings = [], drills = [], stores = [] } = report;
  // These tests ask which scenarios fail the run. They read failures of severity `info` from the findings.
  const scenarios = (report.scenarios ?? []).map((each) => (each.status === 'info' ? { ...each, status: 'passed' } : each));
  return { text, findings, scenarios, drills, stores, saved: changes.filter((name) => name.endsWith('.exs')) };
}

export const fromTests = (root: string, status: number, ...args: readonly string[]) => run(root, ['race', '--from-tests', ...args], status);

export type Result = Awaited<ReturnType<typeof run>>;

export const statuses = ({ scenarios }: Result) => scenarios.map(({ status }) => status);

/** Prefers the race of `call` with itself, wherever the order of the run has put it. */
export function statusOf({ scenarios }: Result, call: string) {
  const own = scenarios.filter(({ name }) => name.includes(call));
  return (own.find(({ name }) => name.endsWith(' with itself')) ?? own[0])?.status;
}

export const findingSummaries = ({ findings }: Result) => findings.map(({ severity, rule, path }) => `${severity} ${rule} ${path}`);

export function isBefore(library: string, version: string): boolean {
  const locked = new RegExp(`:hex, :${library}, "(.*?)"`).exec(readFileSync(path.join(libraries, 'mix.lock'), 'utf8'))?.[1] ?? '';
  return locked.localeCompare(version, 'en', { numeric: true }) < 0;
}
