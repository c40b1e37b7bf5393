/** Calls with effects outside the cluster: on other services, the database or mail. */

import { hasAnyEffect, moduleSearchWords, serviceClientModules, splitName } from '../../libraries/functions';
import type { Step } from '../summaries/summary';
import { defineCallSearch, libraryEntryOf } from './call-graph';

/** Whether the call has an external effect. A call with an `on_conflict` option is assumed safe to repeat, and does not count. */
export const hasExternalEffect = ({ calls, args }: Step): boolean =>
  hasAnyEffect(splitName(calls), 'asks another system', 'sends mail', 'inserts rows', 'changes rows') &&
  !('on_conflict' in (args.at(-1)?.options ?? {}));

/** Builds a regex that matches the module name of a known service client, or one of `words`. */
export const clientOrWordsPattern = (...words: string[]): RegExp =>
  new RegExp([...moduleSearchWords(serviceClientModules), ...words].join('|'));

/** Calls for which the caller waits until another system answers. */
export const externalRequestSearch = defineCallSearch(
  clientOrWordsPattern(),
  (code, step) => libraryEntryOf(code, step)?.does === 'asks another system',
);
