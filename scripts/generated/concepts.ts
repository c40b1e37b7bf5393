/**
 * Generates the manual's sections on consistency levels, algorithms and cluster tools. The wizard explains these, but a saved decision only
 * names them.
 */
import { bullets, joinLines } from '../../core/text/markdown';
import { capitalize } from '../../core/text/words';
import { decide } from '../../design/decide/decide';
import {
  clockSkewAdvice,
  iptablesPartitionAdvice,
  remoteObserverAdvice,
  toxiproxyPartitionAdvice,
  traceCorrelationAdvice,
} from '../../design/shared/tools';
import { section } from '../../design/show/evaluation';
import { reportOf } from '../../design/show/report';

/** The commands of an advice that match `pattern`, as a block. The plans have them within sentences. */
function commandsIn(advice: string, pattern: RegExp): string {
  const commands = advice.split('`').filter((text, index) => index % 2 === 1 && pattern.test(text));
  return ['```sh', ...commands, '```'].join('\n');
}

const toxiproxyAdvice = toxiproxyPartitionAdvice('Postgres');

const clusterToolGuides = {
  'Cut nodes apart': [
    commandsIn(iptablesPartitionAdvice, /^iptables -I/),
    'In staging, run this as root on one host, once for each peer on the other side. Packets are dropped silently, so `:nodedown` comes only after 45 to 75 s with the default `net_ticktime`. To heal the partition:',
    commandsIn(iptablesPartitionAdvice, /^iptables -D/),
  ].join('\n\n'),
  'Cut a node from a service': [
    commandsIn(toxiproxyAdvice, /^toxiproxy-cli create/),
    'In staging, start `toxiproxy-server` beside one node, and run this command. Point that node at the proxy, which is the address after `-l`. Then drop the node’s requests and their replies, while the connections stay open:',
    commandsIn(toxiproxyAdvice, /toxic add/),
    'To heal the link:',
    commandsIn(toxiproxyAdvice, /toxic remove/),
  ].join('\n\n'),
  'Follow a request across nodes': traceCorrelationAdvice,
  'Observe a remote node': remoteObserverAdvice('my_app'),
  'Watch the clocks': clockSkewAdvice,
};

export function conceptsSections(): string {
  const { consistency, algorithms } = reportOf(decide({ kind: 'state' }), { dependencies: [], files: new Map() }).evaluation;
  const levels = consistency.flatMap(({ level, meaning, implementation, cost, useWhen }) =>
    section(3, capitalize(level), [
      meaning,
      '',
      ...bullets([`**Use when:** ${useWhen}`, `**Built with:** ${implementation}`, `**Cost:** ${cost}`]),
    ]),
  );
  return joinLines([
    ...section(2, 'Consistency levels', levels),
    ...section(2, 'Algorithms', bullets(algorithms.map(({ name, summary }) => `**${name}**: ${summary}`))),
    ...section(
      2,
      'Tools for a real cluster',
      Object.entries(clusterToolGuides).flatMap(([title, text]) => section(3, title, [text, ''])),
    ),
  ]);
}
