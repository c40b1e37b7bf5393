/** `netsplit check --apply-suggestion PATH:LINE`: what the light bulb does in an editor. */
import path from 'node:path';
import { applyEdits } from '../../../core/text/positions';
import { counted } from '../../../core/text/words';
import { safetyOf } from '../../../core/workspace/fixing';
import { slashed } from '../../../host/disk';
import { Failure } from '../failure';
import { writeFixed } from '../files/write-fixed';
import { suggestionDiff } from '../format/suggestion-diff';
import { type LintRequest, lintTargets } from '../lint/lint-targets';
import { type Parsed, wholeNumber } from '../options/arguments';
import { findingsOf, regionOf, suggestionsOf } from '../output/report';
import type { Host } from '../terminal/host';
import { oneLine } from '../terminal/text';

/** Which suggestion of the line is meant, counted from 1 in the order of the report. */
export function readChoice(parsed: Parsed): number {
  return wholeNumber(parsed, 'choice', 9999) ?? 1;
}

/** Writes one suggestion for a line, and prints what it changed. `request` has the file as its only target. */
export async function applySuggestion(request: LintRequest, line: number, choice: number, host: Host): Promise<void> {
  const { before } = await lintTargets({ ...request, suggesting: true });
  const shown = request.targets[0]?.shown ?? '';
  const place = `${shown}:${line}`;
  const inFile = findingsOf(before)
    .filter(({ path: file }) => file === shown)
    .map(({ finding }) => ({ finding, line: regionOf(before, shown, finding.range).start.line }));
  const suggesting = inFile.filter(({ finding }) => suggestionsOf(finding).length > 0);
  const offers = suggesting.filter((one) => one.line === line).flatMap(({ finding }) => suggestionsOf(finding));
  const offer = offers[choice - 1];
  if (offers.length === 0) {
    const fixable = inFile.find((one) => one.line === line && one.finding.fix)?.finding;
    if (fixable) {
      const command = `netsplit check ${shown} --fix${safetyOf(fixable) === 'safe' ? '' : ' --unsafe-fixes'}`;
      throw new Failure(
        `the finding at ${place} has a fix, not a suggestion. \`${command}\` applies the fixes of that file; with \`--diff\` it only shows them.`,
      );
    }
    const lines = [...new Set(suggesting.map((one) => one.line))];
    const others = lines.length > 0 ? `Lines of this file that have one: ${lines.join(', ')}.` : 'No other line of this file has one.';
    throw new Failure(`no finding at ${place} has a suggestion. ${others}`);
  }
  if (!offer) throw new Failure(`\`--choice ${choice}\`: ${place} has only ${counted(offers.length, 'suggestion')}.`);

  const written: string[] = [];
  for (const file of new Set(offer.edits.map((edit) => edit.path ?? shown))) {
    const absolute = slashed(path.resolve(host.cwd, file));
    const source = request.disk.read(absolute);
    const edits = offer.edits.filter((edit) => (edit.path ?? shown) === file);
    try {
      if (source.kind !== 'text') throw new Failure(`cannot be read: ${source.reason}`);
      writeFixed(absolute, source.text, applyEdits(source.text, edits), source.encoding, host.cwd);
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      throw new Failure(`${file}: ${error.message}.${written.length > 0 ? ` Already changed: ${written.join(', ')}.` : ''}`);
    }
    written.push(file);
  }
  host.stdout.write(`${suggestionDiff(offer, shown, before.documents).join('\n')}\n`);
  host.note(oneLine(`applied: ${offer.title}`));
  if (offer.caveat) host.note(oneLine(offer.caveat));
  for (const [index, other] of offers.entries()) {
    if (other !== offer) host.note(oneLine(`not applied (--choice ${index + 1}): ${other.title}`));
  }
}
