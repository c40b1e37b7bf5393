/** The baseline file format, and the matching of its entries to findings. Shared by the editor and the CLI. */
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import { groupBy, onceFor } from '../elixir/facts';
import type { FindingIdentity, LintFinding } from '../lint/finding';
import { checksum } from '../text/checksum';
import { previewJson } from '../text/json-preview';
import { lineAt, lineStarts, type Range } from '../text/positions';
import { joinWithAnd } from '../text/words';
import { folderOf, pathFrom } from './places';

export interface BaselineEntry {
  readonly rule: string;
  /** Relative to the baseline's folder, so that it does not depend on the working directory. */
  readonly path: string;
  readonly fingerprint: string;
  /** Tells apart findings that underline the same code. Older baselines lack it. */
  readonly lineHash?: string;
}

export interface Baseline {
  /** The absolute path or URI of the baseline file. */
  readonly file: string;
  /** Keyed by fingerprint. */
  readonly entries: ReadonlyMap<string, BaselineEntry>;
}

export interface BrokenBaseline {
  readonly file: string;
  readonly problem: 'cannot be read' | 'is not valid';
  readonly reason: string;
}

export function parseBaseline(file: string, text: string): Baseline | BrokenBaseline {
  const invalid = (reason: string): BrokenBaseline => ({ file, problem: 'is not valid', reason });
  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch (error) {
    return invalid(`it is not JSON (${error instanceof Error ? error.message : error})`);
  }
  if (!isObject(data)) return invalid('expected an object with `version` and `findings`');
  if (data.version !== 1)
    return invalid(`\`version\` must be 1, not ${data.version === undefined ? 'missing' : previewJson(data.version)}`);
  if (!Array.isArray(data.findings)) return invalid('`findings` must be an array');
  const entries = new Map<string, BaselineEntry>();
  for (const [index, entry] of data.findings.entries()) {
    if (!isEntry(entry)) return invalid(`\`findings[${index}]\` needs \`rule\`, \`path\` and \`fingerprint\` as strings`);
    entries.set(entry.fingerprint, entry);
  }
  return { file, entries };
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const isEntry = (value: unknown): value is BaselineEntry =>
  isObject(value) && ['rule', 'path', 'fingerprint'].every((key) => typeof value[key] === 'string');

/** Whether the place is on a Windows drive or share, where letter case does not tell files apart. */
const ignoresCase = (place: string): boolean => /^(?:\/?[a-z]:|\/)\//i.test(place);

/** Returns the `path` of a file for a new entry of the baseline file at `baseline`. */
export function entryPathOf(baseline: string, file: string): string {
  const folder = folderOf(baseline) ?? baseline;
  if (!ignoresCase(file)) return pathFrom(folder, file);
  const names = file.split('/');
  const respelled = folder.split('/').map((name, at) => (name.toLowerCase() === names[at]?.toLowerCase() ? names[at] : name));
  return pathFrom(respelled.join('/'), file);
}

const pathsByLowerCase = onceFor(({ entries }: Baseline) => new Map([...entries.values()].map(({ path }) => [path.toLowerCase(), path])));

/** Returns the `path` of a file as the baseline's entries spell it, which their fingerprints depend on. */
export function recordedPathOf(baseline: Baseline, file: string): string {
  const path = entryPathOf(baseline.file, file);
  return (ignoresCase(file) && pathsByLowerCase(baseline).get(path.toLowerCase())) || path;
}

const codeAt = (text: string, { start, end }: Range): string => text.slice(start, end).replace(/\s+/g, ' ');

/**
 * Returns a function that hashes a finding's rule, path and underlined code, and the number of equal findings before it. Call it in source
 * order.
 */
export function createFingerprinter(): (rule: string, path: string, text: string, range: Range) => string {
  const seen = new Map<string, number>();
  return (rule, path, text, range) => {
    const key = [rule, path, codeAt(text, range)].join('\0');
    const before = seen.get(key) ?? 0;
    seen.set(key, before + 1);
    return bytesToHex(sha256(utf8ToBytes(`${key}\0${before}`))).slice(0, 32);
  };
}

/** Characters on each side of a finding's start that count as its line. Generated code can have all its findings in one line. */
const lineHashRadius = 200;

export function lineHashOf(text: string, { start }: Range): string {
  const before = text
    .slice(Math.max(0, start - lineHashRadius), start)
    .split(/[\r\n]/)
    .at(-1);
  const [after] = text.slice(start, start + lineHashRadius).split(/[\r\n]/);
  return checksum(`${before}${after}`.replace(/\s/g, ''));
}

/**
 * Maps the findings and duplicates that are in the baseline to their entries. `findings` must be all those of the file, in source order.
 */
export function matchBaseline(
  baseline: Baseline,
  file: string,
  text: string,
  findings: readonly LintFinding[],
): ReadonlyMap<FindingIdentity, BaselineEntry> {
  const path = recordedPathOf(baseline, file);
  const all = findings.flatMap((finding) => [finding, ...(finding.duplicates ?? [])]).sort((a, b) => a.range.start - b.range.start);
  // Older baselines included duplicates when numbering equal findings, so try both numberings.
  const matches = new Map(
    (all.length > findings.length ? [findings, all] : [findings]).flatMap((each) => [...entriesFor(baseline, path, text, each)]),
  );
  for (const finding of findings) {
    const [entry] = [finding, ...(finding.duplicates ?? [])].flatMap((each) => matches.get(each) ?? []);
    if (entry) matches.set(finding, entry);
  }
  return matches;
}

/**
 * Returns a function for those of the `findings` that are not among the `matches`. A baseline cannot tell identical lines apart, so it makes
 * such a finding say that one of them is new, and name them all.
 */
export function createIdenticalLinesNote(
  matches: ReadonlyMap<FindingIdentity, BaselineEntry>,
  text: string,
  findings: readonly LintFinding[],
): (finding: LintFinding) => LintFinding {
  if (matches.size === 0) return (finding) => finding;
  const starts = lineStarts(text);
  const linesOf = (some: readonly LintFinding[]) => [...new Set(some.map(({ range }) => lineAt(starts, range.start) + 1))];
  const keyOf = ({ rule, range }: LintFinding) => `${rule.id} ${lineHashOf(text, range)} ${codeAt(text, range)}`;
  const groups = groupBy(findings, keyOf);
  return (finding) => {
    const identical = groups.get(keyOf(finding)) ?? [];
    const [all, known] = [linesOf(identical), linesOf(identical.filter((each) => matches.has(each)))];
    const added = all.length - known.length;
    if (known.length === 0 || added === 0) return finding;
    const note = `${added === 1 ? 'One' : added} of the identical lines ${joinWithAnd(all)} ${added === 1 ? 'is' : 'are'} new: the baseline cannot tell which.`;
    const others = identical.filter((each) => each !== finding).map(({ range }) => ({ message: 'An identical line.', range }));
    return { ...finding, message: `${finding.message} ${note}`, related: [...(finding.related ?? []), ...others] };
  };
}

function entriesFor(
  baseline: Baseline,
  path: string,
  text: string,
  findings: readonly FindingIdentity[],
): ReadonlyMap<FindingIdentity, BaselineEntry> {
  const fingerprintOf = createFingerprinter();
  const matches = new Map<FindingIdentity, BaselineEntry>();
  for (const finding of findings) {
    const [current, former] = [finding.rule.id, finding.formerRule].map((id) =>
      id === undefined ? undefined : baseline.entries.get(fingerprintOf(id, path, text, finding.range)),
    );
    const entry = former ?? current;
    if (entry) matches.set(finding, entry);
  }
  const groups = groupBy(findings, ({ rule, range }) => `${rule.id} ${codeAt(text, range)}`);
  const assigned = new Map([...groups.values()].flatMap((equals) => [...reassignByLine(equals, matches, text)]));
  const inlined = findings.filter((finding) => finding.alsoAt && !assigned.has(finding));
  for (const sharing of groupBy(inlined, ({ rule, alsoAt }) => `${rule.id} ${alsoAt?.start}`).values()) {
    const [first] = sharing;
    const entry = first?.alsoAt && baseline.entries.get(fingerprintOf(first.rule.id, path, text, first.alsoAt));
    if (entry) for (const finding of sharing) assigned.set(finding, entry);
  }
  return assigned;
}

/**
 * Moves each entry to an equal finding whose line is unchanged, if there is one. Fingerprints number equal findings in order, so a new
 * `:rpc.call` above an old one would otherwise take the old one's entry, and the wrong line would be reported.
 */
function reassignByLine(
  equals: readonly FindingIdentity[],
  matches: ReadonlyMap<FindingIdentity, BaselineEntry>,
  text: string,
): ReadonlyMap<FindingIdentity, BaselineEntry> {
  const matched = equals.filter((finding) => matches.has(finding));
  const entries = matched.flatMap((finding) => matches.get(finding) ?? []);
  const candidates = groupBy([...new Set([...matched, ...equals])], ({ range }) => lineHashOf(text, range));
  const assigned = new Map<FindingIdentity, BaselineEntry>();
  const left: BaselineEntry[] = [];
  for (const [hash, ofLine] of groupBy(entries, ({ lineHash }) => lineHash ?? '')) {
    for (const [index, entry] of ofLine.entries()) {
      const finding = candidates.get(hash)?.[index];
      if (finding) assigned.set(finding, entry);
      else left.push(entry);
    }
  }
  for (const [index, finding] of matched.filter((each) => !assigned.has(each)).entries()) {
    const entry = left[index];
    if (entry) assigned.set(finding, entry);
  }
  return assigned;
}
