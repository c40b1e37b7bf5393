import { clauseMatches } from '../../analysis/values/pattern-matching';
import { type FileFacts, type FunctionClause, findFunction } from '../../elixir/facts';
import { insertAt } from '../../lint/edits/basic';
import type { Fix, Rule } from '../../lint/rule';
import { indentationAt, lineEnding } from '../../text/positions';
import { machinesIn } from './analysis/ra';

export default {
  id: 'ra-machine-missing-catch-all',
  summary: 'The `apply/3` of a `:ra` machine has no clause for unknown commands.',
  category: 'availability',
  severity: 'info',
  fixable: 'unsafe',
  whyNoEdit: 'The edit adds a clause only to an `apply/3` that is written in this file.',
  triggers: { words: ['apply'], pattern: /\bdef apply\b/ },

  *check(file, context) {
    for (const machine of machinesIn(file, context)) {
      const clauses = findFunction(machine, 'apply', 3)?.clauses ?? [];
      const [first] = clauses;
      const last = clauses.at(-1);
      if (!first || !last || clauses.some(({ clause }) => clauseMatches({ ...clause, patterns: clause.patterns.slice(1) }, undefined)))
        continue;
      yield {
        range: first.nameRange,
        message:
          'No catch-all clause in `apply/3`: an unknown command crashes every Raft member, and again on each restart. Add a final clause that returns an error.',
        fix: appendClause(file, last),
      };
    }
  },
} satisfies Rule;

function appendClause(file: FileFacts, last: FunctionClause): Fix {
  const { start, end } = last.clause.range;
  const newline = lineEnding(file.text);
  const lineStart = newline + indentationAt(file.text, start);
  const warning = '# An old member also skips a new command here. Add commands only with a new version/0.';
  const text = `${newline}${lineStart}${warning}${lineStart}def apply(_meta, _unknown, state), do: {state, {:error, :unknown_command}}`;
  return { title: 'Add a clause that skips unknown commands, also new ones', edits: [insertAt(end, text)] };
}
