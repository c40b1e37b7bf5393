/** A component in few words, and the place that stands for it. */

import { capital, continued } from '../text/words';
import type { ReviewedPart } from './facts';
import { placesOf } from './points';
import type { Spot } from './reading';

/** By kind, where the heading is long. */
const labels: Readonly<Record<string, string>> = {
  decision: 'custom elections and quorums',
  'visible-election': 'choice among visible nodes',
  'guarded-election': 'leader choice beside a quorum check',
  'visible-placement': 'key placement',
  'group-owner': 'group lookups',
  'synced-copy': 'message-synced caches',
  'resynced-copy': 'resynced caches',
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

/** Other headings begin with the name of a library. */
const commonWord = /^(?:Calls|Custom|Database|Distributed|Leases|Local|Locks|Node|Rate|Replicated) /;

/** Within a sentence. A heading that states a premise is kept whole. */
const phraseOf = ({ kind, heading, premise }: ReviewedPart): string =>
  (premise ? undefined : labels[kind]) ?? (commonWord.test(heading) ? continued(heading) : heading);

export const labelOf = (part: ReviewedPart): string => capital(phraseOf(part));

export const labelsOf = (parts: readonly ReviewedPart[]): string => parts.map(phraseOf).join(', ');

export const isBenchmark = (path: string): boolean => /(?:^|\/)bench(?:marks?)?\//.test(path);

const isAside = ({ path }: Spot): boolean => !/^(?:lib|apps)\//.test(path) || isBenchmark(path);

/** The application's own code comes before path dependencies and benchmarks. */
export const mainPlacesOf = (part: ReviewedPart): readonly Spot[] =>
  [...placesOf(part)].sort((a, b) => Number(isAside(a)) - Number(isAside(b)));
