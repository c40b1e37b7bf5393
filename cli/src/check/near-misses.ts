/**
 * Finds out why a rule almost reported a line, but did not. Rules need no code for this: each is run again with one condition lifted, or
 * with one piece of the code removed or weakened, until it reports the line.
 */

import { maxCallDepth } from '../../../core/analysis/calls/call-graph';
import { isTestOrScript, roleOf } from '../../../core/analysis/sources/file-role';
import { type FileFacts, functionsIn, onceFor } from '../../../core/elixir/facts';
import { emptyConfiguration, type Level } from '../../../core/lint/configuration';
import { isEnabled, type LintFinding, type LintOptions, type LintResult, lint, lintProject } from '../../../core/lint/linter';
import { applicableRulesIn, createPrefilter } from '../../../core/lint/prefilter';
import type { Finding, RelatedPlace, Rule, UnparsedFile } from '../../../core/lint/rule';
import { levelOf } from '../../../core/lint/severity';
import { withClusterSetting } from '../../../core/project/evidence';
import { codeOf } from '../../../core/text/livebook';
import { contains, overlaps, type Range } from '../../../core/text/positions';
import { countWithNoun } from '../../../core/text/words';
import type { LintedFile } from '../../../core/workspace/linting';
import { type Mutation, mutationsOf, wordMutationsOf } from './mutations';

export interface NearMiss {
  readonly rule: Rule;
  /** The finding that the rule would report. Absent if no trial produced one. */
  readonly finding?: Finding;
  readonly reason: string;
  readonly place?: Pick<RelatedPlace, 'path' | 'range'> | undefined;
}

export interface NearMissQuery {
  readonly linted: LintedFile;
  readonly line: Range;
  /** The rules whose result on the line is not explained yet. */
  readonly rules: readonly Rule[];
  /** The rules that passed the prefilter and ran on the file. */
  readonly ran: readonly Rule[];
  /** The files that the analysis parsed, the latest last. */
  readonly parsed: readonly string[];
}

/** An experimental change to the project, with the reason to show if a rule then reports the line. */
interface Trial extends Pick<NearMiss, 'reason' | 'place'> {
  readonly texts: ReadonlyMap<string, string>;
  /** The path under which the file is linted, if not its own. */
  readonly path?: string;
}

/** Each trial analyses the project again, so their number is limited. */
const [maxMutations, maxEmptiedFiles] = [40, 10];

export function nearMissesAt(inquiry: NearMissQuery): readonly NearMiss[] {
  const { linted, line, ran } = inquiry;
  if (linted.settings.subject !== 'elixir') return nearMissesInManifest(inquiry);
  const file = linted.facts();
  const rules = inquiry.rules.filter((rule) => !rule.last);
  const scope = scopeOf(file, line);
  const misses = rules.flatMap((rule) => nearMissFromLinter(inquiry, rule, scope) ?? []);
  const isOpen = (rule: Rule): boolean => isEnabled(rule, linted.settings) && misses.every((miss) => miss.rule !== rule);
  const prefilter = createPrefilter(rules);
  const written = prefilter(file.text);
  const close = prefilter(file.text.slice(scope.start, scope.end));
  const tried = rules.filter((rule) => ran.includes(rule) || close.includes(rule));
  const known = findingsInTrial({ texts: new Map(), reason: '' }, linted, tried);
  for (const trial of trialsFor(inquiry, scope)) {
    // For a mutation on the line itself, accept findings anywhere in the file, also from newly triggered rules: the line may protect
    // another function.
    const isOnLine =
      trial.place !== undefined && !trial.place.path && contains(line, { ...trial.place.range, end: trial.place.range.start });
    const triggered = isOnLine ? prefilter(trial.texts.get(file.path) ?? '').filter((rule) => !written.includes(rule)) : [];
    const asked = [...new Set([...tried, ...triggered])].filter(isOpen);
    for (const finding of asked.length > 0 ? findingsInTrial(trial, linted, asked) : []) {
      if ((isOnLine || findingOverlaps(finding, scope)) && (trial.path || isNewFinding(finding, known)) && isOpen(finding.rule))
        misses.push({ rule: finding.rule, finding, reason: trial.reason, place: trial.place });
    }
  }
  if (misses.some(({ rule, finding }) => finding && isEnabled(rule, linted.settings))) return misses;
  // A configuration file mentions modules such as `Repo` without calling them, so a rule that skipped it is no near miss.
  const skipped = roleOf(file.path) === 'setting' ? [] : close.filter((rule) => !ran.includes(rule));
  const unmatched = [...close.filter((rule) => ran.includes(rule)), ...skipped].filter(isOpen).map((rule) => ({
    rule,
    reason: `${ran.includes(rule) ? 'It ran: the defect is absent, or has a form that the rule does not know.' : whySkipped(rule, linted)} It looks for: ${rule.summary}`,
  }));
  return [...misses, ...unmatched];
}

