/** Finds what a fix leaves open: state that requests write on one node, and that no test has shown to work on two. */

import { createLineLocator } from '../../../core/review/analysed-project';
import { searchWithinBudget } from '../../../core/review/custom/index';
import type { WrittenStore } from '../../../core/review/facts';
import { tablesOf } from '../../../core/review/local-stores';
import { writtenStoresOf } from '../../../core/review/written-state';
import { withForwardSlashes } from '../../../host/disk';
import type { Place } from '../../../lab/history/place';
import type { StoreResult } from '../../../lab/two-nodes/result';
import type { OpenState, TwoNodeResult } from '../../../lab/verify/result';
import type { LabCommandContext } from '../lab/command';
import { openWorkspace } from '../lint/open-workspace';
import { findingsOf } from '../output/report';

const titleByKind: Readonly<Record<WrittenStore['kind'], string>> = {
  server: 'the process',
  table: 'the ETS table',
  children: 'the child list of',
  term: 'the persistent term',
  upload: 'the uploads of',
};

/** Joins the review's list, which also has the state that no test reaches, with the `stores` that the tests used. */
export async function openStateOf(
  root: string,
  { stores, hasSqlite }: TwoNodeResult,
  { preview }: LabCommandContext,
  cwd: string,
  configuration: string | undefined,
): Promise<readonly OpenState[]> {
  const { workspace } = await openWorkspace(cwd, [root], { configuration });
  const project = await workspace.projects.factsOf(withForwardSlashes(root));
  const listed = project ? writtenStoresOf({ project, spotOf: createLineLocator(project.textOf) }, []) : [];
  const tables = project ? searchWithinBudget('tables', [], () => tablesOf(project)) : [];
  const perProcess = tables.filter(({ isPerProcess }) => isPerProcess).map(nameOf);
  const unchecked = stores.filter(
    ({ status, kind, name }) => (status === 'not-crossed' || status === 'inconclusive') && kind !== 'cluster' && !perProcess.includes(name),
  );
  const open: OpenState[] = [];
  for (const { name, written: place, declared, reason } of unchecked) {
    if (!place) continue;
    // What would silence the store's finding also settles it here.
    const failure = { rule: 'drill-state-on-one-node', severity: 'error', message: name, place } as const;
    const occurrences = [{ failure, source: undefined, related: [], declared: declared ?? undefined }];
    if (findingsOf(await preview({ root, occurrences })).length > 0) open.push({ name, place, reason });
  }
  for (const store of listed) {
    const place = store.writes[0] ?? store.declared;
    // The run may take for a cache what the review lists, so only a verdict of a test closes an entry.
    const judged = stores.find((each) => each.status !== 'local' && isSameStore(store, each));
    if (place && !judged) open.push({ name: nameOf(store), place: { path: place.path, line: place.line } });
    // The store is still on each node, so a pass holds only for the reads that the tests made.
    const unread = store.reads.filter((read) => judged?.crossedReads?.some((each) => isSameLine(each, read)) === false);
    for (const { path, line } of unread)
      open.push({
        name: nameOf(store),
        place: { path, line },
        reason: 'it passed, but no test runs this read after a write on another node',
      });
  }
  if (hasSqlite)
    open.push({
      name: 'the SQLite database',
      place: { path: 'mix.exs', line: 1 },
      reason: 'the lab shares it, but each node has its own file',
    });
  return open;
}

const nameOf = ({ kind, name }: Pick<WrittenStore, 'kind' | 'name'>): string => `${titleByKind[kind]} ${name}`;

const kindsInLab: Readonly<Record<WrittenStore['kind'], StoreResult['kind']>> = {
  server: 'process',
  table: 'table',
  children: 'children',
  term: 'term',
  upload: 'files',
};

const isSameLine = (one: Place, other: Place | undefined): boolean => one.path === other?.path && one.line === other.line;

function isSameStore(listed: WrittenStore, { name, kind, written }: StoreResult): boolean {
  return name === nameOf(listed) || (kind === kindsInLab[listed.kind] && listed.writes.some((write) => isSameLine(write, written)));
}
