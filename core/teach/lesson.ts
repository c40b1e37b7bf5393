/** The content of an explanatory hover, shown whether or not the code has a finding. */
import type { Range } from '../text/positions';

export interface Lesson {
  /** The range of the call or expression that the hover explains. */
  readonly range: Range;
  /** Markdown without links, because only the host knows the URLs of the rule pages. */
  readonly text: string;
  /** Ids of the rules whose pages to link, most relevant first. */
  readonly rules: readonly string[];
  /** An external documentation URL, for topics that no rule page covers. */
  readonly reference?: string;
}
