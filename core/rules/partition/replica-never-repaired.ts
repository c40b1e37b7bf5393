import { placeOf } from '../../analysis/calls/call-graph';
import { lastingContentsOf } from '../../analysis/replication/contents';
import { copiesIn } from '../../analysis/replication/copies';
import { multiNodeCallPattern } from '../../analysis/replication/fan-out';
import { resyncOf } from '../../analysis/replication/repairs';
import { codeAround } from '../../analysis/summaries/project-code';
import { summaryOf } from '../../analysis/summaries/summary-reads';
import type { Rule } from '../../lint/rule';

export default {
  id: 'replica-never-repaired',
  summary: 'Changes are sent to every node, but a node that misses one in a partition never gets it.',
  category: 'partition-tolerance',
  designKind: 'data',
  severity: 'info',
  onlyInCluster: true,
  readsSummaries: true,
  whyNoEdit: 'The cure is a matter of design: the right way to merge two copies depends on what the data means.',
  triggers: {
    words: ['GenServer', 'Agent', 'rpc', 'erpc', 'gen_rpc', 'Node'],
    parts: ['multicall', 'multicast'],
    pattern: new RegExp(
      String.raw`${multiNodeCallPattern.source}|Node\.list|:erlang\.nodes|get_members|subscribe|(?:cast|call|send)\(\s*\{`,
    ),
  },

  *check(file, { project }) {
    if (file.broken) return;
    const code = codeAround(file, project);
    for (const copy of copiesIn(code, summaryOf(file), (store) => store.isIdentified)) {
      const contents = lastingContentsOf(code, copy);
      if (!contents || !copy.sender) continue;
      const sent = { ...placeOf(copy.sender), message: 'The change is sent here, to connected nodes only.' };
      const changed = { ...copy.changedAt, message: 'Each node changes its own copy here.' };
      const [range, related] = sent.path === file.path ? [sent.range, [changed]] : [copy.at.range, [sent]];
      const resync = resyncOf(code, copy);
      const overwrite = contents === 'writes' && resync?.overwrite;
      if (overwrite) {
        const isHere = overwrite.path === file.path;
        yield {
          range: isHere ? overwrite.range : range,
          about: copy.module,
          message: messages.overwrite,
          related: [isHere ? sent : { ...overwrite, message: 'The copy is replaced here.' }],
        };
        continue;
      }
      yield {
        range,
        about: resync ? copy.name : copy.module,
        message: messages[contents],
        related,
        ...(contents === 'rows' && { designKind: 'cache' as const }),
        silencedBy: resync && { ...resync.at, message: `The copy is synced again here, on a ${resync.on}.` },
      };
    }
  },
} satisfies Rule;

const messages = {
  writes:
    'Missing partition handling: a disconnected node misses this change, and nothing resends it. Exchange and merge the state on `:nodeup` or on a timer.',
  rows: 'Missing partition handling: a node that misses this message keeps serving the old rows. Reload them on `:nodeup` or on a timer.',
  overwrite:
    'State replaced after a partition: a reconnect overwrites this copy with a peer’s, so writes made on this side are lost. Merge the two copies.',
};
