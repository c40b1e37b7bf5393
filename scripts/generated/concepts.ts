/**
 * Generates the manual's sections on consistency levels, algorithms and cluster tools. The wizard explains these, but a saved decision only
 * names them.
 */
import { bullets, joinLines } from '../../core/text/markdown';
import { capitalize } from '../../core/text/words';
import { decide } from '../../design/decide/decide';
import { clockSkew, iptablesPartition, remoteObserver, toxiproxyPartition, traceCorrelation } from '../../design/shared/tools';
import { section } from '../../design/show/evaluation';
import { reportOf } from '../../design/show/report';

const tools = {
  'Cut nodes apart': iptablesPartition,
  'Cut a node from a service': toxiproxyPartition('Postgres'),
  'Follow a request across nodes': traceCorrelation,
  'Observe a remote node': remoteObserver('my_app'),
  'Watch the clocks': clockSkew,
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
      Object.entries(tools).flatMap(([title, text]) => section(3, title, [text, ''])),
    ),
  ]);
}
