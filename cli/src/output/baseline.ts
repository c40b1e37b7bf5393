/** Baselines: the findings that a project knows of already, in a file, so that only new ones are reported. */

import path from 'node:path';
import type { LintFinding } from '../../../core/lint/linter';
import type { Severity } from '../../../core/lint/rule';
import { decodeText } from '../../../core/text/encoding';
import { limits } from '../../../core/text/limits';
import { readRegularFile } from '../../../host/disk';
import { Failure } from '../failure';
import { writeFile } from '../files/atomic-write';
import { relativePath } from '../files/shown-paths';
import { createFingerprints } from '../format/fingerprint';
import { writing, writtenBy } from '../options/output-paths';
import { commandOfRule, type ReportingCommand, reportingCommands } from '../options/rule-commands';
import { type Findings, findingsOf, severities } from './report';

/** One known finding. `path` is relative to the directory of the baseline, so that it holds wherever the command is run. */
export interface KnownFinding {
  readonly rule: string;
  readonly path: string;
  readonly fingerprint: string;
}

export interface Baseline {
  /** Absolute path of its file. */
  readonly file: string;
  readonly findings: readonly KnownFinding[];
}

/** Findings without those that are known. */
export interface Compared {
  readonly findings: Findings;
  /** How many are in the baseline. */
  readonly known: number;
  /** How many of the baseline, of `check` and of files that were linted, are found no more. */
  readonly gone: number;
}

/** Reads `--baseline`. A file that cannot be read or is no baseline is a Failure. */
export function readBaseline(given: string, cwd: string): Baseline {
  const file = path.resolve(cwd, given);
  const bytes = readRegularFile(file, limits.baseline.most);
  if ('kind' in bytes)
    throw new Failure(`the baseline \`${given}\` cannot be read: ${bytes.reason}. \`--write-baseline ${given}\` creates it.`);
  const wrong = (what: string) =>
    new Failure(`the baseline \`${given}\` is not valid: ${what}. \`--write-baseline ${given}\` recreates it.`);
  const decoded = decodeText(bytes);
  if ('reason' in decoded) throw wrong(`it is ${decoded.reason}`);
  let data: unknown;
  try {
    data = JSON.parse(decoded.text);
  } catch (error) {
    throw wrong(`it is not JSON (${error instanceof Error ? error.message : error})`);
  }
  if (!isObject(data)) throw wrong('expected an object with `version` and `findings`');
  if (data.version !== 1) throw wrong(`\`version\` must be 1, not ${JSON.stringify(data.version) ?? 'missing'}`);
  if (!Array.isArray(data.findings)) throw wrong('`findings` must be an array');
  const findings = data.findings.map((entry: unknown, index): KnownFinding => {
    if (!isKnownFinding(entry)) throw wrong(`\`findings[${index}]\` needs \`rule\`, \`path\` and \`fingerprint\` as strings`);
    return entry;
  });
  return { file, findings };
}

/** Replaces the entries of `command` with all findings, in their order. Returns their number, and that of the entries of other commands. */
export function writeBaseline(
  given: string,
  cwd: string,
  all: Findings,
  command: ReportingCommand,
): { readonly written: number; readonly kept: number } {
  const file = path.resolve(cwd, given);
  const own = knownFindings(all, file, cwd);
  const existing = existingEntries(given, cwd);
  // Grouped by command, so that the file does not depend on which one ran last.
  const findings = reportingCommands.flatMap((each) =>
    each === command ? own : existing.filter(({ rule }) => commandOfRule(rule) === each),
  );
  const text = `${JSON.stringify({ version: 1, findings }, null, 2)}\n`;
  writing(writtenBy['write-baseline'], file, cwd, () => writeFile(file, text, 'anything', cwd));
  return { written: own.length, kept: findings.length - own.length };
}

/** A file that is missing or is no valid baseline has none. */
function existingEntries(given: string, cwd: string): readonly KnownFinding[] {
  try {
    return readBaseline(given, cwd).findings;
  } catch (error) {
    if (error instanceof Failure) return [];
    throw error;
  }
}

