/** A rule with each kind of offer, so that the tests of the front ends do not depend on what a real rule can judge. */
import { callsTo } from '../../core/elixir/facts';
import { withConflicts } from '../../core/lint/conflicts';
import { replace } from '../../core/lint/edits/basic';
import { createFile, suggestFix } from '../../core/lint/edits/code';
import type { Rule } from '../../core/lint/rule';

export const newStore = 'defmodule Store do\n  def get(id), do: id\nend\n';

export const conflictingRule: Rule = {
  id: 'old-store',
  summary: 'The old store is called.',
  category: 'correctness',
  severity: 'warning',
  hasSuggestions: true,
  whyNoEdit: 'Only a read has a counterpart in the new store.',
  triggers: { calls: ['Old.*'] },
  *check(file, { project }) {
    const message = 'The old store is called.';
    const inReport = () => {
      const start = project?.textOf('lib/report.ex')?.indexOf(':old') ?? -1;
      return start < 0 ? [] : [{ path: 'lib/report.ex', range: { start, end: start + 4 }, message: 'Read the `Store` here.' }];
    };
    for (const { range, callee } of callsTo(file, ['Old.get'])) {
      const logs = callsTo(file, ['IO.inspect']).map((call) => ({ range: call.range, message: 'Check what this prints.' }));
      const edits = [replace(callee, 'Store.get'), createFile('lib/new/store.ex', newStore)];
      yield { range, message, suggestions: () => withConflicts([...inReport(), ...logs], suggestFix('Use the new store', ...edits)) };
    }
    for (const { range } of callsTo(file, ['Old.put'])) yield { range, message };
    for (const { range } of callsTo(file, ['Old.scan'])) yield { range, message, whyNoEdit: () => inReport()[0] };
  },
};

export const conflictingFiles = {
  'lib/a.ex': `defmodule A do
  def a(id), do: Old.get(id)
  def b(id), do: Old.put(id, 1)
  def c(id), do: Old.scan(id, 1)
  def d(id), do: IO.inspect(id, label: "id")
end
`,
  'lib/report.ex': 'defmodule Report do\n  def source, do: :old\nend\n',
};
