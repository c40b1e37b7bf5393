/** Turns a counter under one key of a delta CRDT into one key per replica. */

import { isOnlyUse } from '../../../analysis/values/bindings';
import { definitionOf, sameValue } from '../../../analysis/values/data-flow';
import { statementOf } from '../../../analysis/values/result-branches';
import { isSameCode } from '../../../analysis/values/same-code';
import { asOperand } from '../../../analysis/values/templates';
import { callsTo, type FileFacts, moduleOf, parentOf } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { addToCounter, counterValue, namedNeighbourCaveat } from '../../../libraries/delta-crdt';
import { replace } from '../../../lint/edits/basic';
import { codeOf, replaceCode, suggestTemplate } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import { removeStatement } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';

/** Rewrites `put(crdt, key, get(crdt, key) + amount)`, and makes the module's other reads sum the per-replica keys. */
export function counterSuggestions(file: FileFacts, read: Call, write: Call): readonly Suggestion[] {
  const [crdt, key, value, timeout] = write.args;
  if (write.name !== 'put' || read.name !== 'get' || !crdt || !key || !value || timeout) return [];
  if (value.kind !== 'binary' || !/^[+-]$/.test(value.operator) || !read.args[1] || !sameValue(file, key, read.args[1])) return [];
  const old = definitionOf(file, value.left);
  if (old !== withDefault(file, read)) return [];
  // Give up if the old value has other uses: a decision cannot rely on an eventually consistent sum.
  const assignment = statementOf(file, old);
  const removal = isOnlyUse(file, value.left) && assignment === parentOf(file, old) && removeStatement(file, assignment);
  if (value.left.kind === 'variable' && !removal) return [];

  const isOtherKey = (other: Expr | undefined): boolean => other?.kind === 'atom' && key.kind === 'atom' && other.value !== key.value;
  const others = callsTo(file, crdtAccessFunctions, moduleOf(file, write)).filter(
    (call) => call !== read && call !== write && !isOtherKey(call.args[1]),
  );
  const isSameCrdt = (call: Call): boolean => !!call.args[0] && isSameCode(call.args[0], crdt);
  if (others.some((call) => call.name !== 'get' || call.args.length !== 2 || !isSameCrdt(call))) return [];

  const [add, sum] = [freshName(file, write, 'add_to_counter'), freshName(file, write, 'counter_value')];
  const helpers = addFunction(file, write, `${counterValue(sum)}\n\n${addToCounter(add)}`);
  const argumentsOf = ({ args }: Call): string =>
    args
      .slice(0, 2)
      .map((arg) => codeOf(file, arg.range))
      .join(', ');
  const amount = codeOf(file, value.right.range);
  const signed = value.operator === '+' ? amount : `-${asOperand(amount)}`;
  const edits = [
    replaceCode(file, write.range, `${add}(${argumentsOf(write)}, ${signed})`),
    ...others.map((call) => replace(withDefault(file, call).range, `${sum}(${argumentsOf(call)})`)),
    ...(removal ? [removal] : []),
  ];
  return suggestTemplate(
    { title: 'Count under one key per replica', caveat: `Other modules have to read with \`${sum}/2\`. ${namedNeighbourCaveat}` },
    ...edits,
    helpers,
  );
}

const crdtAccessFunctions = ['get', 'put', 'delete', 'merge', 'drop', 'take', 'to_map', 'read', 'mutate'].map(
  (name) => `DeltaCrdt.${name}`,
);

/** Returns the enclosing `get(…) || 0` if there is one, otherwise the call itself. */
function withDefault(file: FileFacts, get: Call): Expr {
  const parent = parentOf(file, get);
  return parent?.kind === 'binary' && parent.operator === '||' && parent.right.kind === 'integer' && parent.right.value === 0
    ? parent
    : get;
}
