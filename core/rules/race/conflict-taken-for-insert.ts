import { schemaOf } from '../../analysis/stores/queries';
import { isRepoCall } from '../../analysis/stores/store-calls';
import { lookUpDefinitionData } from '../../analysis/summaries/descriptions';
import { type Branch, branchesMatchingResultOf, isErrorPattern } from '../../analysis/values/result-branches';
import type { FileFacts } from '../../elixir/facts';
import { type Call, callsBelow, descendants, type Expr, isAtom, isVariable, keywordValue, valueOfPair } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { readsOneRow } from './analysis/commits';
import { schemasDefinedIn } from './analysis/schemas';

export default {
  id: 'conflict-taken-for-insert',
  summary: 'An insert that was skipped by `on_conflict: :nothing` is treated as a new row.',
  category: 'consistency',
  severity: 'info',
  whyNoEdit: 'Each cure changes what the insert returns after a conflict, and callers may depend on that.',
  triggers: { words: ['on_conflict'], pattern: /:nothing\b/ },

  *check(file, { project }) {
    for (const insert of file.exprs) {
      if (insert.kind !== 'call' || !ignoresConflicts(insert)) continue;
      const schema = schemaOf(file, insert.args[0]);
      const key = lookUpDefinitionData(file, project?.code, schema, schemasDefinedIn)?.key;
      const branches = branchesMatchingResultOf(file, insert);
      const tests = branches.flatMap((branch) => nilTests(branch, key?.name ?? 'id'));
      const [test] = tests;
      const lookup = test ? undefined : branches.map((branch) => lookupAfterError(file, branch, schema)).find((found) => found);
      const related = [{ message: 'A conflict is ignored here.', range: insert.callee }];
      if (test && key?.generated)
        yield {
          range: test.range,
          message: `Insert conflict not detected: \`${key.name}\` is set even on a conflict, so duplicates look new. Reload the row, or count with \`Repo.insert_all\`.`,
          related,
        };
      if (lookup)
        yield {
          range: lookup.callee,
          message:
            'Insert conflict not detected: `on_conflict: :nothing` returns `{:ok, struct}` with an unsaved struct, not an error. Upsert with `returning: true`.',
          related,
        };
    }
  },
} satisfies Rule;

function ignoresConflicts(insert: Call): boolean {
  const conflict = keywordValue(insert.args[1], 'on_conflict');
  return isRepoCall(insert) && /^insert!?$/.test(insert.name) && isAtom(conflict, 'nothing');
}

/** Returns the branch's nil checks on the primary key: `%{id: nil}` or `when is_nil(id)`. */
function nilTests({ pattern, guard }: Branch, key: string): readonly Expr[] {
  return [...descendants(pattern)].flatMap((pair) => {
    const value = valueOfPair(pair, key);
    if (!value) return [];
    if (value.kind === 'atom') return value.value === 'nil' ? [pair] : [];
    return [...(guard ? descendants(guard) : [])].filter(
      (e) => e.kind === 'call' && e.name === 'is_nil' && value.kind === 'variable' && isVariable(e.args[0], value.name),
    );
  });
}

/** Returns the lookup of a `schema` row in a branch that handles an error. */
function lookupAfterError(file: FileFacts, { pattern, body }: Branch, schema: string | undefined): Call | undefined {
  if (!isErrorPattern(pattern) || schema === undefined) return undefined;
  return callsBelow(body).find((e) => readsOneRow(e) && schemaOf(file, e.args[0]) === schema);
}
