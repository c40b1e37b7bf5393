/** Calls with effects outside the cluster: on other services, the database or mail. */

import { clients, doesAny, splitName, wordsFor } from '../../libraries/functions';
import type { Step } from '../summaries/summary';
import { libraryOf, searchFor } from './call-graph';

/** Whether the call has an external effect. An insert with `on_conflict` does not count, since it is safe to repeat. */
export const hasEffect = ({ calls, args }: Step): boolean =>
  doesAny(splitName(calls), 'asks another system', 'sends mail', 'inserts rows', 'changes rows') &&
  !('on_conflict' in (args.at(-1)?.options ?? {}));

/** Matches the text of a file that names a client of another service, or one of the words. */
export const clientOr = (...words: string[]): RegExp => new RegExp([...wordsFor(clients), ...words].join('|'));

/** Calls for which the caller waits until another system answers. */
export const requests = searchFor(clientOr(), (code, step) => libraryOf(code, step)?.does === 'asks another system');
