/** Distributed libraries that a project gets through another dependency, as `mix.lock` shows them. */

import { packageOf } from '../libraries/functions';
import { readRequirements } from '../libraries/versions';
import { type Reading, runningDependencies, type Spot } from './reading';

/** The place is that of the dependency in `mix.exs`. */
export interface Wrapper extends Spot {
  readonly name: string;
  readonly requires: readonly string[];
  /** It comes from Git, so the lock does not list what it requires. `requires` are the locked libraries that nothing else asks for. */
  readonly isPresumed?: true;
}

function isDistributed(name: string): boolean {
  const { cluster, discovery, file } = packageOf(name) ?? {};
  return Boolean(cluster ?? discovery ?? file?.parts?.some(({ consistency }) => consistency === 'one-per-side'));
}

export function wrappersOf(readings: readonly Reading[]): readonly Wrapper[] {
  const locks = readings[0]?.project.deploymentFiles.filter(({ kind, path }) => kind === 'lock' && !path.startsWith('../')) ?? [];
  const locked = new Map(locks.flatMap(({ text }) => [...readRequirements(text)]));
  const behind = (wrapper: string): readonly string[] => {
    const reached = new Set(locked.get(wrapper));
    for (const name of reached) if (!isDistributed(name)) for (const next of locked.get(name) ?? []) reached.add(next);
    return [...reached].filter(isDistributed);
  };
  const required = new Set([...locked.values()].flatMap((names) => names ?? []));
  const isDeclared = (name: string): boolean => readings.some(({ project }) => project.dependencies.get(name)?.place);
  const orphans = [...locked.keys()].filter((name) => !required.has(name) && !isDeclared(name));
  // A distributed library from Git explains them: Horde brings `delta_crdt`.
  const isExplained = [...locked].some(([name, requires]) => requires === undefined && isDistributed(name) && isDeclared(name));
  const unexplained = isExplained
    ? []
    : [...new Set(orphans.flatMap((name) => (isDistributed(name) ? name : behind(name))))].filter((name) => !packageOf(name)?.discovery);
  return runningDependencies(readings).flatMap(({ name, at }): readonly Wrapper[] => {
    if (isDistributed(name) || !locked.has(name)) return [];
    const isPresumed = locked.get(name) === undefined;
    const requires = isPresumed ? unexplained : behind(name);
    return requires.length > 0 ? [{ name, ...at, requires, ...(isPresumed && { isPresumed }) }] : [];
  });
}

/** Whether it may do more than find nodes. */
export const mayHoldState = ({ requires }: Wrapper): boolean => requires.some((name) => !packageOf(name)?.discovery);
