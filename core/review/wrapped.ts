/** Finds distributed libraries that the project depends on transitively, according to `mix.lock`. */

import { reachedFrom } from '../analysis/values/data-flow';
import { packageOf } from '../libraries/functions';
import { readLockedDependencies } from '../libraries/versions';
import { type AnalysedProject, type FileLine, productionDependencies } from './analysed-project';

/** A direct dependency that pulls in distributed libraries, located at its entry in `mix.exs`. */
export interface WrappingDependency extends FileLine {
  readonly name: string;
  readonly requires: readonly string[];
  /**
   * Set for a Git dependency, whose requirements the lock omits. `requires` is then a guess: the locked libraries that nothing else
   * requires.
   */
  readonly isPresumed?: true;
}

function isDistributed(name: string): boolean {
  const { cluster, discovery, file } = packageOf(name) ?? {};
  return Boolean(cluster ?? discovery ?? file?.parts?.some(({ consistency }) => consistency === 'one-per-side'));
}

export function wrappingDependenciesOf(readings: readonly AnalysedProject[]): readonly WrappingDependency[] {
  const locks = readings[0]?.project.deploymentFiles.filter(({ kind, path }) => kind === 'lock' && !path.startsWith('../')) ?? [];
  const locked = new Map(locks.flatMap(({ text }) => [...readLockedDependencies(text)]));
  const behind = (wrapper: string): readonly string[] =>
    [...reachedFrom(locked.get(wrapper) ?? [], (name) => (isDistributed(name) ? [] : (locked.get(name) ?? [])))].filter(isDistributed);
  const required = new Set([...locked.values()].flatMap((names) => names ?? []));
  const isDeclared = (name: string): boolean => readings.some(({ project }) => project.dependencies.get(name)?.place);
  const orphans = [...locked.keys()].filter((name) => !required.has(name) && !isDeclared(name));
  // If a distributed library itself comes from Git, assume that it requires the orphans, as Horde requires `delta_crdt`.
  const isExplained = [...locked].some(([name, requires]) => requires === undefined && isDistributed(name) && isDeclared(name));
  const unexplained = isExplained
    ? []
    : [...new Set(orphans.flatMap((name) => (isDistributed(name) ? name : behind(name))))].filter((name) => !packageOf(name)?.discovery);
  return productionDependencies(readings).flatMap(({ name, at }): readonly WrappingDependency[] => {
    if (isDistributed(name) || !locked.has(name)) return [];
    const isPresumed = locked.get(name) === undefined;
    const requires = isPresumed ? unexplained : behind(name);
    return requires.length > 0 ? [{ name, ...at, requires, ...(isPresumed && { isPresumed }) }] : [];
  });
}

/** Whether the dependency pulls in a library that does more than node discovery. */
export const mayHoldState = ({ requires }: WrappingDependency): boolean => requires.some((name) => !packageOf(name)?.discovery);
