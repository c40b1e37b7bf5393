/** Whether a value is another one each time that a loop, or the handler of `:nodeup`, runs the code. */

import { type FileFacts, parentOf } from '../../elixir/facts';
import { calledName, type Expr, tagOf } from '../../elixir/ir';
import { isOneOf } from '../../text/one-of';
import type { Code } from '../summaries/project-code';
import { type Binding, bindingOf } from '../values/bindings';
import { dependenciesOf } from '../values/data-flow';
import { parameterAt } from '../values/flow/backward';
import { everything, withPath } from '../values/flow/parts';
import { listGivenTo } from '../values/result-branches';
import { defineFlow } from './flow';

/** `loop`: the value depends on a loop variable. `nodeup`: it depends on the node of such a message. */
export type Repetition = 'loop' | 'nodeup';

/** Follows a parameter to the callers, and a message to its senders. */
export function repetitionOf(code: Code | undefined, file: FileFacts, value: Expr): Repetition | undefined {
  return repetitionInFunction(file, value) ?? passedPerIteration.into(file, value, code, [everything]).sources[0]?.found;
}

function repetitionInFunction(file: FileFacts, value: Expr): Repetition | undefined {
  const bindings = [...dependenciesOf(file, value)].flatMap((e) => bindingOf(file, e) ?? []);
  const isJoiningNode = ({ source, at }: Binding): boolean => source.from === 'parameter' && tagOf(parentOf(file, at)) === 'nodeup';
  if (bindings.some(({ source }) => source.from === 'element')) return 'loop';
  return bindings.some(isJoiningNode) ? 'nodeup' : undefined;
}

function otherArgumentsBeside(file: FileFacts, e: Expr): readonly Expr[] {
  const call = parentOf(file, e);
  return call?.kind === 'call' && call.args.includes(e) ? call.args.filter((arg) => arg !== e) : [];
}

const passedPerIteration = defineFlow<Repetition>('values passed per iteration', {
  crosses: ['argument', 'message'],
  stopAt(file, e) {
    // A server's state outlives the iteration.
    const parameter = parameterAt(file, e);
    if (parameter) return parameter.owner.def.callback !== undefined && parameter.index === parameter.owner.def.arity - 1;
    // If another argument varies too, each value may go to a receiver of its own.
    return otherArgumentsBeside(file, e).some((other) => other.kind !== 'capture' && repetitionInFunction(file, other));
  },
  from(file, e, path) {
    if (path[0] === 'item' && otherArgumentsBeside(file, e).some((other) => other.kind === 'capture' && listGivenTo(file, other) === e))
      return 'loop';
    const binding = bindingOf(file, e);
    return binding && binding.source.from !== 'value' && repetitionInFunction(file, e);
  },
  // Another server gives another reply.
  besides: (_file, e) => (e.kind === 'call' && calledName(e) === 'GenServer.call' ? withPath([e.args[0]], [everything]) : []),
  // A loop has ended when its result is used.
  through: (_file, e) => (e.kind === 'for' || (e.kind === 'call' && isOneOf(e.module, 'Enum', 'Stream', 'Map')) ? [] : undefined),
});
