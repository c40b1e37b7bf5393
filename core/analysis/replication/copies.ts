/** Finds state that is replicated by hand: a server's state, table or cache that a message or call to every node changes. */

import { type FileFacts, findFunction, groupBy } from '../../elixir/facts';
import { splitName } from '../../libraries/functions';
import type { LibraryEffect } from '../../libraries/library';
import type { Place } from '../../text/positions';
import { type CallSite, callSitesInFunction, leadsToEffect, libraryEntryOf, placeOf, stepAt } from '../calls/call-graph';
import { keyedList } from '../calls/keyed-list';
import { instancesOf } from '../processes/instances';
import type { Code } from '../summaries/project-code';
import type { FileSummary } from '../summaries/summary';
import { isFannedOutByWrapper, mayLeaveNode, runsOnAllNodes, sendsToAllNodes } from './fan-out';
import { type Handler, handlersNamed, handlersReturning, placeOfHandler } from './handlers';
import { isLongLived } from './occasions';
import { missesSubscriptions, possibleSendersOf } from './topics';
import { constantsPassedBy, passesTag, type StoreChange, stateNameOf, storeChangesIn, type Work, withoutRepeats, workFrom } from './work';

/** Code that every node runs when one of them makes a change. */
interface Delivery {
  readonly by: 'call' | 'message';
  /** The module that makes the call or handles the message, and the place in it. */
  readonly module: string;
  readonly at: Place;
  /** The call that goes to every node, if it was traced. */
  readonly sender: CallSite | undefined;
  readonly work: Work;
}

export interface Copy extends Delivery {
  /** The display name, with code in backticks. Deliveries that change the same store give copies of the same name. */
  readonly name: string;
  /** The module that changes the store, and the place in it. */
  readonly owner: string;
  readonly changedAt: Place;
  /** False if the store's name is computed, so that its other uses are unknown. */
  readonly isIdentified: boolean;
  /** The store's id in `local-caches.ts`, if it has one. */
  readonly cache: string | undefined;
  /** The fields that change, if the copy is the state of a GenServer. */
  readonly fields: readonly string[];
  readonly onlyRemoves: boolean;
}

type StoreFilter = (change: StoreChange) => boolean;

/**
 * Returns the copies that are changed by the file's calls to all nodes, and by the messages that its servers handle. It may leave out a
 * store that is not `wanted`, to save a search of other files.
 */
export function copiesIn(code: Code, file: FileSummary, wanted: StoreFilter = () => true): readonly Copy[] {
  const senders = file.functions
    .flatMap(callSitesInFunction)
    .filter(
      (site) => runsOnAllNodes(code, site) || isFannedOutByWrapper(code, site) || (isToNamedServer(site) && sendsToAllNodes(code, site, 0)),
    );
  const calls = withoutRepeats(senders).map(
    (site): Delivery => ({
      by: 'call',
      module: site.function.module,
      at: placeOf(site),
      sender: site,
      work: workFrom(code, { sites: [site] }),
    }),
  );
  const called = new Set(calls.map(({ work }) => work.handlers[0]));
  const messages = remoteMessagesIn(code, file, (handler) => changesLocalData(code, handler, wanted))
    .filter(({ handler }) => !called.has(handler))
    .map(
      ({ handler, sender }): Delivery => ({
        by: 'message',
        module: handler.module,
        at: placeOfHandler(handler),
        sender,
        work: workFrom(code, { handlers: [handler] }),
      }),
    );
  return [...calls, ...messages].flatMap((delivery) => {
    const stores = storesChangedBy(code, delivery);
    return stores.length > 0 ? stores : statesChangedBy(code, delivery);
  });
}

function changesLocalData(code: Code, handler: Handler, wanted: StoreFilter): boolean {
  const work = workFrom(code, { handlers: [handler] });
  const stores = storeChangesIn(code, work, handler.module);
  if (stores.length > 0) return stores.some(wanted);
  return work.handlers.some(({ module, changes }) => changes.length > 0 && isOnePerNode(code, module));
}

function isOnePerNode(code: Code, server: string): boolean {
  const instances = instancesOf(code, server);
  return instances !== undefined && instances.per !== 'cluster' && !instances.isKeyed;
}

const isToNamedServer = (site: CallSite): boolean => stepAt(site).args[0]?.size === 2;

const storesChangedBy = (code: Code, delivery: Delivery): readonly Copy[] =>
  [...groupBy(storeChangesIn(code, delivery.work, delivery.module), ({ name }) => name).values()].flatMap((changes) =>
    changes.slice(0, 1).map(({ name, cache, site, isIdentified }) => ({
      ...delivery,
      name,
      cache,
      owner: site.function.module,
      changedAt: placeOf(site),
      isIdentified,
      fields: [],
      onlyRemoves: changes.every(({ removes }) => removes),
    })),
  );

