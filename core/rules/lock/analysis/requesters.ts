/** Determines whether all callers of a `:global` lock pass the same requester in the lock id `{resource, requester}`. */

import { defineFlow } from '../../../analysis/solver/flow';
import type { Code } from '../../../analysis/summaries/project-code';
import { definitionOf } from '../../../analysis/values/data-flow';
import { everything } from '../../../analysis/values/flow/parts';
import { mayHaveDistinctRequester } from '../../../analysis/values/lock-arguments';
import { comesOnlyFrom } from '../../../analysis/values/origins';
import type { FileFacts } from '../../../elixir/facts';
import { type Call, tupleItems } from '../../../elixir/ir';

const callerIdentityFlow = defineFlow('identities', {
  from: (file, e) => e.kind === 'call' && comesOnlyFrom(file, e, 'self', 'reference', 'this-node'),
});

/**
 * Whether all callers use the same requester in the lock id. Decided by the values the project passes; falls back on the requester's name
 * if those are unknown.
 */
export function sharesRequester(file: FileFacts, call: Call, code: Code | undefined): boolean {
  const requester = tupleItems(call.args[0] && definitionOf(file, call.args[0]), 2)[1];
  if (!requester) return false;
  const { verdict, ends } = callerIdentityFlow.into(file, requester, code, [everything]);
  if (verdict === 'yes' && [...ends].every((kind) => kind === 'literal')) return false;
  return verdict === 'no' || !mayHaveDistinctRequester(file, call);
}
