import { defineFlow } from '../../analysis/solver/flow';
import { resultsOf } from '../../analysis/values/data-flow';
import { everything } from '../../analysis/values/flow/parts';
import { makesUniqueValue } from '../../analysis/values/known-functions';
import { isStatement, isStatementOrEachResult } from '../../analysis/values/result-branches';
import { enclosing, type FileFacts, parentOf } from '../../elixir/facts';
import { atomOrTagOf, type Call } from '../../elixir/ir';
import { libraryFunctionOf } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { registerFunctions, registrationsIn } from '../../project/usage/cluster-names';

export default {
  id: 'register-result-ignored',
  summary: 'The result of a cluster-wide name registration is ignored.',
  category: 'consistency',
  designKind: 'leader',
  severity: 'info',
  strict: true,
  yieldsTo: ['election-without-quorum'],
  whyNoEdit: 'Only you know what this process must do when the name is taken: stop, wait, or use the holder.',
  triggers: { calls: registerFunctions },

  *check(file, { project }) {
    for (const { call, name } of registrationsIn(file, undefined, project)) {
      const taken = libraryFunctionOf(call)?.taken;
      if (!taken || !(isResultDiscarded(file, call) || hasSiblingErrorBranch(file, call))) continue;
      const [fresh] = uniqueNameFlow.into(file, name, undefined, [everything]).sources;
      yield {
        range: call.callee,
        silencedBy: fresh && { message: 'The name is made of this unique value.', ...fresh.at },
        message: `Unchecked registration: a taken name returns \`${taken}\`, and this process runs on unregistered. Use the name’s holder instead.`,
      };
    }
  },
} satisfies Rule;

/** Traces a name back to a unique value: a UUID, a reference or a unique integer. */
const uniqueNameFlow = defineFlow('fresh names', { from: (_file, e) => makesUniqueValue(e) });

function isResultDiscarded(file: FileFacts, call: Call): boolean {
  const parent = parentOf(file, call);
  return parent?.kind === 'for' ? isStatement(file, parent) : isStatementOrEachResult(file, call);
}

/** Whether the call is the result of one branch while another branch returns `:error` or `{:error, …}`. */
function hasSiblingErrorBranch(file: FileFacts, call: Call): boolean {
  const branch = enclosing(file, call, 'case', 'if', 'cond');
  const results = branch ? resultsOf(branch) : [];
  return results.includes(call) && results.some((result) => atomOrTagOf(result) === 'error');
}
