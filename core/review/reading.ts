/** A project as a review reads it: the one that is reviewed, or one of its path dependencies. */

import { isForProduction } from '../project/environment';
import type { ProjectFacts } from '../project/project';
import { lineStarts, type Place, positionAt } from '../text/positions';

export interface Reading {
  readonly project: ProjectFacts;
  /** The application, if it is a path dependency. */
  readonly dependency?: string;
  /** The path is relative to the project that is reviewed. */
  spotOf(place: Place): Spot;
}

/** `folder` leads from the reviewed project to this one. */
export function spotsIn(textOf: (path: string) => string | undefined, folder = ''): Reading['spotOf'] {
  const starts = new Map<string, readonly number[]>();
  return ({ path, range }) => {
    let known = starts.get(path);
    if (!known) starts.set(path, (known = lineStarts(textOf(path) ?? '')));
    return { path: folder === '' ? path : `${folder}/${path}`, line: positionAt(known, range.start).line };
  };
}

/** What the `mix.exs` files ask for, other than for development and tests alone; each name once. */
export function runningDependencies(readings: readonly Reading[]) {
  const all = readings.flatMap(({ project, spotOf }) =>
    [...project.dependencies.values()].flatMap(({ name, locked, requirement, only, place }) =>
      place && isForProduction(only) ? { name, version: locked ?? requirement, at: spotOf(place) } : [],
    ),
  );
  return all.filter(({ name }, at) => all.findIndex((each) => each.name === name) === at);
}

/** A place as people see it; the line counts from 1. `path` is relative to the project's root. */
export interface Spot {
  readonly path: string;
  readonly line: number;
}
