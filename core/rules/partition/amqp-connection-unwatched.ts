import { statementOf } from '../../analysis/values/result-branches';
import { atomsIn, callsTo, type FileFacts, isProcess, type ModuleDef, textOf } from '../../elixir/facts';
import { type Call, statementsOf } from '../../elixir/ir';
import { elixir, suggest } from '../../lint/edits/code';
import { addCallbackClause } from '../../lint/edits/definitions';
import { insertBefore } from '../../lint/edits/statements';
import type { Rule, Suggestion } from '../../lint/rule';

export default {
  id: 'amqp-connection-unwatched',
  summary: 'A RabbitMQ consumer does not monitor its connection.',
  category: 'partition-tolerance',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { words: ['AMQP'] },

  *check(file) {
    if (file.broken) return;
    for (const module of file.modules.filter(isProcess)) {
      const [open] = callsTo(file, namesOf('Connection.open', module), module);
      const [consume] = callsTo(file, namesOf('Basic.consume', module), module);
      if (!open || !consume) continue;
      if (callsTo(file, watching, module).length > 0 || atomsIn(module, file).has('DOWN')) continue;
      yield {
        range: open.callee,
        message:
          'Unmonitored AMQP connection: if it drops, this consumer stays alive but receives no more messages. Monitor the channel’s `pid`, and reconnect on `:DOWN`.',
        suggestions: () => stopWithChannel(file, module, consume),
      };
    }
  },
} satisfies Rule;

function stopWithChannel(file: FileFacts, module: ModuleDef, consume: Call): readonly Suggestion[] {
  const [channel] = consume.args;
  if ((channel?.kind !== 'variable' && channel?.kind !== 'field') || !module.behaviours.includes('GenServer')) return [];
  // In a `with`, the channel exists only in the body.
  const statement = statementOf(file, consume);
  const next = statement.kind !== 'with' ? consume : statementsOf(statement.body)[0];
  const clause = elixir`
    def handle_info({:DOWN, _ref, :process, _pid, reason}, state) do
      {:stop, {:channel_down, reason}, state}
    end`;
  return suggest(
    'Monitor the channel, and stop so that the supervisor reconnects',
    next && insertBefore(file, next, `Process.monitor(${textOf(file, channel.range)}.pid)`),
    ...addCallbackClause(file, module, 'handle_info', ['DOWN', undefined, 'process', undefined, undefined], clause),
  );
}

const watching = ['Process.monitor', 'Process.link', 'Process.alive?', ':erlang.monitor', ':erlang.link'];

/** `use AMQP` aliases its modules. */
const namesOf = (name: string, { uses }: ModuleDef): readonly string[] =>
  uses.some(({ module }) => module === 'AMQP') ? [`AMQP.${name}`, name] : [`AMQP.${name}`];
