import { branchesAround, dependenciesOf } from '../../analysis/values/data-flow';
import { atomsIn, callsTo, type FileFacts, isProcess, type ModuleDef } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { isOneOf } from '../../text/one-of';
import { contains } from '../../text/positions';

export default {
  id: 'amqp-connection-unwatched',
  summary: 'A RabbitMQ consumer does not monitor its connection.',
  category: 'partition-tolerance',
  severity: 'warning',
  whyNoEdit: 'Reconnecting needs a delay that fits the application: a plain restart can take the supervisor down while the broker is away.',
  triggers: { words: ['AMQP'] },

  *check(file) {
    if (file.broken) return;
    for (const module of file.modules.filter(isProcess)) {
      const open = consumingConnectionIn(file, module);
      if (!open) continue;
      if (callsTo(file, monitoringFunctions, module).length > 0 || atomsIn(module, file).has('DOWN')) continue;
      yield {
        range: open.callee,
        message:
          'Unmonitored AMQP connection: if it drops, this consumer stays alive but receives no more messages. Monitor the channel’s `pid`, and reconnect on `:DOWN`.',
      };
    }
  },
} satisfies Rule;

/** Returns the `Connection.open` that a consumer uses. If the code does not show which, returns the first that stays open. */
function consumingConnectionIn(file: FileFacts, module: ModuleDef): Call | undefined {
  const callsOf = (name: string) => callsTo(file, amqpSpellingsOf(name, module), module);
  const opens = new Set(callsOf('Connection.open'));
  const opensBehind = (call: Call) => [...dependenciesOf(file, call)].filter((e): e is Call => e.kind === 'call' && opens.has(e));
  const consumers = callsOf('Basic.consume');
  if (consumers.length === 0) return undefined;
  const closed = new Set(callsOf('Connection.close').flatMap((close) => opensBehind(close).filter((open) => follows(file, close, open))));
  return consumers.flatMap(opensBehind)[0] ?? [...opens].find((open) => !closed.has(open));
}

/** Whether `close` runs when `open` and the steps after it succeed, and not only in a branch for a failure. */
const follows = (file: FileFacts, close: Call, open: Call): boolean =>
  [...branchesAround(file, close)].every(({ branch, within }) => {
    if (contains(within.range, open.range)) return true;
    return branch.kind === 'case' ? branch.subject === open : isOneOf(branch.kind, 'with', 'try') && within.kind !== 'clause';
  });

const monitoringFunctions = ['Process.monitor', 'Process.link', 'Process.alive?', ':erlang.monitor', ':erlang.link'];

/** Returns the possible spellings of an AMQP function. `use AMQP` adds aliases, so the prefix is then optional. */
const amqpSpellingsOf = (name: string, { uses }: ModuleDef): readonly string[] =>
  uses.some(({ module }) => module === 'AMQP') ? [`AMQP.${name}`, name] : [`AMQP.${name}`];
