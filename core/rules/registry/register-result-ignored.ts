import { definitionOf, resultsOf } from '../../analysis/values/data-flow';
import { isStatement, isUnread } from '../../analysis/values/result-branches';
import { type FileFacts, parentOf, stepsUpFrom } from '../../elixir/facts';
import { atomOrTagOf, type Call, callsBelow, type Expr } from '../../elixir/ir';
import { libraryFunctionOf } from '../../libraries/functions';
import { idFunctions } from '../../libraries/uuid';
import type { Rule } from '../../lint/rule';
import { registrars, registrationsIn } from '../../project/usage/cluster-names';

export default {
  id: 'register-result-ignored',
  summary: 'The result of a cluster-wide name registration is ignored.',
  category: 'consistency',
  designKind: 'leader',
  severity: 'info',
  strict: true,
  yieldsTo: ['election-without-quorum'],
  triggers: { calls: registrars },

  *check(file) {
    for (const { call } of registrationsIn(file)) {
      const taken = libraryFunctionOf(call)?.taken;
      if (!taken || call.args.slice(0, 2).some((name) => isFresh(file, name)) || !(isDropped(file, call) || isBesideError(file, call)))
        continue;
      yield {
        range: call.callee,
        message: `Unchecked registration: a taken name returns \`${taken}\`, and this process runs on unregistered. Use the name’s holder instead.`,
      };
    }
  },
} satisfies Rule;

/** A name that nobody else can have: made of a UUID, a reference or a unique integer. */
function isFresh(file: FileFacts, name: Expr): boolean {
  return callsBelow(definitionOf(file, name)).some(
    (e) => idFunctions.test(`${e.module}.${e.name}`) || /^(?:unique_integer|make_ref|uuid\d?|strong_rand_bytes)$/.test(e.name),
  );
}

function isDropped(file: FileFacts, call: Call): boolean {
  const parent = parentOf(file, call);
  return parent?.kind === 'for' ? isStatement(file, parent) : isUnread(file, call);
}

/** The answer is the result of one branch, and another branch results in `:error` or `{:error, …}`. */
function isBesideError(file: FileFacts, call: Call): boolean {
  for (const [parent, at] of stepsUpFrom(file, call)) {
    if (parent.kind === 'case' || parent.kind === 'if' || parent.kind === 'cond') {
      const results = resultsOf(parent);
      return results.includes(call) && results.some((result) => result !== call && atomOrTagOf(result) === 'error');
    }
    if (parent.kind === 'block' && parent.body.at(-1) !== at) return false;
    if (parent.kind !== 'block' && parent.kind !== 'clause') return false;
  }
  return false;
}
