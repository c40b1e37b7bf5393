/** Facts → findings: runs the rules, honours comments and severities. */

import { type Settled, settle } from '../analysis/conditions';
import { addToGroup, callsTo, type FileFacts, groupBy } from '../elixir/facts';
import { OutOfSteps, withBudget } from '../elixir/step-budget';
import { manifestFacts } from '../project/manifests';
import type { ProjectFacts } from '../project/project';
import { nearest } from '../text/nearest';
import { contains, overlaps, type Range } from '../text/positions';
import { type CheckOptions, checkerOf } from './behind-wrappers';
import { onePerDefect } from './causes';
import type { Level } from './configuration';
import { makesLineTooLong } from './edits/basic';
import { withoutOrphans } from './edits/orphans';
import type { LintFinding } from './finding';
import { labRule } from './lab-rules';
import { purposeOf } from './local-on-purpose';
import { formerRulesOf, retiredRule } from './retired';
import type { Context, Finding, Rule, Suggestion, SuppressedRule, Suppression } from './rule';
import { weigh } from './severity';
import { type Directive, type NamedRule, parseDirectives } from './suppression';

export type { LintFinding };

export interface LintResult {
  /** In the order of the text. */
  readonly findings: readonly LintFinding[];
  /** Findings that a comment turned off, with the reason that it gives. */
  readonly suppressed: readonly (LintFinding & { readonly reason?: string })[];
  /** Rules that did not finish: they threw, a defect of the rule, or their budget was spent. That costs findings of their own only. */
  readonly failures: readonly Failure[];
  /** What a rule would have reported if the project had not settled it otherwise. */
  readonly settled: readonly (Finding & { readonly rule: Rule; readonly by: Settled })[];
}

export interface Failure {
  readonly rule: Rule;
  readonly error: unknown;
}

export interface LintOptions extends CheckOptions {
  /** All rules there are: a comment that names another one is wrong. */
  readonly rules: readonly Rule[];
  /** Those of them that can speak about this file, as the prefilter says; the others have nothing to say and are not run. Absent: all. */
  readonly candidates?: readonly Rule[];
  /** The severity of a rule for this file: the user's, else the rule's own. */
  levelOf(rule: Rule): Level;
  /** Whether that severity is the user's: then it also holds for findings that weigh differently by themselves. */
  isConfigured?(rule: Rule): boolean;
  /** Whether findings that only the strict profile has are wanted. */
  readonly strict?: boolean;
}

/** Whether a rule runs: it is on, or the user has turned on a retired rule that was merged into it. */
export function isEnabled(rule: Rule, options: Pick<LintOptions, 'levelOf' | 'isConfigured'>): boolean {
  return options.levelOf(rule) !== 'off' || configuredFormerRules(rule, options).some((former) => options.levelOf(former) !== 'off');
}

function configuredFormerRules(rule: Rule, options: Pick<LintOptions, 'isConfigured'>): readonly Rule[] {
  return formerRulesOf(rule).filter((former) => options.isConfigured?.(former));
}

/** Steps that a rule has for one file, and for the files of a project that are not Elixir: real files take up to 50,000. */
export const ruleBudget = 2_500_000;

/** Runs the rules over the facts of one file. Never throws. */
export function lint(file: FileFacts, options: LintOptions): LintResult {
  const candidates = new Set(options.candidates ?? options.rules);
  const raising = callsTo(file, ['?.assert_raise', 'ExUnit.Assertions.assert_raise']);
  const check = checkerOf(file, options);
  return judged(file, options, candidates, (rule, context) => {
    if (!candidates.has(rule)) return { findings: [], decided: !file.broken };
    const watched = watchProject(context);
    // What a test expects to raise is there to be wrong.
    const { found, failure } = answersOf(rule, () => check(rule, watched.context));
    const findings = found
      .filter(({ range }) => !raising.some((call) => contains(call.range, range)))
      .map((finding) => withFormattedFix(file, withWholeEdits(file, finding)));
    return { findings, ...(failure && { failure }), decided: !failure && !watched.missed() && !file.broken };
  });
}

function withWholeEdits(file: FileFacts, { fix, suggestions, ...finding }: Finding): Finding {
  const whole = <Edit extends Pick<Suggestion, 'edits'>>(edit: Edit): readonly Edit[] => {
    const edits = withoutOrphans(file, edit.edits);
    return edits ? [{ ...edit, edits }] : [];
  };
  const [wholeFix] = fix ? whole(fix) : [];
  return { ...finding, ...(wholeFix && { fix: wholeFix }), ...(suggestions && { suggestions: () => suggestions().flatMap(whole) }) };
}

/** A fix after which `mix format` would break a line becomes a suggestion, which is laid out. */
function withFormattedFix(file: FileFacts, { fix, ...finding }: Finding): Finding {
  if (!fix) return finding;
  if (!makesLineTooLong(file.text, fix.edits)) return { ...finding, fix };
  return { ...finding, suggestions: () => [{ title: fix.title, class: 'fix', edits: fix.edits }, ...(finding.suggestions?.() ?? [])] };
}

