/** In a deploy, each node reports source locations in its own version. Maps them to the working tree, keeping the old location too. */
import type { DrillEvent, DrillHistory, Label, Timeline } from '../../history/drill';
import type { Place } from '../../history/place';
import type { Version } from '../../history/versions';
import { unsharedClauses } from '../judge/crossing';

type PlaceOf = (place: Place, version: Version) => Place;

export function withOldAndNewPlaces(history: DrillHistory, placeOf: PlaceOf): DrillHistory {
  const { drill, landmarks, clusters, deploy } = history;
  // Memoized, because looks share the objects that did not change between them.
  const copies = new Map<object, unknown>();
  const placed = <T>(value: T, version: Version | undefined): T => {
    if (typeof value !== 'object' || value === null || !version) return value;
    if ('path' in value && 'line' in value) return placeOf(value as Place, version) as T;
    if (!copies.has(value))
      copies.set(
        value,
        Array.isArray(value) ? value.map((item) => placed(item, version)) : mapValues(value, (part) => placed(part, version)),
      );
    return copies.get(value) as T;
  };
  const placedIn = (timeline: Timeline): Timeline => {
    const versions = new Map<Label, Version>();
    const events = timeline.events.map((event): DrillEvent => {
      if (event.type === 'node' && event.version) versions.set(event.node, event.version);
      if (event.type === 'look') return { ...event, changed: mapValues(event.changed, (look, label) => placed(look, versions.get(label))) };
      return 'node' in event ? placed(event, versions.get(event.node)) : event;
    });
    return { ...timeline, events };
  };
  const clauses = unsharedClauses(deploy?.clauses ?? []).map((clause) => placed(clause, clause.version));
  return {
    ...history,
    drill: { ...placed(drill, 'new'), ...(drill.calls && { calls: drill.calls.map((call) => placed({ ...call }, call.only ?? 'new')) }) },
    landmarks: placed(landmarks, 'new'),
    clusters: clusters.map(placedIn),
    ...(deploy && { deploy: { ...deploy, clauses, alone: mapValues(deploy.alone, placedIn) } }),
  };
}

function mapValues<T extends object>(object: T, change: (value: Required<T>[keyof T], key: string) => unknown): T {
  return Object.fromEntries(Object.entries(object).map(([key, value]) => [key, change(value, key)])) as T;
}
