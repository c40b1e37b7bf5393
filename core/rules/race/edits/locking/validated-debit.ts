/** Recognizes a debit that its own changeset checks, so that a row lock includes the check. */

import { definitionOf, resultsOfFunction } from '../../../../analysis/values/data-flow';
import type { FileFacts } from '../../../../elixir/facts';
import { type Call, type Expr, isAtom, keywordValue } from '../../../../elixir/ir';
import type { FieldUpdate } from '../../analysis/row-updates';
import { definitionCalled, type EditScope } from './scope';

/** Whether the changeset subtracts from the field and then validates a lower bound, in place or in the function that builds it. */
export function isValidatedDebit(scope: EditScope, file: FileFacts, { update, field }: FieldUpdate): boolean {
  const [changeset] = pipelineOf(file, update.args[0]);
  if (!changeset) return false;
  const helper = definitionCalled(scope, changeset);
  return helper
    ? resultsOfFunction(helper.def).every((e) => validatesDebit(helper.file, e, field))
    : validatesDebit(file, changeset, field);
}

function validatesDebit(file: FileFacts, changeset: Expr, field: string): boolean {
  const steps = pipelineOf(file, changeset);
  const validation = steps.findIndex(
    ({ name, args: [, key, bounds] }) =>
      name === 'validate_number' &&
      isAtom(key, field) &&
      ['greater_than', 'greater_than_or_equal_to'].some((bound) => keywordValue(bounds, bound)),
  );
  if (validation < 0) return false;
  return steps.slice(validation).some(({ args: [, changes] }) => {
    const value = keywordValue(changes, field);
    return value !== undefined && isSubtraction(definitionOf(file, value));
  });
}

const isSubtraction = (e: Expr): boolean =>
  e.kind === 'binary' ? e.operator === '-' : e.kind === 'call' && /^sub(?:tract)?!?$/.test(e.name);

/** The calls that build a value through their first arguments, last call first. */
function pipelineOf(file: FileFacts, e: Expr | undefined, hops = 12): readonly Call[] {
  const call = e?.kind === 'variable' ? definitionOf(file, e, 1) : e;
  return call?.kind === 'call' && hops > 0 ? [call, ...pipelineOf(file, call.args[0], hops - 1)] : [];
}
