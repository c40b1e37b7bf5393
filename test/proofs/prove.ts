/** Runs a batch of proofs: the lab must reproduce each bug, and must pass after each finding's first edit is applied. */

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { applyEdits, lineStarts } from '../../core/text/positions';
import type { DrillHistory } from '../../lab/history/drill';
import { replay } from '../../lab/oracles/drill/state';
import { netsplit } from '../cli/netsplit';
import { temporaryDirectory } from '../support/lab';
import { netsplit as lab } from '../support/race';
import type { Batch, Proof } from './list';

type Env = Readonly<Record<string, string | undefined>>;

interface Position {
  readonly line: number;
  readonly column: number;
}

interface JsonEdit {
  readonly edits: readonly { readonly path?: string; readonly range: { start: Position; end: Position }; readonly newText: string }[];
}

interface Finding {
  readonly rule: string;
  readonly path: string;
  readonly range: { readonly start: Position };
  readonly fix?: JsonEdit;
  readonly suggestions?: readonly JsonEdit[];
  readonly suggestionsWithConflicts?: readonly JsonEdit[];
}

/** The result of one race or drill in the JSON report. */
interface Result {
  readonly name: string;
  readonly status: string;
  readonly failures: readonly { readonly message: string; readonly differences?: string[]; readonly details?: string[] }[];
  readonly scenarios?: readonly { readonly status: string }[];
  readonly watched?: { readonly own: { readonly expressions: readonly string[] } };
}

interface Run {
  readonly status: number | null;
  readonly text: string;
  readonly results: readonly Result[];
  readonly histories: readonly DrillHistory[];
}

/** A file may need several edits, because one edit can leave a follow-up finding. */
const maxEditsPerFile = 3;

/** Runs the batch's proofs in `root`, a copy of the batch that is edited in place. */
export async function prove(t: TestContext, batch: Batch, root: string, env: Env = {}): Promise<void> {
  const findings = await check(root);
  const unreported = batch.proofs.filter((proof) => !findings.some((finding) => belongsToProof(proof, finding)));
  assert.deepEqual(namesOf(unreported), [], 'These have no finding of their rule.');

  const before = await run(batch, root, env);
  const unshown = batch.proofs.filter((proof) => failureOf(proof, batch, before) === undefined);
  assert.deepEqual(namesOf(unshown), [], `These do not fail as their first line says:\n${before.text}`);

  await applyFirstEdits(batch, root, findings);

  const after = await run(batch, root, env);
  for (const proof of batch.proofs) {
    await t.test(proof.name, () => {
      const edited = readFileSync(path.join(root, proof.file), 'utf8');
      assert.equal(failureOf(proof, batch, after), undefined, `It still fails after the edit:\n${edited}`);
      const checked = after.results.flatMap(({ name, watched }) => watched?.own.expressions ?? name);
      assert.ok(checked.includes(proof.name), `No race or invariant of this name has run:\n${after.text}`);
    });
  }
  const statuses = after.results.flatMap(({ status, scenarios = [] }) => [status, ...scenarios.map((each) => each.status)]);
  assert.deepEqual([after.status, ...new Set(statuses)], [0, 'passed'], after.text);
  for (const history of after.histories) assertMajorityLeads(history);
}

const namesOf = (proofs: readonly Proof[]): readonly string[] => proofs.map(({ name }) => name);

export async function run({ command }: Batch, root: string, env: Env): Promise<Run> {
  const [report, history] = ['report', 'history'].map((name) => path.join(temporaryDirectory(), `${name}.json`)) as [string, string];
  const args = [command, '--format', 'pretty', '--output-file', `json:${report}`, ...(command === 'drill' ? ['--history', history] : [])];
  const { status, stdout, stderr } = await lab(root, [...args, '--no-progress'], { env });
  const text = `${stdout}${stderr}`;
  assert.ok(status === 0 || status === 1, text);
  const { scenarios, drills } = JSON.parse(readFileSync(report, 'utf8'));
  return { status, text, results: drills ?? scenarios, histories: drills ? JSON.parse(readFileSync(history, 'utf8')).drills : [] };
}