/**
 * Finds near misses in a non-Elixir file by removing each word of the line in turn. New findings in any file count: a word in a script may
 * prevent a finding in the Dockerfile that runs it.
 */
function nearMissesInManifest({ linted: { project, settings, text }, line, rules }: NearMissQuery): readonly NearMiss[] {
  if (!project) return [];
  const findingsWith = (texts: Trial['texts'], asked: readonly Rule[]) =>
    [...lintProject(withClusterSetting(project.supposing(texts), settings.cluster), asked).findings.values()]
      .flatMap((byRule) => [...byRule].flatMap(([rule, findings]) => findings.map((finding) => ({ ...finding, rule }))))
      .filter(({ silencedBy, strict }) => !silencedBy && (!strict || settings.strict));
  const open = new Set(rules.filter((rule) => rule.checkProject && isEnabled(rule, settings)));
  const known = findingsWith(new Map(), [...open]);
  return wordMutationsOf(text, line)
    .slice(0, maxMutations)
    .flatMap((mutation) => {
      const { texts, reason, place } = mutationTrial(settings.path, mutation);
      const added = findingsWith(texts, [...open]).filter((finding) => isNewFinding(finding, known));
      return added.flatMap((finding) => (open.delete(finding.rule) ? { rule: finding.rule, finding, reason, place } : []));
    });
}

type RuleAndRange = Pick<LintFinding, 'rule' | 'range'>;

const isNewFinding = ({ rule, range }: RuleAndRange, known: readonly RuleAndRange[]): boolean =>
  !known.some((other) => other.rule === rule && overlaps(other.range, range));

/** Names the part of a rule's triggers that the file does not meet. */
function whySkipped(rule: Rule, { text, project }: LintedFile): string {
  if (!project || createPrefilter([rule])(text).length === 0) return 'The file lacks the keywords that trigger it.';
  let hops: number | undefined;
  const reaches: UnparsedFile['reaches'] = (_, limits) => {
    hops = limits?.hops ?? maxCallDepth;
    return true;
  };
  return rule.triggers.when?.({ text, reaches }, project) && hops !== undefined
    ? `No function of this file reaches the operations that it needs within ${countWithNoun(hops, 'call')}.`
    : `The file or the project does not meet its precondition: see \`netsplit explain ${rule.id}\`.`;
}

/**
 * Returns the range of the function clause around the line, else of the earliest call that overlaps the line (such as a `config`), else the
 * line itself.
 */
function scopeOf(file: FileFacts, line: Range): Range {
  const clauses = functionsIn(file).flatMap((def) => def.clauses.map(({ clause }) => clause.range));
  const calls = file.exprs.flatMap(({ kind, range }) => (kind === 'call' ? range : [])).sort((a, b) => a.start - b.start);
  return [...clauses, ...calls].find((range) => overlaps(range, line)) ?? line;
}

function findingOverlaps({ range, alsoAt = range, related = [] }: Finding, at: Range): boolean {
  return [range, alsoAt, ...related.flatMap((place) => (place.path ? [] : place.range))].some((each) => overlaps(each, at));
}

/**
 * Explains a finding that the linter held back, by running the rule alone, enabled, in the strict profile and ignoring its triggers. Also
 * reports a rule whose finding is on another line.
 */
