import { atomsIn, callsTo, isProcess, type ModuleDef } from '../../elixir/facts';
import type { Rule } from '../../lint/rule';

export default {
  id: 'amqp-connection-unwatched',
  summary: 'A RabbitMQ consumer does not monitor its connection.',
  category: 'partition-tolerance',
  severity: 'warning',
  triggers: { words: ['AMQP'] },

  *check(file) {
    if (file.broken) return;
    for (const module of file.modules.filter(isProcess)) {
      const [open] = callsTo(file, amqpSpellingsOf('Connection.open', module), module);
      const [consume] = callsTo(file, amqpSpellingsOf('Basic.consume', module), module);
      if (!open || !consume) continue;
      if (callsTo(file, monitoringFunctions, module).length > 0 || atomsIn(module, file).has('DOWN')) continue;
      yield {
        range: open.callee,
        message:
          'Unmonitored AMQP connection: if it drops, this consumer stays alive but receives no more messages. Monitor the channel’s `pid`, and reconnect on `:DOWN`.',
      };
    }
  },
} satisfies Rule;

const monitoringFunctions = ['Process.monitor', 'Process.link', 'Process.alive?', ':erlang.monitor', ':erlang.link'];

/** Returns the possible spellings of an AMQP function. `use AMQP` adds aliases, so the prefix is then optional. */
const amqpSpellingsOf = (name: string, { uses }: ModuleDef): readonly string[] =>
  uses.some(({ module }) => module === 'AMQP') ? [`AMQP.${name}`, name] : [`AMQP.${name}`];
