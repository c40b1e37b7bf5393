/** The first line of a review: its most severe result. A verdict never claims that a project is safe. */

import type { Tone } from '../picture/look';
import { type Priority, partitionEffectSentence } from './actions';
import { concernOf, partsWithConcerns } from './concerns';
import { showsPartition } from './cut';
import type { ReviewFacts } from './facts';
import { type NodeChecklist, pointerTo } from './second-node';

export interface Verdict {
  readonly tone: Tone;
  readonly text: string;
}

export function verdictOf(facts: ReviewFacts, first: Priority | undefined, secondNode: NodeChecklist | undefined): Verdict {
  const pointer = pointerTo(secondNode);
  const sentences = (...all: readonly string[]): string => all.filter(Boolean).join(' ');
  if (!first?.verdict) {
    const result = first
      ? 'The review found no error or warning, but you have a setting to confirm.'
      : 'The rules found nothing to fix first.';
    const next = facts.readingList.length > 0 ? 'Rules miss many bugs, so see the files to read first.' : '';
    const effects = facts.cluster.evidence === 'signs' && !showsPartition(facts) ? '' : partitionSummary(facts, 2);
    return { tone: 'neutral', text: sentences(result, effects, pointer, next) };
  }
  const { tone, text } = first.verdict;
  return { tone, text: sentences(text, facts.cluster.evidence !== 'signs' ? partitionSummary(facts, 1) : '', pointer) };
}

/** Summarises what a partition would do, naming at most `most` effects. */
function partitionSummary({ cluster, parts }: ReviewFacts, most: number): string {
  if (cluster.evidence !== 'signs')
    return cluster.declared === false || cluster.signs.length > 0
      ? 'The project was reviewed as a single node.'
      : 'No sign of a cluster was recognised.';
  const [concern] = partsWithConcerns(parts).map(concernOf);
  if (concern) return partitionEffectSentence(cluster, concern.effect);
  const proven = parts.filter(({ premise }) => !premise);
  const effects = mildEffects.flatMap(([key, effect]) =>
    proven.some(({ kind, consistency }) => (hasOwnEffect(kind) ? kind : consistency) === key) ? effect : [],
  );
  if (effects.length === 0) return 'The components that Netsplit recognised do not show what a partition would do.';
  const gap = parts.every(({ consistency }) => consistency === 'outside');
  return `${partitionEffectSentence(cluster, effects.slice(0, most).join(', and '))}${gap ? ' What the nodes send each other was not recognised.' : ''}`;
}

const hasOwnEffect = (kind: string): boolean => mildEffects.some(([key]) => key === kind);

/** Low-risk effects of a partition, keyed by kind id or consistency model. */
const mildEffects = [
  ['majority', 'replicated commits need a majority'],
  ['remote-call', 'calls to the other side fail'],
  ['outside', 'queries work wherever the database is reachable'],
  ['pubsub', 'broadcasts stay on their side'],
  ['resynced-copy', 'a copy is stale until its next sync'],
  ['expiring-copy', 'a cached entry is stale until it expires'],
  ['merged', 'each side keeps its own view until they merge'],
] as const;
