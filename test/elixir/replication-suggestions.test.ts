/** The edits for Mnesia, `:ra` and `:pg`, applied to faulty modules that then run on real nodes. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { after } from 'node:test';
import { createExtractor } from '../../core/elixir/extract';
import { lint } from '../../core/lint/linter';
import { rules } from '../../core/rules';
import { applyEdits } from '../../core/text/positions';
import { parsedProject } from '../support/project';
import { raEnv, withRa } from '../support/ra';
import { resultsOfSuggestions } from '../support/suggestions';
import { assertPasses, run } from './beam';

const extract = await createExtractor();
const inputs = path.resolve('test/elixir/replication');
const folder = mkdtempSync(path.join(tmpdir(), 'netsplit-replication-'));
after(() => rmSync(folder, { recursive: true, force: true }));

const replicationRules = rules.filter(({ id, strict }) => /^(?:mnesia|ra|pg)-/.test(id) && !strict);
const mix = extract('mix.exs', 'defmodule Bank.MixProject do\n  def project, do: [app: :bank]\nend\n');

/** Applies the first edit of the first finding, until nothing is reported. */
function applyAllEdits(text: string, rounds = 20): string {
  const file = extract('lib/example.ex', text);
  const context = { rpcWrappers: [], project: parsedProject({ facts: [mix, file] }) };
  const [finding] = lint(file, { rules: replicationRules, context, levelOf: (rule) => rule.severity }).findings;
  if (!finding) return text;
  const next = finding.fix ? applyEdits(text, finding.fix.edits) : resultsOfSuggestions(finding, {}, text)[0]?.files[file.path];
  assert.ok(next && rounds > 0, `${finding.rule.id} remains in:\n${text}`);
  return applyAllEdits(next, rounds - 1);
}

function passes(name: string, tests: number, env = {}): Promise<void> {
  const ebin = mkdtempSync(path.join(folder, name));
  const source = path.join(ebin, `${name}.ex`);
  writeFileSync(source, applyAllEdits(readFileSync(path.join(inputs, `${name}.ex`), 'utf8')));
  run('elixirc', ['--warnings-as-errors', '-o', ebin, source, path.resolve('design/code/partition/cluster.exs')], ebin, env);
  return assertPasses(tests, [path.join(inputs, `${name}_test.exs`)], ebin, ebin, env);
}

test('after their edits, Mnesia loses no update and refuses a minority, and :pg reaches other nodes', () => passes('mnesia', 2));

test('after its edits, a :ra cluster forms, its replicas agree, and an effect runs once', withRa, () => passes('ra', 1, raEnv));
