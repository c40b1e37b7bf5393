/** Infers from the single-node test run how each store is used, and thus which writes are intentionally node-local. */

import { isOneOf } from '../../../core/text/one-of';
import type { Step, Store, StoreAccess, TestRun } from '../../history/steps';

/** A store access, with its step and that step's index. */
export interface Access extends StoreAccess {
  readonly store: string;
  readonly step: Step;
  readonly index: number;
  /** The access's index among those of its step. */
  readonly order: number;
  /**
   * Whether this write looks like a cache fill: earlier in the step, a lookup in this store missed, and then a database, mock or
   * cluster-wide store was used.
   */
  readonly loads: boolean;
}

export const isRequestSocketOrJob = ({ kind }: Step): boolean => kind !== 'call' && kind !== 'look';
export const isGet = ({ kind, text }: Step): boolean => kind === 'request' && /^(?:GET|HEAD) /.test(text);
export const changesRows = ({ touches }: Step): boolean => touches.some(({ store, does }) => store === null && does === 'write');
export const siteOf = ({ store, place }: StoreAccess): string => `${store} ${place?.path}:${place?.line}`;

/** Whether the step requests a metrics or health endpoint, which scrapers and load balancers query per node. */
export const isPerNodeEndpoint = ({ text }: Step): boolean => /^GET \S*\/(?:metrics|healthz?|livez|readyz)$/.test(text);

const mayOnlyRead = (step: Step): boolean => isGet(step) || isOneOf(step.kind, 'call', 'look', 'mount');

/** Whether the test directly calls the module that accesses the store. */
const isDirectStoreCall = ({ step, place }: Access): boolean => step.kind === 'call' && step.file === place?.path;

export class StoreUsage {
  readonly stores: ReadonlyMap<string, Store>;
  readonly #fills = new Set<string>();
  /** The `siteOf` keys of writes that `isMemo` identifies as cache fills, although no load of the value was recorded. */
  readonly #memos = new Set<string>();
  readonly #caches = new Set<string>();
  readonly #served = new Set<string>();
  /** The stores that some test reads. */
  readonly #read: ReadonlySet<string | null>;

  constructor(
    runs: readonly TestRun[],
    stores: readonly Store[],
    readonly hasWeb: boolean,
  ) {
    this.stores = new Map(stores.map((store) => [store.name, store]));
    this.#read = new Set(
      runs.flatMap(({ steps }) => steps.flatMap(({ touches }) => touches.flatMap(({ store, does }) => (does === 'write' ? [] : store)))),
    );
    const guards = new Set(runs.flatMap((run) => this.accessesIn(run).filter((access) => isGuard(access, run.steps))).map(siteOf));
    for (const run of runs) {
      const accesses = this.accessesIn(run);
      for (const access of accesses) {
        if (isRequestSocketOrJob(access.step)) this.#served.add(access.store);
        if (access.does !== 'write' || !mayOnlyRead(access.step) || this.#memos.has(siteOf(access))) continue;
        if (guards.has(siteOf(access))) continue;
        if (access.loads) this.#fills.add(siteOf(access));
        else if (this.#holdsData(access) && isMemo(access, run.steps)) this.#memos.add(siteOf(access));
        else continue;
        this.#caches.add(access.store);
      }
    }
  }

  /**
   * Whether the store is a local data container, as opposed to a process, a registry or a cluster-wide store. Only these count as caches:
   * cache fills are recognised by source line, and all writes to a server share a few lines.
   */
  #holdsData({ store }: Pick<Access, 'store'>): boolean {
    return !isOneOf(this.stores.get(store)?.kind, 'process', 'registry', 'children', 'cluster');
  }

