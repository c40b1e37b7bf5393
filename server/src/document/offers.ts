/** Adapts a finding's offer to an editor: drops the edits that it cannot apply safely, and locates conflicts and reasons. */
import { hasConflicts } from '../../../core/lint/conflicts';
import type { Conflict, NoEditReason } from '../../../core/lint/rule';
import type { PreparedSuggestion } from '../../../core/lint/suggestion';
import type { LintedFile } from '../../../core/workspace/linting';
import { placeIn } from '../../../core/workspace/places';
import type { Remark } from '../../../core/workspace/protocol';
import type { Offer } from '../../../core/workspace/suggestions';
import type { ClientSupport } from '../protocol/client-capabilities';
import { uriOf } from '../protocol/uris';
import { linesOf, toRange } from './to-protocol';

function missingAbilityOf(suggestion: PreparedSuggestion, support: ClientSupport): string | undefined {
  if (suggestion.edits.some(({ createsFile }) => createsFile) && !(support.documentChanges && support.createsFiles))
    return 'create the file that the edit adds';
  return hasConflicts(suggestion) && !support.options.previewsConflicts && !support.asksBeforeEdit
    ? "ask you to accept the edit's conflicts"
    : undefined;
}

export function offerTo(support: ClientSupport, offer: Offer): Offer {
  const suggestions = offer.suggestions.filter((each) => !missingAbilityOf(each, support));
  const [first] = offer.suggestions;
  if (!first || suggestions.length > 0) return { ...offer, suggestions };
  const message = `This editor cannot ${missingAbilityOf(first, support)}, so use \`netsplit check --apply-suggestion\`.`;
  return { ...offer, suggestions, noEditReason: { message } };
}

/** Locates a conflict of a finding in the document `uri`. */
export function locateConflict({ message, range, path }: Conflict, uri: string, { settings, text, project }: LintedFile): Required<Remark> {
  const isOwn = path === undefined || path === settings.path;
  const lines = toRange(linesOf(isOwn ? text : (project?.textOf(path) ?? '')), range);
  const label = `${path ?? settings.path}:${lines.start.line + 1}`;
  return { message, place: { uri: isOwn ? uri : uriOf(placeIn(settings.root ?? '', path)).toString(), range: lines, label } };
}

export const locateReason = ({ range, ...rest }: NoEditReason, uri: string, linted: LintedFile): Remark =>
  range ? locateConflict({ ...rest, range }, uri, linted) : { message: rest.message };