/** A server's state counts if each node runs one such server, and it replies to calls from the part that changes. */
function statesChangedBy(code: Code, delivery: Delivery): readonly Copy[] {
  const handler = delivery.work.handlers.find(({ changes }) => changes.length > 0);
  if (!handler || !delivery.sender) return [];
  const { module: owner, changes, sites } = handler;
  const fields = changes.filter((field) => handlersReturning(code, owner, [field]).length > 0);
  if (fields.length === 0) return [];
  const isAddressed = workFrom(code, { sites: [delivery.sender] }).sites.some(
    (site) => libraryEntryOf(code, stepAt(site))?.callback && passesTag(site, [owner]),
  );
  if (!isAddressed && !isOnePerNode(code, owner)) return [];
  const effects = sites.map((site) => libraryEntryOf(code, stepAt(site))?.does);
  const onlyRemoves = effects.includes('clears cache') && !effects.includes('fills cache');
  return [
    {
      ...delivery,
      name: stateNameOf(owner),
      cache: undefined,
      owner,
      changedAt: placeOfHandler(handler),
      isIdentified: true,
      fields,
      onlyRemoves,
    },
  ];
}

const subscribeEffects: ReadonlySet<LibraryEffect> = new Set(['listens']);
const subscribePattern = /subscribe|listen|:(?:pg|syn)\b/;

/** Whether the call subscribes, itself or in another module. A helper of the same module is left out, since its own calls count. */
function isSubscription(code: Code, site: CallSite): boolean {
  const step = stepAt(site);
  const isFollowed = splitName(step.calls).module !== site.function.module && code.mayReach(step.calls, subscribePattern, 1);
  return leadsToEffect(code, step, subscribeEffects, isFollowed ? 2 : 0);
}

interface RemoteMessage {
  readonly handler: Handler;
  readonly sender: CallSite | undefined;
}

/**
 * Returns the clauses of the file's servers that handle a message that may come from another node. A search for a sender in other files
 * parses them, so it is made only for a clause that `matters`.
 */
export function remoteMessagesIn(code: Code, file: FileSummary, matters: (handler: Handler) => boolean): readonly RemoteMessage[] {
  return file.functions
    .filter((fn) => /^handle_(?:info|cast|call)$/.test(fn.name) && isLongLived(fn))
    .flatMap((fn) => {
      const own = code.functionsOf(fn.module).flatMap(callSitesInFunction);
      const ownPassing = keyedList(own, constantsPassedBy);
      const subscriptions = fn.name === 'handle_info' ? own.filter((site) => isSubscription(code, site)) : [];
      const subscribes = subscriptions.length > 0;
      const isHeard = (site: CallSite): boolean =>
        subscribes ? !missesSubscriptions(code, site, subscriptions) : !leadsToEffect(code, stepAt(site), broadcastEffects);
      return fn.heads.flatMap(([tag], clause) => {
        const handlers = () => handlersNamed(code, fn.module, [`${fn.name} ${clause}`]);
        const sentBy = (sender: CallSite | undefined): readonly RemoteMessage[] => handlers().map((handler) => ({ handler, sender }));
        if (tag === ':notification') return subscribes ? sentBy(undefined) : [];
        if (tag === undefined) {
          const isOpen = subscribes && code.gatherIn(fn.path, untaggedInfoClausesIn).includes(`${fn.module} ${clause}`);
          return isOpen ? sentBy(own.find((site) => sendsToAllNodes(code, site, 0) && isHeard(site))) : [];
        }
        const sends = (site: CallSite): boolean =>
          passesTag(site, [tag]) && (libraryEntryOf(code, stepAt(site))?.callback ?? fn.name) === fn.name && isHeard(site);
        const near = ownPassing([tag]).filter(sends);
        const isOwn = near.some((site) => sendsToAllNodes(code, site));
        const searches = subscribes && !isOwn && handlers().some(matters);
        const all = searches ? [...near, ...possibleSendersOf(code, tag, subscriptions).filter(sends)] : near;
        const sender = all.find((site) => sendsToAllNodes(code, site));
        return sender || (fn.name !== 'handle_call' && all.some((site) => mayLeaveNode(code, site))) ? sentBy(sender) : [];
      });
    });
}

const broadcastEffects: ReadonlySet<LibraryEffect> = new Set(['tells all nodes']);

/**
 * Returns `"Module index"` for each `handle_info/2` clause that matches a non-tuple or `{Module, …}`. Other tuples without an atom tag are
 * excluded, since they are usually replies from tasks or ports.
 */
const untaggedInfoClausesIn = (file: FileFacts): readonly string[] =>
  file.modules.flatMap((module) =>
    (findFunction(module, 'handle_info', 2)?.clauses ?? []).flatMap(({ clause }, index) =>
      clause.patterns[0]?.kind === 'tuple' && clause.patterns[0].items[0]?.kind !== 'alias' ? [] : `${module.name} ${index}`,
    ),
  );
