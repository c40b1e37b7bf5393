/** What VS Code's light bulb makes of the server's actions, for an example of every rule. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { CodeAction } from 'vscode-languageserver/node';
import { chooseActionCommand, lightBulbEntries } from '../../client/src/findings/light-bulb';
import { rules } from '../../core/rules';
import {
  configureCommand,
  designCommand,
  drillFindingCommand,
  explainCommand,
  reproduceCommand,
  simulateCommand,
} from '../../core/workspace/protocol';
import { directory, mix } from '../cli/netsplit';
import { withoutCarets } from '../support/carets';
import { casesOf, isElixir } from '../support/rule-cases';
import { startEditor, uriOf } from './editor';
import { inMemory } from './in-memory';

const commands = [explainCommand, simulateCommand, designCommand, reproduceCommand, drillFindingCommand, configureCommand];

const reachedFrom = (entry: CodeAction): CodeAction[] =>
  entry.command?.command === chooseActionCommand ? (entry.command.arguments ?? []) : [entry];
const titlesOf = (actions: readonly CodeAction[]) => actions.map(({ title }) => title);

for (const rule of rules)
  test(`${rule.id} has at most five entries, which start with its best edit and reach every action`, async (t) => {
    const cases = casesOf(rule).filter(({ bad }) => bad !== undefined);
    const [example] = cases.sort((a, b) => (b.suggested?.length ?? 0) - (a.suggested?.length ?? 0));
    assert.ok(example?.bad);
    const text = withoutCarets(example.bad);
    const folder = directory(t, {
      ...((example.project || !isElixir(example)) && { 'mix.exs': mix }),
      ...example.project,
      [example.path]: text,
      '.netsplit.json': '{ "profile": "strict" }',
    });
    const editor = await startEditor(t, inMemory, { folders: [uriOf(folder)], initializationOptions: { commands } });
    const uri = uriOf(folder, example.path);
    await editor.open(uri, text, isElixir(example) ? 'elixir' : 'plaintext');
    const finding = (await editor.diagnostics(uri)).find(({ code }) => code === rule.id);
    assert.ok(finding);
    const actions = await editor.codeActions(uri, finding.range, { diagnostics: [finding], only: ['quickfix'] });
    assert.ok(actions.length > 0);
    const best = actions.find(({ edit, title }) => edit && !title.startsWith(`Disable ${rule.id}`));
    // A race that confirms the finding adds two entries of its own.
    for (const [isConfirmed, limit] of [
      [false, 5],
      [true, 3],
    ] as const) {
      const entries = lightBulbEntries(actions, () => isConfirmed);
      assert.ok(entries.length <= limit, titlesOf(entries).join('\n'));
      if (best) assert.equal(entries[0], best);
      assert.deepEqual(titlesOf(entries.flatMap(reachedFrom)).sort(), titlesOf(actions).sort());
    }
  });
