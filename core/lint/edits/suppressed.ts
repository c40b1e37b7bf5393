/** Finds the comments with which a user keeps code as it is. An edit for another finding must leave that code alone. */

import type { Code } from '../../analysis/summaries/project-code';
import type { Place } from '../../text/positions';
import { localStoreCommentAt } from '../local-on-purpose';
import { parseDirectives } from '../suppression';

/** Whether a comment turns the rule off at the place, or says that the store is meant to be local. */
export function isLocalOnPurpose(code: Code, place: Place, rule: string, store: string): boolean {
  const file = code.factsAt(place.path);
  const comments = file ? parseDirectives(file).filter(({ covers }) => covers(place.range.start)) : [];
  return comments.some(({ rules }) => rules.some(({ id }) => id === rule)) || localStoreCommentAt(code, place, store) !== undefined;
}