/** Returns the text of the proof's expected failure, if it occurred in the proof's race or in the batch's shared drill. */
function failureOf(proof: Proof, { command }: Batch, { results }: Run): string | undefined {
  const failures = results.filter(({ name }) => command === 'drill' || name === proof.name).flatMap((result) => result.failures);
  const texts = failures.map(({ message, differences = [], details = [] }) => [message, ...differences, ...details].join('\n'));
  return texts.find((text) => proof.failure.every((part) => text.includes(part)));
}

export async function check(cwd: string): Promise<readonly Finding[]> {
  return JSON.parse((await netsplit(['check', '--format', 'json', '--no-cache'], { cwd })).stdout).findings;
}

const belongsToProof = (proof: Proof, { rule, path }: Finding): boolean =>
  rule === proof.rule && [proof.file, 'lib/application.ex'].includes(path);

/**
 * Applies the first quick fix of each proof's finding and of any follow-up findings, until nothing is reported. Other rules' findings that
 * exist from the start get no edit, so a pass is due to the proof's own rule.
 */
export async function applyFirstEdits({ proofs }: Batch, root: string, first: readonly Finding[]): Promise<void> {
  const keyOf = (finding: Finding) => `${finding.path}: ${finding.rule}`;
  const foreign = new Set(first.filter((finding) => !proofs.some((proof) => belongsToProof(proof, finding))).map(keyOf));
  const counts = new Map<string, number>();
  for (let findings = first; findings.length > 0; findings = await check(root)) {
    const own = findings.filter((finding) => !foreign.has(keyOf(finding)));
    assert.ok(own.length > 0, `These are of no proof:\n${findings.map(keyOf).join('\n')}`);
    // Edit each file at most once per round, because an edit invalidates the positions of the others.
    const changed = new Set<string>();
    for (const finding of own) {
      const failure = (problem: string) => `${keyOf(finding)} ${problem}:\n${readFileSync(path.join(root, finding.path), 'utf8')}`;
      const firstEdit =
        finding.fix ?? finding.suggestions?.[0] ?? finding.suggestionsWithConflicts?.[0] ?? assert.fail(failure('has no edit'));
      const files = new Set(firstEdit.edits.map((edit) => edit.path ?? finding.path));
      if ([...files].some((file) => changed.has(file))) continue;
      const count = (counts.get(finding.path) ?? 0) + 1;
      assert.ok(count <= maxEditsPerFile, failure(`remains after ${maxEditsPerFile} edits`));
      counts.set(finding.path, count);
      for (const file of files) {
        apply(path.join(root, file), { edits: firstEdit.edits.filter((edit) => (edit.path ?? finding.path) === file) });
        changed.add(file);
      }
    }
  }
}

function apply(file: string, { edits }: JsonEdit): void {
  const text = readFileSync(file, 'utf8');
  const starts = lineStarts(text);
  const offsetOf = ({ line, column }: Position) => (starts[line - 1] ?? text.length) + column - 1;
  const inOffsets = edits.map(({ range, newText }) => ({ range: { start: offsetOf(range.start), end: offsetOf(range.end) }, newText }));
  writeFileSync(file, applyEdits(text, inOffsets));
}

/** Asserts that the larger side of a cut has a leader, because `at_most_one` would also pass if nobody led. */
function assertMajorityLeads({ drill, clusters }: DrillHistory): void {
  if (!drill.scenarios.includes('cut')) return;
  const led = new Set<string>();
  for (const timeline of clusters) {
    for (const [, { links, looks }] of replay(timeline)) {
      const majority = links.state === 'closed' ? (links.sides.find((side) => side.length > drill.nodes / 2) ?? []) : [];
      for (const label of majority) for (const { registry, name } of looks.get(label)?.names ?? []) if (registry === 'role') led.add(name);
    }
  }
  const leaderless = drill.invariants.filter(({ kind, name }) => kind === 'at-most-one' && !led.has(name)).map(({ name }) => name);
  assert.deepEqual(leaderless, [], 'These had no leader on the larger side of the cut.');
}
