/** Runs `check` and `review` on each small project in test/fixtures/projects, and compares the result with its expect.json. */
import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { check } from '../../cli/src/commands/check';
import type { Command } from '../../cli/src/commands/command';
import { review } from '../../cli/src/commands/review';
import { bundle, directory } from './netsplit';

interface Place {
  readonly path: string;
  readonly line: number;
  /** Only findings of this rule count. */
  readonly rule?: string;
}

interface Expected {
  readonly why: string;
  /** A base project whose files are copied first, so that a fixed variant needs only the files that differ. */
  readonly extends?: string;
  /** A finding starts within two lines of one of these places. */
  readonly report?: readonly Place[];
  /** No finding starts on any of these lines. */
  readonly silent?: readonly Place[];
  /** Case-insensitive patterns that the text of `review --evidence` matches. */
  readonly reviewHas?: readonly string[];
  /** Patterns that the review must not match. */
  readonly reviewLacks?: readonly string[];
}

interface Finding {
  readonly path: string;
  readonly rule: string;
  readonly message: string;
  readonly range: { readonly start: { readonly line: number } };
}

const projects = path.resolve('test/fixtures/projects');

const expectedOf = (name: string): Expected => JSON.parse(readFileSync(path.join(projects, name, 'expect.json'), 'utf8'));

function copyProject(name: string, target: string): void {
  const base = expectedOf(name).extends;
  if (base !== undefined) copyProject(base, target);
  cpSync(path.join(projects, name), target, { recursive: true });
}

/** Runs a command in this process: starting one per project would take most of the time. */
async function stdoutOf(command: Command, args: readonly string[], cwd: string): Promise<string> {
  const written: string[] = [];
  const notes: string[] = [];
  const status = await command.run(args, {
    cwd,
    env: {},
    bundles: path.dirname(bundle),
    program: bundle,
    stdin: process.stdin,
    stdout: { isTTY: false, write: (text) => written.push(text) },
    stderr: process.stderr,
    readInput: async () => Buffer.alloc(0),
    note: (message) => notes.push(message),
  });
  assert.equal(status, 0, notes.join('\n'));
  return written.join('');
}

const isNear = (finding: Finding, place: Place, lines: number) =>
  finding.path === place.path && Math.abs(finding.range.start.line - place.line) <= lines && finding.rule === (place.rule ?? finding.rule);

const describe = (finding: Finding) => `${finding.path}:${finding.range.start.line} ${finding.rule}: ${finding.message}`;

for (const name of readdirSync(projects).sort()) {
  test(name, async (t) => {
    const { why, extends: _, report = [], silent = [], reviewHas = [], reviewLacks = [], ...others } = expectedOf(name);
    assert.deepEqual(
      Object.keys(others).filter((key) => key !== 'source'),
      [],
      'expect.json has unknown keys',
    );
    assert.ok(report.length + silent.length + reviewHas.length + reviewLacks.length > 0, 'expect.json expects nothing');
    const cwd = directory(t, {});
    copyProject(name, cwd);

    if (report.length + silent.length > 0) {
      for (const place of [...report, ...silent]) {
        const lines = readFileSync(path.join(cwd, place.path), 'utf8').split('\n');
        assert.ok(place.line <= lines.length, `${place.path} has no line ${place.line}`);
      }
      const json = await stdoutOf(check, ['--format', 'json', '--fail-on', 'never', '--no-cache', '--jobs', '1'], cwd);
      const findings: Finding[] = JSON.parse(json).findings;
      assert.deepEqual(findings.filter((finding) => silent.some((place) => isNear(finding, place, 0))).map(describe), [], why);
      const isReported = report.length === 0 || findings.some((finding) => report.some((place) => isNear(finding, place, 2)));
      assert.ok(isReported, `Not reported: ${why}\nFindings:\n${findings.map(describe).join('\n')}`);
    }

    if (reviewHas.length + reviewLacks.length > 0) {
      const text = await stdoutOf(review, ['--evidence'], cwd);
      for (const pattern of reviewHas) assert.match(text, new RegExp(pattern, 'i'));
      for (const pattern of reviewLacks) assert.doesNotMatch(text, new RegExp(pattern, 'i'));
    }
  });
}
