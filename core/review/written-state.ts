/** Lists the state that requests write on their own node. Each node has its own, which may or may not be intended. */

import { type CallSite, placeOf } from '../analysis/calls/call-graph';
import { clusterRegistriesOf } from '../analysis/nodes/cluster-registry';
import { isTestOrScript } from '../analysis/sources/file-role';
import { groupBy } from '../elixir/facts';
import { localStoreCommentAt } from '../lint/local-on-purpose';
import { backtickedName } from '../text/markdown';
import type { Place } from '../text/positions';
import type { AnalysedProject } from './analysed-project';
import { syncedCachesOf } from './custom/copies';
import { searchWithinBudget } from './custom/index';
import type { WrittenStore } from './facts';
import { namedServersOf } from './local-servers';
import { type LocalStore, listedChildrenOf, persistentTermsOf, tablesOf } from './local-stores';
import { storedUploadsOf, waffleUploadsOf } from './stored-uploads';
import { whyCodeIsUnused } from './unused';

const searches = [
  ['servers that requests write to', namedServersOf],
  ['tables that requests write to', tablesOf],
  ['supervisors whose children requests list', listedChildrenOf],
  ['persistent terms that requests write', persistentTermsOf],
  ['uploads on the local disk', storedUploadsOf],
  ['uploads that Waffle stores', waffleUploadsOf],
] as const;

/**
 * Returns the stores that no comment settles, and that the project does not copy to its other nodes. The kinds take turns, so that the
 * start of the list has each of them; within a kind, the store with the most requests is first. A search that exceeds its step budget is
 * added to `stopped`.
 */
export function writtenStoresOf(reading: AnalysedProject, stopped: string[]): readonly WrittenStore[] {
  const { project } = reading;
  const registries = clusterRegistriesOf(project.code).map(({ path }) => path);
  const open = searches
    .flatMap(([what, find]) => searchWithinBudget(what, stopped, () => find(project)))
    .filter(({ isPerProcess }) => !isPerProcess)
    .flatMap((store) => unsettled(store, reading) ?? [])
    .filter(({ place }) => !isTestOrScript(place.path) && !registries.includes(place.path) && !whyCodeIsUnused(place, reading));
  const copies = open.length > 0 ? searchWithinBudget('copies of local stores', stopped, () => syncedCachesOf(project.code)) : [];
  const local = open.filter(({ name }) => !copies.some((copy) => copy.name.includes(backtickedName(name))));
  return [...groupBy(local, ({ kind }) => kind).values()]
    .flatMap((same) => same.toSorted((a, b) => b.requests.length - a.requests.length).map((store, rank) => ({ store, rank })))
    .sort((a, b) => a.rank - b.rank)
    .map(({ store }) => located(store, reading));
}

/** `place` is the declaration, or else a write. */
type OpenStore = LocalStore & { readonly place: Place };

/**
 * A comment with a reason settles a store at its declaration or at a write. On the way from a request to a write, it settles only that
 * request. Returns undefined if no request is left.
 */
function unsettled(store: LocalStore, { project: { code } }: AnalysedProject): OpenStore | undefined {
  const { kind, name, children = [], declared, writes } = store;
  const hasComment = (place: Place, of?: string): boolean => Boolean(localStoreCommentAt(code, place, of && `${kind} ${of}`)?.reason);
  const requests = store.requests.filter((path) => !path.some((site) => hasComment(placeOf(site))));
  const [first] = requests;
  if (!first) return undefined;
  const place = declared ?? placeOf(kind === 'children' ? (writes[0] as CallSite) : (first.at(-1) as CallSite));
  const isSettled =
    hasComment(place, name) ||
    writes.some((write) => hasComment(placeOf(write))) ||
    (children.length > 0 && children.every((child) => hasComment(place, child)));
  return isSettled ? undefined : { ...store, requests, place };
}

function located(
  { kind, name, children, reader, declared, writes, reads = [], requests }: OpenStore,
  { spotOf }: AnalysedProject,
): WrittenStore {
  const lineOf = (site: CallSite) => spotOf(placeOf(site));
  const [path = []] = requests;
  const ends = [path.at(-1), path[0]].flatMap((site) => (site ? lineOf(site) : []));
  return {
    kind,
    name,
    ...(children && { children }),
    reader,
    ...(declared && { declared: spotOf(declared) }),
    writes: writes.map(lineOf),
    reads: reads.filter((site) => !isTestOrScript(site.function.path)).map(lineOf),
    example: ends,
  };
}