/** What the rules say about the files of a project that are not Elixir. */
export interface ProjectResult {
  /** By path, then by rule. */
  readonly findings: ReadonlyMap<string, ReadonlyMap<Rule, readonly Finding[]>>;
  readonly failures: LintResult['failures'];
}

/** Asks the rules once about a project's files that are not Elixir; `lintManifest` then says what of it holds for one of them. Never throws. */
export function lintProject(project: ProjectFacts, rules: readonly Rule[]): ProjectResult {
  const findings = new Map<string, Map<Rule, Finding[]>>();
  const failures: Failure[] = [];
  for (const rule of rules) {
    const { found, failure } = answersOf(rule, () => rule.checkProject?.(project) ?? []);
    if (failure) failures.push(failure);
    for (const { path, ...finding } of found) {
      const ofFile = findings.get(path) ?? new Map<Rule, Finding[]>();
      findings.set(path, ofFile);
      addToGroup(ofFile, rule, finding);
    }
  }
  return { findings, failures };
}

/** A file of a project that is not Elixir. */
export interface Manifest {
  /** Relative to the project's root, with `/`. */
  readonly path: string;
  readonly text: string;
}

/** What holds for such a file of what the rules said about its project, after levels and comments; without a project nothing is known. */
export function lintManifest(manifest: Manifest, project: ProjectResult | undefined, options: LintOptions): LintResult {
  const file = manifestFacts(manifest.path, manifest.text);
  const made = project?.findings.get(manifest.path);
  const failed = new Set(project?.failures.map(({ rule }) => rule));
  return judged(file, options, new Set(made?.keys()), (rule, context) => {
    const decided = project !== undefined && !failed.has(rule);
    if (!rule.last) return { findings: made?.get(rule) ?? [], decided };
    const { found, failure } = answersOf(rule, () => rule.check(file, context));
    return { findings: found, ...(failure && { failure }), decided: decided && !failure };
  });
}

/** What a rule says within its budget: what it said until that was spent counts, what it said before it threw does not. */
function answersOf<Answer>(rule: Rule, ask: () => Iterable<Answer>): { readonly found: readonly Answer[]; readonly failure?: Failure } {
  const found: Answer[] = [];
  try {
    withBudget(ruleBudget, () => {
      for (const answer of ask()) found.push(answer);
    });
    return { found };
  } catch (error) {
    return { found: error instanceof OutOfSteps ? found : [], failure: { rule, error } };
  }
}

/** What a rule says about a file, and whether its silence says that there is nothing to find. */
interface Said {
  readonly findings: readonly Finding[];
  readonly failure?: Failure;
  readonly decided: boolean;
}

