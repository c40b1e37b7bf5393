/** Maps in the state of a GenServer or an Agent: stores of one node, as tables are. */
import { type FileFacts, parentOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import { bindingOf } from './bindings';
import { definitionOf } from './data-flow';

/** Whose state the value is, and which field of it: `Shop.Codes`, `Shop.Codes pending`. */
export function stateNamed(file: FileFacts, e: Expr | undefined): string | undefined {
  const whole = e?.kind === 'field' ? e.subject : e;
  const source = bindingOf(file, whole)?.source;
  if (source?.from !== 'parameter' && source?.from !== 'argument') return undefined;
  const fields = [...source.path.map((part) => (part.step === 'key' ? part.key : '_')), ...(e?.kind === 'field' ? [e.name] : [])];
  if (source.from === 'parameter') {
    const { callback, arity, module } = source.clause.def;
    return callback?.startsWith('GenServer.handle_') && source.index === arity - 1 ? [module.name, ...fields].join(' ') : undefined;
  }
  const call = parentOf(file, source.fn);
  const agent = call?.kind === 'call' && call.module === 'Agent' && call.args[0] ? definitionOf(file, call.args[0]) : undefined;
  return agent?.kind === 'alias' ? [agent.name, ...fields].join(' ') : undefined;
}
