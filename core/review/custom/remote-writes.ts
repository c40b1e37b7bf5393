/** Database writes that are sent to another node, and so need that node as well as the database. */

import { callSitesInFunction, libraryEntryOf, placeOf, stepAt } from '../../analysis/calls/call-graph';
import type { Code } from '../../analysis/summaries/project-code';
import { remoteWrites } from '../../libraries/fly-rpc';
import type { LibraryEffect } from '../../libraries/library';
import { backtickedName as quoted } from '../../text/markdown';
import type { CustomComponent } from './component';

const databaseWriteEffects = new Set<LibraryEffect | undefined>(['inserts rows', 'changes rows', 'inserts job']);

export function remoteWritesOf(code: Code): readonly CustomComponent[] {
  const sites = code.filesWith([/rpc|Node\.spawn/]).flatMap(({ functions }) => functions.flatMap(callSitesInFunction));
  return sites.flatMap((site) => {
    const isRemote = stepAt(site).under.some((calls) => libraryEntryOf(code, { calls })?.does === 'runs on other nodes');
    if (!isRemote || !databaseWriteEffects.has(libraryEntryOf(code, stepAt(site))?.does)) return [];
    const { module, name, arity, path } = site.function;
    return { kind: remoteWrites, name: quoted(name ? `${module}.${name}/${arity}` : path), ...placeOf(site) };
  });
}
