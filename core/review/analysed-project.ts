/** One project that a review analyses: the reviewed project itself, or one of its path dependencies. */

import { isProductionDependency } from '../project/environment';
import type { ProjectFacts } from '../project/project';
import { getOrCreate } from '../text/collections';
import { lineStarts, type Place, positionAt } from '../text/positions';

export interface AnalysedProject {
  readonly project: ProjectFacts;
  /** The dependency's name, if this is a path dependency. */
  readonly dependency?: string;
  /** Converts a source range to a line number, with the path relative to the reviewed project. */
  spotOf(place: Place): FileLine;
}

/** Creates a `spotOf` function. `folder` is this project's path relative to the reviewed project. */
export function createLineLocator(textOf: (path: string) => string | undefined, folder = ''): AnalysedProject['spotOf'] {
  const starts = new Map<string, readonly number[]>();
  return ({ path, range }) => {
    const known = getOrCreate(starts, path, () => lineStarts(textOf(path) ?? ''));
    return { path: folder === '' ? path : `${folder}/${path}`, line: positionAt(known, range.start).line };
  };
}

/** Returns the production dependencies declared in the `mix.exs` files, without duplicates. */
export function productionDependencies(readings: readonly AnalysedProject[]) {
  const all = readings.flatMap(({ project, spotOf }) =>
    [...project.dependencies.values()].flatMap(({ name, locked, requirement, only, place }) =>
      place && isProductionDependency(only) ? { name, version: locked ?? requirement, at: spotOf(place) } : [],
    ),
  );
  return all.filter(({ name }, at) => all.findIndex((each) => each.name === name) === at);
}

/** A location for display. `line` counts from 1, and `path` is relative to the project root. */
export interface FileLine {
  readonly path: string;
  readonly line: number;
}
