/** Short labels and representative locations for a review's components. */

import { capitalize, lowercaseFirst } from '../text/words';
import type { FileLine } from './analysed-project';
import type { ReviewedPart } from './facts';
import { placesOfPart } from './points';

/** Replacements for long headings, by kind id. */
const shortLabels: Readonly<Record<string, string>> = {
  decision: 'custom elections and quorums',
  'visible-election': 'choice among visible nodes',
  'guarded-election': 'leader choice beside a quorum check',
  'visible-placement': 'key placement',
  'group-owner': 'group lookups',
  'synced-copy': 'message-synced caches',
  'resynced-copy': 'resynced caches',
  'expiring-copy': 'expiring caches',
  'writing-timer': 'timers on every node',
  'advisory-lock': 'session advisory locks',
  'transaction-lock': 'transaction locks',
  'row-lease': 'leases in database rows',
  'redis-claim': 'keys claimed in Redis',
  'remote-call': 'remote calls',
  'local-rate-limit': 'rate limit counters',
  mnesia: 'Mnesia tables',
  tracker: 'presence tracking',
  ets: 'ETS tables',
};

/** Matches headings that can be lower-cased mid-sentence. Other headings start with a library name. */
const lowercasableHeading = /^(?:Calls|Custom|Database|Distributed|Leases|Local|Locks|Node|Rate|Replicated) /;

/**
 * Returns the part's label for use mid-sentence. An unproven part (one with a `premise`) keeps its full heading, which states the doubt.
 */
const phraseOf = ({ kind, heading, premise }: ReviewedPart): string =>
  (premise ? undefined : shortLabels[kind]) ?? (lowercasableHeading.test(heading) ? lowercaseFirst(heading) : heading);

export const labelOf = (part: ReviewedPart): string => capitalize(phraseOf(part));

export const labelsOf = (parts: readonly ReviewedPart[]): string => parts.map(phraseOf).join(', ');

export const isBenchmark = (path: string): boolean => /(?:^|\/)bench(?:marks?)?\//.test(path);

export const isOutsideAppCode = ({ path }: FileLine): boolean => !/^(?:lib|apps)\//.test(path) || isBenchmark(path);

/** Returns the part's locations, with the application's own code before path dependencies and benchmarks. */
export const mainPlacesOf = (part: ReviewedPart): readonly FileLine[] =>
  [...placesOfPart(part)].sort((a, b) => Number(isOutsideAppCode(a)) - Number(isOutsideAppCode(b)));