function nearMissFromLinter({ linted, line, ran }: NearMissQuery, rule: Rule, scope: Range): NearMiss | undefined {
  const { settings, result, gate } = linted;
  const nearest = <Found extends Finding & { readonly rule: Rule }>(all: readonly Found[]): Found | undefined =>
    [line, scope].flatMap((at) => all.filter((each) => each.rule === rule && findingOverlaps(each, at)))[0];
  const elsewhere = nearest([...result.findings, ...result.suppressed]);
  if (elsewhere) return { rule, reason: 'Its finding is here.', place: { range: elsewhere.range } };

  const alone = lint(linted.facts(), { ...gate.options, rules: [rule], levelOf: ({ severity }) => severity, strict: true });
  const [finding, settled] = [nearest(alone.findings), nearest(alone.settled)];
  if (!finding) {
    if (!settled || !isEnabled(rule, settings)) return undefined;
    return { rule, finding: settled, reason: settled.by.message ?? 'The project rules it out.', place: settled.by.place };
  }
  const because = (reason: string, place?: NearMiss['place']): NearMiss => ({ rule, finding, reason, place });
  const isOff = !isEnabled(rule, settings);
  if (isOff && levelOf({ ...emptyConfiguration, profile: 'strict' }, rule, settings.path) === 'off')
    return because(`By its path this file is a ${roleOf(settings.path)}, where the rule is off.`);
  if (isOff && (settings.isConfigured(rule) || !rule.strict)) return because('The configuration turns the rule off.');
  const needsStrict = isOff || (finding.strict === true && !settings.strict);
  const preface = needsStrict ? 'Only the strict profile has this finding, and `--strict` would not report it either. ' : '';
  if (!(isOff ? isTriggered(rule, linted) : ran.includes(rule))) return because(preface + whySkipped(rule, linted));
  const reported = needsStrict ? strictResultOf(linted) : result;
  const own = nearest(reported.findings);
  if (own && findingOverlaps(own, line)) return because('Only the strict profile reports it: pass `--strict`.');
  if (own) return because('Only the strict profile reports it, and at this place.', { range: own.range });
  const others = [...reported.findings, ...reported.suppressed].filter((other) => findingOverlaps(other, scope));
  const winner =
    others.find((other) => rule.yieldsTo?.includes(other.rule.id)) ?? others.find((other) => findingOverlaps(other, finding.range));
  return winner && because(`${preface}It yields to ${winner.rule.id}, which covers the same defect.`, { range: winner.range });
}

/** Whether the file meets the rule's triggers, whether or not the rule is on. */
function isTriggered(rule: Rule, { settings, text, project, gate }: LintedFile): boolean {
  const code = codeOf(settings.path, text);
  return applicableRulesIn(project, gate.sources.of(settings.path, code), createPrefilter([rule])(code)).includes(rule);
}

/** Lints the file as `--strict` would. */
const strictResultOf = onceFor((linted: LintedFile): LintResult => {
  const { settings, gate } = linted;
  const levelInStrict = (rule: Rule): Level =>
    settings.isConfigured(rule) ? settings.levelOf(rule) : levelOf({ ...emptyConfiguration, profile: 'strict' }, rule, settings.path);
  const candidates = gate.options.rules.filter((rule) => levelInStrict(rule) !== 'off' && isTriggered(rule, linted));
  return lint(linted.facts(), { ...gate.options, candidates, levelOf: levelInStrict, strict: true });
});

const mutationTrial = (path: string, { range, change, apply }: Mutation): Trial => ({
  texts: new Map([[path, apply()]]),
  reason: `It would be reported ${change}.`,
  place: { range },
});

function* trialsFor({ linted, line, parsed }: NearMissQuery, scope: Range): Iterable<Trial> {
  const file = linted.facts();
  if (isTestOrScript(file.path)) {
    const path = 'lib/netsplit_why.ex';
    const reason = `By its path this file is a ${roleOf(file.path)}. The same code would be reported in \`lib\`.`;
    yield {
      path,
      texts: new Map([
        [file.path, ''],
        [path, file.text],
      ]),
      reason,
    };
  }
  const mutations = mutationsOf(file, line).filter(({ range }) => !contains(range, scope));
  for (const mutation of mutations.slice(0, maxMutations)) yield mutationTrial(file.path, mutation);
  const others = [...new Set(parsed)].filter((path) => path !== file.path && !path.endsWith('mix.exs') && linted.project?.sources.at(path));
  for (const path of others.slice(-maxEmptiedFiles)) {
    const place = { path, range: { start: 0, end: 0 } };
    yield { texts: new Map([[path, '']]), reason: 'It would be reported without the code in this file.', place };
  }
}

function findingsInTrial(
  trial: Trial,
  { settings, gate, project: real, facts }: LintedFile,
  rules: readonly Rule[],
): readonly LintFinding[] {
  const { texts, path = settings.path } = trial;
  const project = real && withClusterSetting(real.supposing(texts), settings.cluster);
  const file = (project?.sources ?? gate.sources).of(path, texts.get(path) ?? facts().text).facts();
  const options: LintOptions = { ...gate.options, rules, context: { ...gate.options.context, ...(project && { project }) } };
  return file.broken ? [] : lint(file, options).findings;
}
