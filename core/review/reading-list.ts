/** Ranks a project's files by how much of their code concerns other nodes or shared state. The list is no finding, only a place to start. */

import { roleOf } from '../analysis/sources/file-role';
import { groupBy } from '../elixir/facts';
import type { PartKind } from '../libraries/part';
import type { ProjectFacts } from '../project/project';
import { capitalize } from '../text/words';
import type { Action } from './actions';
import type { FileLine } from './analysed-project';
import { copyKinds } from './custom/copies';
import { customKinds } from './custom/index';
import type { FileToRead, ReviewedCluster } from './facts';
import { type ReadingSign, readingSignPattern, readingSigns, readingSignsIn } from './reading-signs';

const maxFiles = 30;
const maxSignsInReason = 3;

/** Returns the best files first. A path dependency's files are rated only by their `components` and cluster settings. */
export function readingListOf(
  { code }: ProjectFacts,
  cluster: ReviewedCluster,
  components: readonly { readonly kind: PartKind; readonly at: FileLine }[],
): readonly FileToRead[] {
  // A discovery that is located in `mix.exs` is only a dependency.
  const starts = cluster.discovery.filter(({ path }) => !path.endsWith('mix.exs'));
  const settings = [...cluster.topologies, ...starts, ...cluster.connects, ...cluster.distribution];
  const found = [
    ...code.gather([readingSignPattern], readingSignsIn).filter(({ path }) => roleOf(path) === 'production'),
    ...components.flatMap(({ kind, at: { path } }) => signOfComponent(kind).map((sign) => ({ path, sign }))),
    ...settings.map(({ path }) => ({ path, sign: 'discovery' as const })),
  ];
  return [...groupBy(found, ({ path }) => path)]
    .map(([path, signs]) => ({ path, ...rate(signs.map(({ sign }) => sign)) }))
    .sort((a, b) => b.score - a.score || (a.path < b.path ? -1 : 1))
    .slice(0, maxFiles)
    .map(({ path, reason }) => ({ path, reason }));
}

/** Puts the files of the review's actions first. One that the ranking lacks has its action as the reason. */
export function withActionsFirst(ranked: readonly FileToRead[], actions: readonly Action[]): readonly FileToRead[] {
  const first = actions.map(({ at: { path }, title }) => ranked.find((file) => file.path === path) ?? { path, reason: title });
  return [...first, ...ranked].filter(({ path }, index, all) => all.findIndex((file) => file.path === path) === index).slice(0, maxFiles);
}

/** Covers what the review finds across files, and no single call shows. */
function signOfComponent(kind: PartKind): readonly ReadingSign[] {
  if (copyKinds.includes(kind)) return ['copy'];
  if (kind.id === 'remote-call') return ['remote'];
  if (kind.id === 'ets') return ['table'];
  if (kind.purpose === 'jobs') return ['job'];
  if (kind.purpose !== 'one holder' && kind.purpose !== 'consensus') return [];
  const isRegistry = kind.consistency === 'one-per-side' && kind.id !== 'global-lock' && !customKinds.includes(kind);
  return [isRegistry ? 'names' : 'coordination'];
}

/** Repeats of a sign count less and less, so that a long file does not outrank one that does several risky things. */
function rate(signs: readonly ReadingSign[]): { readonly score: number; readonly reason: string } {
  const rated = [...groupBy(signs, (sign) => sign)]
    .map(([sign, { length }]) => ({ text: readingSigns[sign].text, score: readingSigns[sign].weight * Math.log2(1 + length) }))
    .sort((a, b) => b.score - a.score);
  const reasons = rated.slice(0, maxSignsInReason).map(({ text }) => text);
  return { score: rated.reduce((sum, { score }) => sum + score, 0), reason: capitalize(reasons.join(', ')) };
}