  accessesIn({ steps }: Pick<TestRun, 'steps'>): readonly Access[] {
    return steps.flatMap((step, index) => {
      const stages = new Map<string, 'missed' | 'loaded'>();
      return step.touches.flatMap((touch, order): Access[] => {
        const { store, does } = touch;
        if (store === null) {
          if (does === 'write') stages.clear();
          for (const name of stages.keys()) stages.set(name, 'loaded');
          return [];
        }
        const kind = this.stores.get(store)?.kind;
        // Most supervisors only keep their children alive. They hold state if something lists the children.
        if (touch.asks || (kind === 'children' && !this.#read.has(store))) return [];
        if (kind === 'cluster') for (const name of stages.keys()) if (name !== store) stages.set(name, 'loaded');
        const loads = does === 'write' && stages.get(store) === 'loaded';
        if (does === 'miss') stages.set(store, stages.get(store) ?? 'missed');
        else if (!(loads && this.#holdsData({ store }))) stages.delete(store);
        return [{ ...touch, store, step, index, order, loads }];
      });
    });
  }

  /**
   * Returns a test of whether a read is one node's part of a cluster-wide lookup or listing. One read that goes on to ask the other nodes
   * tells it for its line, since other processes may come between the two, and a long step loses their order.
   */
  clusterWideReadsIn(...runs: readonly Pick<TestRun, 'steps'>[]): (read: Access) => boolean {
    const sites = new Set(runs.flatMap((run) => this.accessesIn(run).filter((access) => this.#asksOthersNext(access))).map(siteOf));
    return (read) => read.does !== 'write' && (sites.has(siteOf(read)) || isAskedOfBothNodes(read));
  }

  #asksOthersNext({ store, does, step, order, place, node }: Access): boolean {
    if (does === 'write') return false;
    const next = step.touches.slice(order + 1).find((touch) => touch.store !== store && touch.node === node);
    return isOneOf(this.stores.get(store)?.kind, 'registry', 'children') && next?.asks === true && next.place?.path === place?.path;
  }

  isCache(store: string): boolean {
    return this.#caches.has(store) && this.#holdsData({ store });
  }

  /** Returns why the write seems intentionally node-local, or undefined if no such reason is known. */
  purposeOf(write: Access): string | undefined {
    if (write.measures) return 'a telemetry handler writes it';
    const site = siteOf(write);
    const fills = this.#memos.has(site) ? mayOnlyRead(write.step) : this.#fills.has(site) && (write.loads || isDirectStoreCall(write));
    return fills && !(changesRows(write.step) && !write.loads) ? 'each node fills this cache by itself' : undefined;
  }

  /** Whether the application changes something that the other node should see. */
  isChange(access: Access): boolean {
    return access.does === 'write' && access.step.kind !== 'look' && Boolean(access.place) && this.purposeOf(access) === undefined;
  }

  /**
   * Returns the severity of a write that the read missed. It is `info` if production may configure another backend. In a web application,
   * `error` also requires a request, socket event or job, since direct calls do not show that users are affected.
   */
  severityOf(write: Access, read: Access): 'error' | 'warning' | 'info' {
    if (this.stores.get(write.store)?.configured) return 'info';
    if (!this.hasWeb || isRequestSocketOrJob(write.step) || isRequestSocketOrJob(read.step)) return 'error';
    return this.#served.has(write.store) || !(isDirectStoreCall(write) && isDirectStoreCall(read)) ? 'warning' : 'info';
  }
}

/** Whether the read's file has called the other nodes, as with `GenServer.multi_call/2`, and the step runs the read on both. */
const isAskedOfBothNodes = (read: Access): boolean =>
  read.step.touches.slice(0, read.order).some(({ asks, place }) => asks && place?.path === read.place?.path) &&
  read.step.touches.some((touch) => touch.node !== read.node && siteOf(touch) === siteOf(read));

/** Whether the write is memoization: the step missed, and the next identical step gets the same result by only reading the store. */
function isMemo({ store, step, index }: Access, steps: readonly Step[]): boolean {
  const doings = ({ touches }: Step) => touches.flatMap((touch) => (touch.store === store ? [touch.does] : []));
  const next = steps.slice(index + 1).find(({ text }) => text === step.text);
  if (!next || next.answer !== step.answer || changesRows(step) || doings(step)[0] !== 'miss') return false;
  return doings(next).includes('read') && !doings(next).includes('write');
}

/**
 * Whether a write that looks like a cache fill records that something was done. Its step also changes other state, and the next identical
 * step stops at the entry with an error. What seemed to load the value was then unrelated, such as a fake clock.
 */
function isGuard({ store, key, step, index, loads }: Access, steps: readonly Step[]): boolean {
  if (!loads || returnsError(step)) return false;
  if (!step.touches.some((touch) => touch.does === 'write' && touch.store !== store && !touch.measures)) return false;
  const next = steps.slice(index + 1).find(({ text }) => text === step.text);
  const last = next && returnsError(next) ? next.touches.at(-1) : undefined;
  return last?.store === store && last.does === 'read' && last.key === key;
}

const returnsError = ({ answer }: Step): boolean => /^\{?:error\b/.test(answer ?? '');
