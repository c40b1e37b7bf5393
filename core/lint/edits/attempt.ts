/** Lets the code that builds a finding's suggestions say why it builds none. */
import { once } from '../../incremental/reads';
import type { Range } from '../../text/positions';
import type { Finding, NoEditReason, Suggestion } from '../rule';

/** Suggestions, or the reason why there are none. An empty list leaves the reason to the rule's `whyNoEdit`. */
export type Attempt = readonly Suggestion[] | NoEditReason;

/** `at` is the code that prevents the edit. */
export const noEdit = (message: string, at?: { readonly range: Range; readonly path?: string }): NoEditReason => ({
  message,
  ...(at && { range: at.range }),
  ...(at?.path !== undefined && { path: at.path }),
});

export const isReason = <Made extends object>(attempt: Made | NoEditReason): attempt is NoEditReason => 'message' in attempt;

/** Returns a finding's `suggestions` and `whyNoEdit`, which share one lazy run of `build`. */
export function offering(build: () => Attempt): Required<Pick<Finding, 'suggestions' | 'whyNoEdit'>> {
  const attempt = once(build);
  return {
    suggestions: () => {
      const made = attempt();
      return isReason(made) ? [] : made;
    },
    whyNoEdit: () => {
      const made = attempt();
      return isReason(made) ? made : undefined;
    },
  };
}
