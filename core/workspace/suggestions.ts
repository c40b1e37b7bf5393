/** Prepares a finding's suggestions: formats them like the project's formatter, and checks them with the gate. */
import { defaultWidth, loadLayout } from '../elixir/layout/layout';
import { withBudget } from '../elixir/step-budget';
import { hasConflicts } from '../lint/conflicts';
import type { Refusal } from '../lint/gate/change';
import { type LintFinding, type RuleFailure, ruleBudget } from '../lint/linter';
import { noEditReasonOf } from '../lint/no-edit';
import type { NoEditReason, SuggestedEdit, Suggestion } from '../lint/rule';
import { type PreparedSuggestion, prepareSuggestion, type SuggestionContext } from '../lint/suggestion';
import { isElixir } from '../project/manifests';
import { codeOf, elixirCells, isNotebook, staysInCells } from '../text/livebook';
import { textOf } from './files';
import type { LintedFile } from './linting';
import { folderOf, pathWithin, placeIn } from './places';
import type { FileSettings, Workspace } from './workspace';

/** The formatter and line width for a file's suggestions. */
export type SuggestionFormatting = Pick<SuggestionContext, 'layout' | 'width'>;

export async function suggestionFormattingAt(settings: FileSettings, workspace: Workspace): Promise<SuggestionFormatting> {
  return { layout: await loadLayout(), width: await lineLengthAt(settings, workspace) };
}

/** What a front end shows for a finding, besides its fix. */
export interface Offer {
  /** Those without conflicts come first. */
  readonly suggestions: readonly PreparedSuggestion[];
  readonly refusals: NonNullable<LintFinding['refusals']>;
  /** Set if there is neither a fix nor a suggestion. */
  readonly noEditReason: NoEditReason | undefined;
}

/** Prepares the suggestions to show to a user: adds "(fill in)" to the titles of templates. */
export function offerOf(
  formatting: SuggestionFormatting,
  finding: LintFinding,
  linted: LintedFile,
  onFailure: (failure: RuleFailure) => void,
): Offer {
  const refusals = [...(finding.refusals ?? [])];
  const refuse = (refusal: Refusal, at: number) => refusals.push({ ...refusal, isFirst: at === 0 && !finding.fix && !finding.refusals });
  const suggestions = prepareAllSuggestions(formatting, finding, linted, onFailure, refuse)
    .map((prepared) => (prepared.class === 'template' ? { ...prepared, title: `${prepared.title} (fill in)` } : prepared))
    .sort((a, b) => Number(hasConflicts(a)) - Number(hasConflicts(b)));
  const hasEdit = finding.fix !== undefined || suggestions.length > 0;
  return { suggestions, refusals, noEditReason: hasEdit ? undefined : noEditReasonOf({ ...finding, refusals }) };
}

/**
 * Builds, formats and checks all of a finding's suggestions. This costs more than linting, so call it only when they are shown. If the rule
 * throws, `onFailure` is called and the finding remains. Suggestions that the gate rejects go to `onRefusal`.
 */
export function prepareAllSuggestions(
  formatting: SuggestionFormatting,
  finding: LintFinding,
  { settings, text, project, gate }: LintedFile,
  onFailure: (failure: RuleFailure) => void,
  onRefusal?: (refusal: Refusal, index: number) => void,
): readonly PreparedSuggestion[] {
  let suggestions: readonly Suggestion[] = [];
  try {
    withBudget(ruleBudget, () => void (suggestions = finding.suggestions?.() ?? []));
  } catch (error) {
    onFailure({ rule: finding.rule, error });
  }
  if (suggestions.length === 0) return [];
  const code = codeOf(settings.path, text);
  const context = {
    ...formatting,
    ...gate,
    targetRules: [finding.rule],
    path: settings.path,
    textOf: (path: string) => (path === settings.path ? code : project?.textOf(path)),
    isElixir: (path: string) => (path === settings.path ? settings.subject === 'elixir' : isElixir(path)),
  };
  // In a notebook, an edit at the top of the file moves to the first Elixir cell.
  const top = isNotebook(settings.path) ? (elixirCells(text)[0]?.start ?? 0) : 0;
  const own = ({ path, range, ...edit }: SuggestedEdit): SuggestedEdit =>
    path === undefined || path === settings.path
      ? { ...edit, range: { start: Math.max(top, range.start), end: Math.max(top, range.end) } }
      : { ...edit, range, path };
  return suggestions.flatMap(({ edits, ...label }, index) => {
    const ignored = edits.find(({ path }) => path !== undefined && project?.ignored.has(path));
    const prepared = ignored
      ? { title: label.title, reason: `changes \`${ignored.path}\`, which git ignores` }
      : prepareSuggestion({ ...label, edits: edits.map(own) }, context);
    if ('edits' in prepared && staysInCells(settings.path, text, prepared.edits)) return prepared;
    onRefusal?.('reason' in prepared ? prepared : { title: prepared.title, reason: 'changes the notebook outside its cells' }, index);
    return [];
  });
}

/** The `line_length` of the nearest `.formatter.exs` in the project. */
async function lineLengthAt({ file, root }: FileSettings, { files }: Workspace): Promise<number> {
  if (root === undefined) return defaultWidth;
  for (let folder = folderOf(file); folder !== undefined && pathWithin(root, folder) !== undefined; folder = folderOf(folder)) {
    const options = await textOf(files, placeIn(folder, '.formatter.exs'));
    if (options !== undefined) return Number(/\bline_length: *(\d+)/.exec(options.replace(/#.*/g, ''))?.[1] ?? defaultWidth);
  }
  return defaultWidth;
}
