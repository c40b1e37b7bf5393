/** Tests how edits rejected by the gate appear to the user. No real rule produces one, so this uses a stub rule. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { explainLine } from '../../cli/src/check/explain-line';
import { findTargets } from '../../cli/src/lint/find-targets';
import { lintTargets } from '../../cli/src/lint/lint-targets';
import { openWorkspace } from '../../cli/src/lint/open-workspace';
import { findingsOf, suggestionsOf } from '../../cli/src/output/report';
import { callsTo } from '../../core/elixir/facts';
import { replace } from '../../core/lint/edits/basic';
import type { Rule } from '../../core/lint/rule';
import { directory, mix } from './netsplit';

const rule: Rule = {
  id: 'old-store',
  summary: 'The old store is called.',
  category: 'correctness',
  severity: 'warning',
  fixable: 'safe',
  triggers: { calls: ['Old.get'] },
  check: (file) =>
    callsTo(file, ['Old.get']).map(({ range }) => ({
      range,
      message: 'The old store is called.',
      fix: { title: 'Use the new store', edits: [replace(range, 'New.get(key)')] },
      suggestions: () =>
        ['load(id)', 'id'].map((code) => ({ title: `Write ${code}`, class: 'fix' as const, edits: [replace(range, code)] })),
    })),
};

const text = 'defmodule A do\n  def a(id), do: Old.get(id)\n  def b(key), do: Old.get(key)\nend\n';

test('a refused edit is neither offered nor applied, and --why gives the reason', async (t) => {
  const cwd = directory(t, { 'mix.exs': mix, 'lib/a.ex': text });
  const opened = await openWorkspace(cwd, ['lib']);
  const { targets } = await findTargets(['lib/a.ex'], opened.workspace, { levels: new Map() }, cwd);
  const request = { ...opened, targets, rules: [rule], cwd };

  const why = await explainLine(request, 2, assert.fail);
  assert.match(why, /The edit "Use the new store" is not offered: it uses the unbound variable `key`\./);
  assert.match(why, /The edit "Write load\(id\)" is not offered: it calls `load\/1`, which does not exist\./);

  const { before, fixes } = await lintTargets({ ...request, suggesting: true, fixing: 'safe' });
  const titles = findingsOf(before).map(({ finding }) => [finding.fix?.title, ...suggestionsOf(finding).map(({ title }) => title)]);
  assert.deepEqual(titles, [[undefined, 'Write id'], ['Use the new store']]);
  assert.equal(fixes[0]?.after, text.replace('Old.get(key)', 'New.get(key)'));
});
