/** Applies fixes: checks them with the gate, selects those that do not conflict, and repeats until none are left. */
import type { Refusal } from '../lint/gate/change';
import { refusalOf } from '../lint/gate/gate';
import type { LintFinding } from '../lint/linter';
import type { Safety } from '../lint/rule';
import { type PreparedSuggestion, wrapLongLines } from '../lint/suggestion';
import { codeOf, staysInCells } from '../text/livebook';
import { applyEdits, editsConflict, minimalEditBetween, type TextEdit } from '../text/positions';
import type { LintedFile } from './linting';
import type { SuggestionFormatting } from './suggestions';

/** Returns whether a finding's fix is safe or needs review; undefined if it has no fix. */
export function safetyOf({ fix, rule }: LintFinding): Safety | undefined {
  return fix && (fix.safety ?? rule.fixable ?? 'unsafe');
}

/** A finding's fix, if it has one, in the form of a suggestion. */
export function fixAsSuggestion(finding: LintFinding): readonly PreparedSuggestion[] {
  if (!finding.fix) return [];
  const { title, edits } = finding.fix;
  return [
    { title, class: 'fix', edits, ...(safetyOf(finding) === 'unsafe' && { caveat: 'Review this fix: it may change what callers see.' }) },
  ];
}

/** Selects the fixes that can be applied together. Of two that conflict, the first wins. */
export function nonConflictingFixes(findings: readonly LintFinding[]): {
  readonly fixed: readonly LintFinding[];
  readonly edits: readonly TextEdit[];
} {
  const fixed: LintFinding[] = [];
  const edits: TextEdit[] = [];
  for (const finding of findings) {
    if (!finding.fix || finding.fix.edits.some((edit) => edits.some((taken) => editsConflict(taken, edit)))) continue;
    fixed.push(finding);
    edits.push(...finding.fix.edits);
  }
  return { fixed, edits };
}

/**
 * Formats the fixes, and removes those that the gate rejects. Non-conflicting fixes are first checked together, since each check lints the
 * file again.
 */
export function withCheckedFixes(linted: LintedFile, formatting: SuggestionFormatting): LintedFile {
  const { settings, text, result, gate } = linted;
  const { path, subject } = settings;
  const refusalFor = (title: string, edits: readonly TextEdit[]): Refusal | undefined => {
    const before = codeOf(path, text);
    return refusalOf({ title }, [{ path, isElixir: subject === 'elixir', before, after: applyEdits(before, edits) }], gate);
  };
  const formatted = result.findings.map((finding) => {
    const { fix } = finding;
    if (!fix || subject !== 'elixir') return finding;
    const edits = wrapLongLines(codeOf(path, text), fix.edits, formatting);
    // The formatter sees a notebook's Markdown as blank lines, which it may remove.
    return staysInCells(path, text, edits) ? { ...finding, fix: { ...fix, edits } } : finding;
  });
  const { fixed, edits } = nonConflictingFixes(formatted);
  const passed = new Set(fixed.length > 1 && !refusalFor('', edits) ? fixed : []);
  const findings = formatted.map((finding) => {
    const { fix, ...plain } = finding;
    const refusal = fix && !passed.has(finding) && refusalFor(fix.title, fix.edits);
    return refusal ? { ...plain, refusals: [{ ...refusal, isFirst: true }] } : finding;
  });
  return { ...linted, result: { ...result, findings } };
}

export interface FixResult {
  readonly before: string;
  readonly after: string;
  /** The edits that turn `before` into `after`. */
  readonly edits: readonly TextEdit[];
  /** How many findings were fixed. */
  readonly count: number;
}

export interface FixOptions {
  isWanted(finding: LintFinding, file: string): boolean;
  /** Whether a text of the file cannot be parsed. */
  isBroken(file: string, text: string): boolean;
  /** Lints all files again, with new texts for those in `changed`: a fix in one file may change the findings in another. */
  relint(changed: ReadonlyMap<string, string>): Promise<ReadonlyMap<string, LintedFile>>;
}

export interface FixAllResult {
  readonly fixes: ReadonlyMap<string, FixResult>;
  /** Files that are left as they are, because their fixes would break them. */
  readonly refused: ReadonlySet<string>;
  /** The lint results after the fixes. */
  readonly linted: ReadonlyMap<string, LintedFile>;
}

const maxPasses = 10;

/** Fixes files repeatedly, since one fix can enable another, until nothing changes or `maxPasses` is reached. */
export async function fixAll(first: ReadonlyMap<string, LintedFile>, { isWanted, isBroken, relint }: FixOptions): Promise<FixAllResult> {
  const fixes = new Map<string, FixResult>();
  const refused = new Set<string>();
  let linted = first;
  for (let pass = 0; pass < maxPasses; pass++) {
    const changed = new Map<string, string>();
    for (const [file, { text, result }] of linted) {
      const { fixed, edits } = nonConflictingFixes(refused.has(file) ? [] : result.findings.filter((finding) => isWanted(finding, file)));
      const after = applyEdits(text, edits);
      if (after === text) continue;
      if (isBroken(file, after) && !isBroken(file, text)) {
        refused.add(file);
        continue;
      }
      const known = fixes.get(file);
      fixes.set(
        file,
        known
          ? { before: known.before, after, edits: [minimalEditBetween(known.before, after)], count: known.count + fixed.length }
          : { before: text, after, edits, count: fixed.length },
      );
      changed.set(file, after);
    }
    if (changed.size === 0) break;
    linted = await relint(changed);
  }
  return { fixes, refused, linted };
}