/** What was found at another commit, by fingerprint, and how much it weighed there. */
export type Old = ReadonlyMap<string, Severity>;

export function oldFindings(all: Findings): Old {
  const fingerprintOf = createFingerprints(all);
  return new Map(findingsOf(all).map(({ path: shown, finding }) => [fingerprintOf(shown, finding), finding.severity]));
}

/** Leaves out what the baseline has, and what is old and weighs no more now. `linted` are the shown paths of the files that were looked at. */
export function withoutKnown(all: Findings, old: Old, baseline: Baseline | undefined, linted: readonly string[], cwd: string): Compared {
  const { file = cwd, findings: entries = [] } = baseline ?? {};
  const inBaseline = new Set(entries.map(({ fingerprint }) => fingerprint));
  const baselineFingerprintOf = createFingerprints(all, (shown) => named(shown, file, cwd));
  const formerFingerprintOf = createFingerprints(all, (shown) => named(shown, file, cwd));
  const fingerprintOf = createFingerprints(all);
  const isKnownAtFormerPlaces = formerPlacesIn(inBaseline, all, (shown) => named(shown, file, cwd));
  const found = new Set<string>();
  let known = 0;
  const results = all.results.flatMap((result) => {
    const findings = result.findings.filter((finding) => {
      const current = baselineFingerprintOf(result.path, finding);
      const former =
        finding.formerRule && formerFingerprintOf(result.path, { ...finding, rule: { ...finding.rule, id: finding.formerRule } });
      const fingerprint = former && inBaseline.has(former) ? former : current;
      const before = old.get(fingerprintOf(result.path, finding));
      found.add(fingerprint);
      const isKnown = inBaseline.has(fingerprint) || isKnownAtFormerPlaces(finding);
      if (isKnown) known++;
      return !isKnown && (before === undefined || severities.indexOf(before) > severities.indexOf(finding.severity));
    });
    return findings.length + result.suppressed.length === 0 ? [] : [{ ...result, findings }];
  });
  const looked = new Set(linted.map((shown) => named(shown, file, cwd)));
  const gone = entries.filter(
    (entry) => looked.has(entry.path) && !found.has(entry.fingerprint) && commandOfRule(entry.rule) === 'check',
  ).length;
  return { findings: { results, documents: all.documents }, known, gone };
}

/** A fingerprint counts the equal texts before it, so the former places are taken as a report had them: each once, in the order of their files. */
function formerPlacesIn(baseline: ReadonlySet<string>, all: Findings, name: (shown: string) => string): (finding: LintFinding) => boolean {
  const placesOf = (finding: LintFinding) =>
    (finding.formerPlaces ?? []).map(({ path: shown, range }) => ({
      key: [finding.rule.id, shown, range.start].join('\0'),
      shown,
      former: { ...finding, range },
    }));
  const places = findingsOf(all).flatMap(({ finding }) => placesOf(finding));
  const fingerprintOf = createFingerprints(all, name);
  const isKnown = new Map<string, boolean>();
  for (const { key, shown, former } of places.sort((x, y) => x.former.range.start - y.former.range.start))
    if (!isKnown.has(key)) isKnown.set(key, baseline.has(fingerprintOf(shown, former)));
  return (finding) => finding.formerPlaces !== undefined && placesOf(finding).every(({ key }) => isKnown.get(key));
}

function knownFindings(all: Findings, file: string, cwd: string): readonly KnownFinding[] {
  const name = (shown: string): string => named(shown, file, cwd);
  const fingerprintOf = createFingerprints(all, name);
  return all.results.flatMap(({ path: shown, findings }) =>
    findings.map((finding) => ({ rule: finding.rule.id, path: name(shown), fingerprint: fingerprintOf(shown, finding) })),
  );
}

function named(shown: string, file: string, cwd: string): string {
  return relativePath(path.dirname(file), path.resolve(cwd, shown));
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isKnownFinding(value: unknown): value is KnownFinding {
  return isObject(value) && ['rule', 'path', 'fingerprint'].every((key) => typeof value[key] === 'string');
}
