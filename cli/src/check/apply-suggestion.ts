/** `netsplit check --apply-suggestion PATH:LINE`: the command-line equivalent of an editor's quick fix. */
import path from 'node:path';
import { hasConflicts } from '../../../core/lint/conflicts';
import type { LintFinding } from '../../../core/lint/linter';
import { applyEdits } from '../../../core/text/positions';
import { countWithNoun } from '../../../core/text/words';
import { fixAsSuggestion } from '../../../core/workspace/fixing';
import { readValidText, withForwardSlashes } from '../../../host/disk';
import { Failure } from '../failure';
import { writeAll } from '../files/write-all';
import { conflictLines, noEditLines } from '../format/edit-remarks';
import { suggestionDiff } from '../format/suggestion-diff';
import { type LintRequest, lintTargets } from '../lint/lint-targets';
import { type ParsedArguments, readIntegerFlag } from '../options/arguments';
import { designCommandOf } from '../output/design-command';
import { findingsOf, regionOf, suggestionsOf, suggestionsWithConflictsOf } from '../output/report';
import type { Host } from '../terminal/host';
import { oneLine } from '../terminal/text';
import { type Change, patchOf } from './patch';

/** Reads `--choice`, the 1-based index of the edit to apply. */
export function readChoice(parsed: ParsedArguments): number | undefined {
  return readIntegerFlag(parsed, 'choice', { most: 9999 });
}

interface ApplyOptions {
  readonly line: number;
  readonly choice: number | undefined;
  /** Prints a patch, and writes nothing. */
  readonly diff: boolean;
  readonly acceptsConflicts: boolean;
}

/**
 * Applies one fix or suggestion for a line and prints the change, or with `diff` only prints it. `request` has the file as its only target.
 */
export async function applySuggestion(request: LintRequest, options: ApplyOptions, host: Host): Promise<void> {
  const { line, choice, diff, acceptsConflicts } = options;
  const { before } = await lintTargets({ ...request, fixing: 'none', suggesting: true });
  const shown = request.targets[0]?.shown ?? '';
  const place = `${shown}:${line}`;
  const inFile = findingsOf(before)
    .filter(({ path: file }) => file === shown)
    .map(({ finding }) => ({ finding, line: regionOf(before, shown, finding.range).start.line }));
  const editable = inFile.filter(
    ({ finding }) => finding.fix || suggestionsOf(finding).length + suggestionsWithConflictsOf(finding).length > 0,
  );
  const findings = editable.filter((one) => one.line === line).map(({ finding }) => finding);
  const suggestions = findings.flatMap(suggestionsOf);
  const fixes = findings.flatMap(fixAsSuggestion);
  // In this order, the number of a suggestion does not depend on the fixes, and neither depends on the edits with conflicts.
  const choices = [...suggestions, ...fixes, ...findings.flatMap(suggestionsWithConflictsOf)];
  const preferred = suggestions[0]?.class === 'template' ? (fixes[0] ?? choices[0]) : choices[0];
  const chosen = choice === undefined ? preferred : choices[choice - 1];
  if (choices.length === 0) {
    const here = inFile.find((one) => one.line === line);
    if (here) {
      const why = noEditLines(before, shown, here.finding);
      throw new Failure([`the finding at ${place} has no edit.`, ...why, adviceFor(here.finding)].join(' '));
    }
    const lines = [...new Set(editable.map((one) => one.line))];
    const others = lines.length > 0 ? `Lines of this file that have one: ${lines.join(', ')}.` : 'No other line of this file has one.';
    throw new Failure(`no finding at ${place} has a fix or a suggestion. ${others}`);
  }
  const kind = fixes.length === 0 ? 'suggestion' : 'edit';
  if (!chosen) throw new Failure(`\`--choice ${choice}\`: ${place} has only ${countWithNoun(choices.length, kind)}.`);

  const changes = [...new Set(chosen.edits.map((edit) => edit.path ?? shown))].map((file): Change => {
    const target = { file: withForwardSlashes(path.resolve(host.cwd, file)), shown: file };
    const edits = chosen.edits.filter((edit) => (edit.path ?? shown) === file);
    if (edits[0]?.createsFile) return { target, before: undefined, after: edits[0].newText };
    const source = request.disk.read(target.file);
    if (source.kind !== 'text') throw new Failure(`${file}: cannot be read: ${source.reason}.`);
    // A deployment file with invalid bytes is linted, but cannot be written. Find that out before another file is changed.
    const stored = readValidText(target.file);
    if (stored.kind === 'not text') throw new Failure(`nothing was changed: ${file} is ${stored.reason}. Save it as UTF-8.`);
    return { target, before: source.text, after: applyEdits(source.text, edits), bom: source.bom };
  });
  const conflicts = conflictLines(before, shown, chosen);
  for (const conflict of conflicts) host.note(conflict);
  if (chosen.caveat) host.note(oneLine(chosen.caveat));
  const isAccepted = acceptsConflicts || conflicts.length === 0;
  if (!isAccepted && !diff) {
    const count = countWithNoun(conflicts.length, 'conflict');
    throw new Failure(
      oneLine(
        `nothing was changed: "${chosen.title}" has ${count}. Add \`--diff\` to see the edit, or \`--accept-conflicts\` to apply it anyway.`,
      ),
    );
  }
  if (diff && isAccepted) {
    host.stdout.write(patchOf(changes, host, 'Remove `--diff` to apply the edit.'));
  } else {
    // A script could apply a patch, and with it conflicts that nobody has accepted.
    if (diff) host.note('this is not a patch; add `--accept-conflicts` for one');
    else
      writeAll(
        changes.map(({ target, before, after }) => ({ file: target.file, before, after })),
        host.cwd,
      );
    host.stdout.write(`${suggestionDiff(chosen, shown, before.documents).join('\n')}\n`);
  }
  host.note(oneLine(`${diff ? 'would apply' : 'applied'}: ${chosen.title}`));
  for (const [index, other] of choices.entries()) {
    if (other !== chosen)
      host.note(oneLine(`not applied (--choice ${index + 1}): ${other.title}${hasConflicts(other) ? ' (with conflicts)' : ''}`));
  }
}

function adviceFor(finding: LintFinding): string {
  const design = designCommandOf(finding);
  const example = `For a corrected example, run \`netsplit explain ${finding.rule.id}\`.`;
  return oneLine([finding.message, example, ...(design ? [`To compare designs, run \`${design.command}\`.`] : [])].join(' '));
}
