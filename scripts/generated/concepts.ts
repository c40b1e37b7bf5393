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

const clusterToolGuides = {
  'Cut nodes apart': iptablesPartitionAdvice,
  'Cut a node from a service': toxiproxyPartitionAdvice('Postgres'),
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
