/** Pairs of format 1 answers that cannot both be true. */
import type { Format1 } from './read';

export interface Contradiction {
  /** The name of the data class. Absent if the contradiction is in the cluster's answers. */
  readonly class?: string;
  readonly first: { readonly path: string; readonly value: string };
  readonly second: { readonly path: string; readonly value: string };
  readonly why: string;
}

const totalOrderLevels = ['linearizable', 'sequential'];
const strictInvariants = ['never-negative', 'sum-conserved', 'one-holder'];

const conflicts: readonly (readonly [key: string, values: readonly string[], otherKey: string, otherValue: string, why: string])[] = [
  ['consistency', totalOrderLevels, 'partition', 'serve-both-sides', 'Two sides that both accept writes cannot agree on their order.'],
  ['consistency', ['linearizable'], 'partition', 'serve-stale-reads', 'A linearizable read is never stale.'],
  ['consistency', totalOrderLevels, 'offline', 'true', 'Offline writes cannot be ordered until the client reconnects.'],
  ['partition', ['refuse-minority'], 'offline', 'true', 'An offline client is a minority that accepts writes.'],
  ['invariants', strictInvariants, 'partition', 'serve-both-sides', 'Each side can keep the invariant while the merged result breaks it.'],
  ['invariants', strictInvariants, 'offline', 'true', 'An offline client cannot check the invariant against other writes.'],
  ['invariants', strictInvariants, 'consistency', 'eventual', 'The invariant needs each write to see all earlier ones.'],
];

export function contradictionsIn({ cluster: { geography, roundTripMs }, classes }: Format1): readonly Contradiction[] {
  const distance = {
    first: { path: 'cluster.geography', value: String(geography) },
    second: { path: 'cluster.roundTripMs', value: String(roundTripMs) },
    why: 'A round trip of 20 ms or more means that the nodes are in different regions.',
  };
  const ofClasses = classes.flatMap((answers, index) =>
    conflicts.flatMap(([key, values, otherKey, otherValue, why]) =>
      values
        .filter((value) => [answers[key]].flat().includes(value) && String(answers[otherKey]) === otherValue)
        .map((value) => ({
          class: String(answers.name),
          first: { path: `classes[${index}].${key}`, value },
          second: { path: `classes[${index}].${otherKey}`, value: otherValue },
          why,
        })),
    ),
  );
  return geography === 'one-data-centre' && Number(roundTripMs) >= 20 ? [distance, ...ofClasses] : ofClasses;
}
