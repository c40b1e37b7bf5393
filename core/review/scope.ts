/** The review's "Scope" section: what was analysed, and which dependencies were not. */

import { groupBy } from '../elixir/facts';
import { packageOf } from '../libraries/functions';
import { coordinating } from '../libraries/others';
import { redisModules } from '../libraries/redis';
import { backtickedName } from '../text/markdown';
import { joinWithAnd } from '../text/words';
import { type AnalysedProject, productionDependencies } from './analysed-project';
import { hasRedisClient, onlyParsesRedis } from './custom/redis-use';
import type { NamedDependency, ReviewFacts, Scope } from './facts';
import { type Answer, type Point, placeOf } from './points';
import { mayHoldState, type WrappingDependency } from './wrapped';

/** Lists the dependencies that the review does not cover or rate. `present` holds the ids of the part kinds that were found. */
export function scopeOf(
  readings: readonly AnalysedProject[],
  present: ReadonlySet<string>,
  known: Pick<Scope, 'pathDependencies' | 'stopped' | 'wrappers'>,
): Scope {
  const local = new Set(known.pathDependencies.map(({ name }) => name));
  const all = productionDependencies(readings).filter(({ name }) => !local.has(name));
  const named = (holds: (name: string) => unknown) => all.flatMap(({ name, at }) => (holds(name) ? { name, ...at } : []));
  const isOnlyParser = (name: string): boolean =>
    redisModules.packages.includes(name) &&
    readings.some(({ project }) => onlyParsesRedis(project.code)) &&
    !readings.some(({ project }) => hasRedisClient(project.code));
  return {
    ...known,
    uncovered: named((name) => !isModelled(name) && (packageOf(name)?.cluster ?? coordinating.test(name))),
    unrecognised: named((name) => {
      const { cluster, file } = packageOf(name) ?? {};
      return cluster && file?.parts?.every((kind) => [kind, ...(kind.variants ?? [])].every(({ id }) => !present.has(id)));
    }),
    services: named((name) => (packageOf(name)?.service ?? 'postgres') !== 'postgres' && !isModelled(name) && !isOnlyParser(name)),
  };
}

/** Whether the review describes a dependency. Discovery, transport and RPC libraries count even without `parts`. */
export function isModelled(dependency: string): boolean {
  const { file, discovery, transport } = packageOf(dependency) ?? {};
  return Boolean(discovery ?? transport ?? file?.parts ?? file?.functions?.some(([, does]) => does === 'runs on other nodes'));
}

const namesOf = (all: readonly NamedDependency[]): string => joinWithAnd(all.map(({ name }) => backtickedName(name)));

/**
 * Returns a sentence naming unanalysed code that could change an answer, or an empty string if there is none. An unfinished rule counts
 * only if it is among the `rules` on whose findings the answer rests.
 */
export function coverageGapText({ scope, unchecked = [] }: ReviewFacts, rules: readonly string[] = []): string {
  const wrapped = scope.wrappers
    .filter(mayHoldState)
    .map(
      ({ name, requires, isPresumed }) =>
        `${joinWithAnd(requires.map(backtickedName))} (through ${isPresumed ? 'a Git dependency, if still used' : backtickedName(name)})`,
    );
  const unread = [...scope.uncovered, ...scope.pathDependencies.filter(({ isRead }) => !isRead)];
  const gaps = [
    ...new Set(wrapped),
    ...(unread.length > 0 ? [`${namesOf(unread)}, which this review does not cover`] : []),
    ...(scope.unrecognised.length > 0 ? [`${namesOf(scope.unrecognised)}, whose use was not recognised`] : []),
  ];
  if (gaps.length > 0) return `Unknown for ${gaps.join('; for ')}.`;
  const hasUncheckedCode = unchecked.some(({ rule }) => rule === undefined || rules.includes(rule));
  return hasUncheckedCode || scope.stopped.length > 0 ? 'Unknown for the code that was not fully checked.' : '';
}

export function wrapperPoints(wrappers: readonly WrappingDependency[]): readonly Point[] {
  const groups = groupBy(wrappers, ({ requires, isPresumed }) => `${isPresumed} ${requires}`);
  return [...groups.values()].map((all) => {
    const libraries = joinWithAnd(all[0]?.requires.map(backtickedName) ?? []);
    const text = all[0]?.isPresumed
      ? `\`mix.lock\` has ${libraries}, which may be left over or come from Git dependencies that were not read: ${namesOf(all)}.`
      : `\`mix.lock\` shows ${libraries} behind ${namesOf(all)}, whose code was not read.`;
    return { text, at: all.map(placeOf) };
  });
}

export function scopeAnswer({ wrappers, uncovered, unrecognised, services, pathDependencies, stopped }: Scope): Answer {
  const about = (all: readonly NamedDependency[], text: (names: string) => string) =>
    all.length > 0 ? [{ text: text(namesOf(all)), at: all.map(placeOf) }] : [];
  const [read, unread] = [pathDependencies.filter(({ isRead }) => isRead), pathDependencies.filter(({ isRead }) => !isRead)];
  const unrated = [
    ...uncovered,
    ...unrecognised,
    ...services,
    ...unread,
    ...wrappers.filter((each) => mayHoldState(each) && !each.isPresumed),
  ];
  const names = joinWithAnd([...new Set(unrated.map(({ name }) => backtickedName(name))), ...stopped]);
  return {
    id: 'scope',
    title: 'Scope',
    brief: {
      text: `Netsplit reviews only known libraries and patterns; your code may behave differently.${names && ` The review does not say what a partition does to ${names}.`}`,
    },
    summary: 'This review reads the project’s files, and can miss components and places that are written in other ways.',
    points: [
      {
        text: 'Looked for: known libraries, cluster-wide names, locks, elections, Raft membership, quorum and fencing checks, remote writes, and copies updated by messages.',
      },
      {
        text: 'Not seen: the code of Hex and Git dependencies, most code in macros, run-time settings, and other applications in the cluster.',
      },
      ...about(uncovered, (names) => `Not covered: ${names}.`),
      ...wrapperPoints(wrappers),
      ...about(unrecognised, (names) => `Dependencies whose use was not recognised: ${names}.`),
      ...about(services, (names) => `The review does not say what a partition does to data or messages behind ${names}.`),
      ...about(read, (names) => `Path dependencies searched for discovery and components, but not checked by the rules: ${names}.`),
      ...about(unread, (names) => `Path dependencies that are missing or outside the repository: ${names}.`),
      ...(stopped.length > 0 ? [{ text: `The code is too complex for the search for ${joinWithAnd(stopped)}.` }] : []),
    ],
  };
}