/** What holds of all that the rules say about a file, after levels and comments. Only the `speaking` rules may have findings without a comment. */
function judged(
  file: FileFacts,
  options: LintOptions,
  speaking: ReadonlySet<Rule>,
  ask: (rule: Rule, context: Context) => Said,
): LintResult {
  const findings: LintFinding[] = [];
  const suppressed: (LintFinding & { readonly reason?: string })[] = [];
  const failures: Failure[] = [];
  const settled: LintResult['settled'][number][] = [];
  const directives = parseDirectives(file);
  /** The rules whose silence says that there is nothing to find. */
  const decided = new Set<string>();
  const used = new Set<NamedRule>();
  /** What each rule has said so far, also where a comment turned it off. */
  const said = new Map<string, Finding[]>();

  function run(rule: Rule, context: Context): void {
    // That a rule is silent matters only to a comment that names it.
    if ((directives.length === 0 && !speaking.has(rule)) || !isEnabled(rule, options)) return;
    const own = { level: options.levelOf(rule), isConfigured: options.isConfigured?.(rule) ?? false };
    const answer = ask(rule, context);
    if (answer.failure) failures.push(answer.failure);
    if (answer.decided && own.level !== 'off') decided.add(rule.id);
    if (answer.findings.length === 0) return;
    const commentsOn = (finding: Finding) => directives.flatMap((directive) => namesFor(directive, rule, finding));
    for (const same of groupBy([...standing(answer.findings, rule, context)], ({ range }) => `${range.start}-${range.end}`).values()) {
      // The callers of a wrapper share its place, and a comment at one caller does not speak for the others.
      const finding = same.find((each) => commentsOn(each).length === 0) ?? (same[0] as Finding);
      if (rule.yieldsTo?.some((id) => said.get(id)?.some(({ range }) => isBeside(file.text, range, finding.range)))) continue;
      const former = finding.formerRule && configuredFormerRules(rule, options).find(({ id }) => id === finding.formerRule);
      const { level, isConfigured } = former ? { level: options.levelOf(former), isConfigured: true } : own;
      for (const { name } of same.flatMap(commentsOn)) used.add(name);
      if (level === 'off') continue;
      const weighed = { ...weigh(finding, rule, { cluster: options.cluster, project: context.project, file, level, isConfigured }), rule };
      const first =
        commentsOn(finding)[0] ??
        (rule.isAboutLocalStore && purposeOf(context.project?.code, { path: file.path, range: finding.range }, finding.store, file));
      if (finding.strict && !options.strict) continue;
      addToGroup(said, rule.id, finding);
      if (!first) findings.push(weighed);
      else suppressed.push({ ...weighed, ...(first.reason !== undefined && { reason: first.reason }) });
    }
  }

  /** The findings that the project does not settle otherwise, with what it shows of them. */
  function* standing(findings: readonly Finding[], rule: Rule, { project }: Context): Iterable<Finding> {
    const told = new Map<string | undefined, Range>();
    for (const finding of findings) {
      if (finding.silencedBy) {
        const { message, range, path = file.path } = finding.silencedBy;
        settled.push({ ...finding, rule, by: { holds: true, message, place: { path, range } } });
        continue;
      }
      const first = told.get(finding.about);
      if (first && (first.start !== finding.range.start || first.end !== finding.range.end)) continue;
      const answers: Settled[] = [];
      for (const condition of finding.unless ?? []) {
        if (!project || answers.at(-1)?.holds) break;
        answers.push(settle(project.code, condition));
      }
      const by = answers.find(({ holds }) => holds);
      if (by) settled.push({ ...finding, rule, by });
      if (by || (finding.unless && !project)) continue;
      if (finding.about !== undefined) told.set(finding.about, finding.range);
      const shown = answers.flatMap(({ message, place }) => (message !== undefined && place ? [{ message, ...place }] : []));
      yield shown.length > 0 ? { ...finding, related: [...(finding.related ?? []), ...shown] } : finding;
    }
  }

  for (const rule of options.rules) if (!rule.last && !rule.yieldsTo) run(rule, options.context);
  for (const rule of options.rules) if (!rule.last && rule.yieldsTo) run(rule, options.context);
  if (directives.length > 0) {
    const suppressions = outcomes(directives, options.rules, used, decided);
    for (const rule of options.rules) if (rule.last) run(rule, { ...options.context, suppressions });
  }
  return { findings: onePerDefect(findings.sort(byPlace), suppressed), suppressed: suppressed.sort(byPlace), failures, settled };
}

/** A rule that asked for a project that is not there could not see all: `missed` tells. */
function watchProject(context: Context): { readonly context: Context; missed(): boolean } {
  if (context.project) return { context, missed: () => false };
  let asked = false;
  const watched = Object.defineProperty({ ...context }, 'project', {
    enumerable: true,
    get() {
      asked = true;
      return undefined;
    },
  });
  return { context: watched, missed: () => asked };
}

/** Whether two ranges are at one place for a reader: they begin in the same line, or overlap. */
function isBeside(text: string, a: Range, b: Range): boolean {
  return overlaps(a, b) || !text.slice(Math.min(a.start, b.start), Math.max(a.start, b.start)).includes('\n');
}

/** Where a directive names the rule and covers the finding. */
function namesFor(directive: Directive, rule: Rule, finding: Finding): readonly { readonly name: NamedRule; readonly reason?: string }[] {
  if (![finding.range, finding.alsoAt].some((range) => range && directive.covers(range.start))) return [];
  const names = directive.rules.filter((name) => name.id === rule.id || name.id === finding.formerRule);
  return names.map((name) => (directive.reason === undefined ? { name } : { name, reason: directive.reason }));
}

/** What became of each directive, once all rules but the last ones have run. */
function outcomes(
  directives: readonly Directive[],
  rules: readonly Rule[],
  used: ReadonlySet<NamedRule>,
  decided: ReadonlySet<string>,
): readonly Suppression[] {
  const known = new Set(rules.map((rule) => rule.id));
  const outcome = (name: NamedRule): SuppressedRule => {
    if (used.has(name)) return { ...name, effect: 'used' };
    if (known.has(name.id)) return { ...name, effect: decided.has(name.id) ? 'unused' : 'undecided' };
    if (retiredRule(name.id) || labRule(name.id)) return { ...name, effect: 'undecided' };
    const meant = nearest(name.id, known);
    return meant === undefined ? { ...name, effect: 'unknown rule' } : { ...name, effect: 'unknown rule', nearest: meant };
  };
  return directives.map(({ range, reason, rules: names, error }) => ({
    range,
    rules: names.map(outcome),
    ...(reason !== undefined && { reason }),
    ...(error && { error }),
  }));
}

function byPlace(a: LintFinding, b: LintFinding): number {
  return a.range.start - b.range.start || a.range.end - b.range.end || (a.rule.id < b.rule.id ? -1 : 1);
}
