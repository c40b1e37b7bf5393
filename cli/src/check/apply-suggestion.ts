/** `netsplit check --apply-suggestion PATH:LINE`: the command-line equivalent of an editor's quick fix. */
import path from 'node:path';
import { describeRefusal } from '../../../core/lint/gate/change';
import type { LintFinding } from '../../../core/lint/linter';
import { applyEdits } from '../../../core/text/positions';
import { countWithNoun } from '../../../core/text/words';
import { fixAsSuggestion } from '../../../core/workspace/fixing';
import { readValidText, withForwardSlashes } from '../../../host/disk';
import { Failure } from '../failure';
import { writeFixed } from '../files/write-fixed';
import { suggestionDiff } from '../format/suggestion-diff';
import { type LintRequest, lintTargets } from '../lint/lint-targets';
import { type ParsedArguments, readIntegerFlag } from '../options/arguments';
import { designCommandOf } from '../output/design-command';
import { findingsOf, regionOf, suggestionsOf } from '../output/report';
import type { Host } from '../terminal/host';
import { oneLine } from '../terminal/text';
import { type Change, patchOf } from './patch';

/** Reads `--choice`, the 1-based index of the edit to apply. */
export function readChoice(parsed: ParsedArguments): number | undefined {
  return readIntegerFlag(parsed, 'choice', { most: 9999 });
}

type EditedFile = Change & { readonly before: string };

interface ApplyOptions {
  readonly line: number;
  readonly choice: number | undefined;
  /** Prints a patch, and writes nothing. */
  readonly diff: boolean;
}

/**
 * Applies one fix or suggestion for a line and prints the change, or with `diff` only prints it. `request` has the file as its only target.
 */
export async function applySuggestion(request: LintRequest, { line, choice, diff }: ApplyOptions, host: Host): Promise<void> {
  const { before } = await lintTargets({ ...request, fixing: 'none', suggesting: true });
  const shown = request.targets[0]?.shown ?? '';
  const place = `${shown}:${line}`;
  const inFile = findingsOf(before)
    .filter(({ path: file }) => file === shown)
    .map(({ finding }) => ({ finding, line: regionOf(before, shown, finding.range).start.line }));
  const editable = inFile.filter(({ finding }) => finding.fix || suggestionsOf(finding).length > 0);
  const findings = editable.filter((one) => one.line === line).map(({ finding }) => finding);
  const suggestions = findings.flatMap(suggestionsOf);
  // Fixes come last, so that the number of a suggestion does not depend on them.
  const choices = [...suggestions, ...findings.flatMap(fixAsSuggestion)];
  const preferred = suggestions[0]?.class === 'template' ? (choices[suggestions.length] ?? choices[0]) : choices[0];
  const chosen = choice === undefined ? preferred : choices[choice - 1];
  if (choices.length === 0) {
    const here = inFile.find((one) => one.line === line);
    const obstacle = here?.finding.noEditReason;
    if (here && obstacle?.range) {
      const { path: file = shown, range, message } = obstacle;
      const at = `${file}:${regionOf(before, file, range).start.line}`;
      throw new Failure(oneLine(`the finding at ${place} has no edit because of ${at}: ${message} ${adviceFor(here.finding)}`));
    }
    if (here) {
      const refusals = here.finding.refusals?.map(describeRefusal) ?? [];
      throw new Failure([`the finding at ${place} has no edit.`, ...refusals, adviceFor(here.finding)].join(' '));
    }
    const lines = [...new Set(editable.map((one) => one.line))];
    const others = lines.length > 0 ? `Lines of this file that have one: ${lines.join(', ')}.` : 'No other line of this file has one.';
    throw new Failure(`no finding at ${place} has a fix or a suggestion. ${others}`);
  }
  const kind = choices.length === suggestions.length ? 'suggestion' : 'edit';
  if (!chosen) throw new Failure(`\`--choice ${choice}\`: ${place} has only ${countWithNoun(choices.length, kind)}.`);

  const changes = [...new Set(chosen.edits.map((edit) => edit.path ?? shown))].map((file): EditedFile => {
    const target = { file: withForwardSlashes(path.resolve(host.cwd, file)), shown: file };
    const source = request.disk.read(target.file);
    if (source.kind !== 'text') throw new Failure(`${file}: cannot be read: ${source.reason}.`);
    // A deployment file with invalid bytes is linted, but cannot be written. Find that out before another file is changed.
    const stored = readValidText(target.file);
    if (stored.kind === 'not text') throw new Failure(`nothing was changed: ${file} is ${stored.reason}. Save it as UTF-8.`);
    const edits = chosen.edits.filter((edit) => (edit.path ?? shown) === file);
    return { target, before: source.text, after: applyEdits(source.text, edits), bom: source.bom };
  });
  if (chosen.caveat) host.note(oneLine(chosen.caveat));
  if (diff) {
    host.stdout.write(changes.map((change) => patchOf(change, host, 'Remove `--diff` to apply the edit.')).join(''));
  } else {
    writeEditedFiles(changes, host);
    host.stdout.write(`${suggestionDiff(chosen, shown, before.documents).join('\n')}\n`);
  }
  host.note(oneLine(`${diff ? 'would apply' : 'applied'}: ${chosen.title}`));
  for (const [index, other] of choices.entries()) {
    if (other !== chosen) host.note(oneLine(`not applied (--choice ${index + 1}): ${other.title}`));
  }
}

function adviceFor(finding: LintFinding): string {
  const design = designCommandOf(finding);
  const example = `For a corrected example, run \`netsplit explain ${finding.rule.id}\`.`;
  return oneLine([finding.message, example, ...(design ? [`To compare designs, run \`${design.command}\`.`] : [])].join(' '));
}

function writeEditedFiles(changes: readonly EditedFile[], host: Host): void {
  const written: string[] = [];
  for (const { target, before, after } of changes) {
    try {
      writeFixed(target.file, before, after, host.cwd);
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      throw new Failure(`${target.shown}: ${error.message}.${written.length > 0 ? ` Already changed: ${written.join(', ')}.` : ''}`);
    }
    written.push(target.shown);
  }
}
