/** Lists the state that is replicated by hand, by what repairs it. */

import { type CallSite, placeOf, stepAt } from '../../analysis/calls/call-graph';
import { lastingContentsOf, writerOf } from '../../analysis/replication/contents';
import { type Copy, copiesIn, remoteMessagesIn } from '../../analysis/replication/copies';
import { filesWithRemoteCalls, remoteCallPattern } from '../../analysis/replication/fan-out';
import { expires, healsByExpiry, holdsRows, isCopiedAtStart, isFilledOnMiss, resyncOf } from '../../analysis/replication/repairs';
import type { Code } from '../../analysis/summaries/project-code';
import { type FileFacts, groupBy, moduleOf, textOf } from '../../elixir/facts';
import { withBlankProse } from '../../elixir/tokens';
import { modulesWithEffect } from '../../libraries/functions';
import type { PartKind } from '../../libraries/part';
import { backtickedName as quoted } from '../../text/markdown';
import type { CustomComponent } from './component';
import { drillOf, drillTemplate } from './copy-drill';
import { protocolsOf } from './protocols';

const syncedCopy: PartKind = {
  id: 'synced-copy',
  heading: 'Caches and tables updated by broadcasts or remote calls',
  purpose: 'database',
  consistency: 'unmerged',
  partition: {
    majority: 'Serves its own copy, and misses the updates and invalidations of the other side.',
    minority: 'The same.',
    heal: 'Missed messages are not sent again. An entry stays stale or missing until it expires, is written again or is reloaded.',
  },
  glance: ['Can miss the other side’s updates', 'Can miss the other side’s updates', 'Stale until expired or reloaded'],
  needs: ['An expiry on every entry, or a reload from the source when a node reconnects.'],
};

const resyncedCopy: PartKind = {
  ...syncedCopy,
  id: 'resynced-copy',
  heading: 'Caches and tables that are also synced on a timer or a reconnect',
  consistency: 'merged',
  partition: { ...syncedCopy.partition, heal: 'The code syncs the copy again. How it treats deletions and conflicts was not traced.' },
  glance: [syncedCopy.glance[0], syncedCopy.glance[1], 'Stale until the next sync'],
  needs: ['A sync that also carries deletions, if entries are ever deleted.'],
};

const expiringCopy: PartKind = {
  ...resyncedCopy,
  id: 'expiring-copy',
  heading: 'Caches updated by messages, whose entries expire',
  partition: { ...syncedCopy.partition, heal: 'Missed messages are not sent again. A stale entry expires, and is then loaded again.' },
  glance: [syncedCopy.glance[0], syncedCopy.glance[1], 'Stale until it expires'],
  needs: ['An expiry no longer than you can afford to serve an old value.'],
};

export const copyKinds: readonly PartKind[] = [syncedCopy, resyncedCopy, expiringCopy];

export const syncedLimit: PartKind = {
  id: 'synced-rate-limit',
  heading: 'Rate limits synced by messages',
  purpose: 'database',
  partition: {
    majority: 'Counts the hits on its own side, so a client that reaches both sides gets the limit on each.',
    minority: 'The same.',
    heal: 'Missed hits are not sent again.',
  },
  glance: ['Can miss the other side’s hits', 'Can miss the other side’s hits', 'Missed hits stay uncounted'],
  needs: [],
};

const countsRateLimitHit = (site: CallSite): boolean =>
  /RateLimit|Throttl/.test(site.function.module) && /(?:throttle|\.hit|\.inc|\.check_rate)$/.test(stepAt(site).calls);

export function syncedCachesOf(code: Code): readonly CustomComponent[] {
  const files = [...new Set([...filesWithRemoteCalls(code), ...code.filesWith([/handle_(?:info|cast|call)|Node\.list/])])];
  const hits = files
    .flatMap((file) => remoteMessagesIn(code, file, ({ sites }) => sites.some(countsRateLimitHit)))
    .flatMap(({ handler }) => handler.sites.filter(countsRateLimitHit));
  // The state that Raft or Paxos sends to its members is no cache, and must not expire.
  const consensus = protocolsOf(code).filter(({ kind }) => kind.id === 'own-consensus');
  const isAgreed = ({ fields, at }: Copy): boolean => fields.length > 0 && consensus.some(({ path }) => path === at.path);
  const copies = files.flatMap((file) => copiesIn(code, file)).filter((copy) => !onlyListens(code, copy) && !isAgreed(copy));
  return [
    ...[...groupBy(copies, ({ name }) => name).values()].flatMap((same) => {
      // One store is listed once, by the change that is repaired least.
      const components = same.map((copy) => componentOf(code, copy));
      const worst = copyKinds.find((kind) => components.some((each) => each.kind === kind));
      return components.filter(({ kind }) => kind === worst);
    }),
    ...hits.map((hit) => ({ kind: syncedLimit, name: quoted(hit.function.module), ...placeOf(hit) })),
    ...code.gather(['quote', remoteCallPattern], quotedCopiesIn).map((copy) => ({ ...copy, kind: syncedCopy })),
  ];
}

/** Whether a server reacts to the message, but keeps neither rows nor its callers' writes. */
const onlyListens = (code: Code, copy: Copy): boolean =>
  copy.fields.length > 0 && !writerOf(code, copy) && !holdsRows(code, copy) && !isFilledOnMiss(code, copy);

function componentOf(code: Code, copy: Copy): CustomComponent {
  const how = copy.by === 'call' ? 'Changed by a call on the other nodes.' : `Changed on a message to ${quoted(copy.module)}.`;
  const listed = (kind: PartKind, ...notes: readonly string[]) => ({
    kind,
    name: copy.name,
    note: [how, ...notes].join(' '),
    changedAt: copy.changedAt,
    ...copy.at,
  });
  if (healsByExpiry(code, copy)) return listed(expiringCopy);
  const [resync, contents] = [resyncOf(code, copy), lastingContentsOf(code, copy)];
  if (resync?.overwrite && contents === 'writes')
    return { ...listed(syncedCopy, 'A reconnect replaces it with a peer’s copy.'), drill: drillOf(code, copy) };
  if (resync) return listed(resyncedCopy);
  const atStart = isCopiedAtStart(code, copy) ? ['Copies from its peers only when it starts.'] : [];
  const staysStale = contents !== undefined || (copy.isIdentified && !expires(code, copy) && holdsRows(code, copy));
  if (!staysStale) return listed(syncedCopy, ...atStart);
  return {
    ...listed(syncedCopy, ...atStart, 'No expiry or resync was found.'),
    drill: contents === 'writes' ? drillOf(code, copy) : drillTemplate,
  };
}

const cacheUpdatePattern = new RegExp(String.raw`(?:${modulesWithEffect('clears cache').join('|')})\.(?:put|insert|del|update|clear)`);

/** Finds `quote` blocks that contain both a cache update and a multi-node call. Searches their text, since quoted code has no facts. */
function quotedCopiesIn(file: FileFacts) {
  return file.exprs.flatMap((e) => {
    const text = e.kind === 'quote' ? withBlankProse(textOf(file, e.range)) : '';
    const call = /(?:rpc|GenServer)\.(?:multi_?call|multicast|abcast|eval_everywhere)\(/.exec(text);
    if (!call || !cacheUpdatePattern.test(text)) return [];
    const start = e.range.start + call.index;
    const name = `caches defined by ${quoted(moduleOf(file, e)?.name ?? file.path)}`;
    return { name, note: 'Changed by a call on the other nodes.', path: file.path, range: { start, end: start + call[0].length } };
  });
}
