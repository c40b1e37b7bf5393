/** Runs the rules on a file's facts, and applies suppression comments and configured severities to their findings. */

import { type ConditionResult, checkCondition } from '../analysis/conditions';
import { addToGroup, callsTo, type FileFacts, groupBy, onceFor } from '../elixir/facts';
import { OutOfSteps, withBudget } from '../elixir/step-budget';
import { withCap } from '../incremental/caps';
import { manifestFacts } from '../project/manifests';
import type { ProjectFacts } from '../project/project';
import { getOrCreate } from '../text/collections';
import { nearest } from '../text/nearest';
import { contains, overlaps, type Range } from '../text/positions';
import { type CheckOptions, checkerOf } from './behind-wrappers';
import { onePerDefect } from './causes';
import type { Level } from './configuration';
import { withUnusedNamesRemoved } from './edits/orphans';
import type { LintFinding } from './finding';
import { labRule } from './lab-rules';
import { localStoreCommentAt } from './local-on-purpose';
import type { Context, Finding, Rule, Suggestion, SuppressedRule, Suppression } from './rule';
import { mergedRules } from './rule-ids';
import { assignSeverity } from './severity';
import { type Directive, type NamedRule, parseDirectives } from './suppression';

export type { LintFinding };

export interface LintResult {
  /** The findings to report, in source order. */
  readonly findings: readonly LintFinding[];
  /** Findings that a comment turned off, with the reason that it gives. */
  readonly suppressed: readonly (LintFinding & { readonly reason?: string })[];
  /** Rules that threw (a bug in the rule), ran out of steps or reached a cap. Other rules are unaffected. */
  readonly failures: readonly RuleFailure[];
  /** Rules whose search ended at a fixed depth. They count as finished, and only `--why` names them. */
  readonly depths?: readonly RuleFailure[];
  /** Set if no rule applied, so the file was not parsed. */
  readonly isSkipped?: true;
  /** Findings whose question the code settles, so only `--why` shows them. `by` has the reason: `silencedBy` or an `unless` condition. */
  readonly settled: readonly (Finding & { readonly rule: Rule; readonly by: ConditionResult })[];
}

export interface RuleFailure {
  readonly rule: Rule;
  /** What the rule threw, or the text of the cap that it reached. */
  readonly error: unknown;
  readonly isDepth?: boolean;
}

export const isCap = ({ error }: RuleFailure): boolean => typeof error === 'string';

/** Says why a file counts as not fully checked. */
export const causeOfFailure = (failure: RuleFailure): string =>
  `the rule \`${failure.rule.id}\` did not finish${isCap(failure) ? `: ${failure.error}` : ''}`;

export interface LintOptions extends CheckOptions {
  /** All known rules. The ids in suppression comments are validated against this list. */
  readonly rules: readonly Rule[];
  /** The rules whose triggers match this file. Only these are run. Defaults to all rules. */
  readonly candidates?: readonly Rule[];
  /** The severity of a rule for this file: the user's, else the rule's own. */
  levelOf(rule: Rule): Level;
  /** Whether the user has set the rule's severity. If so, it also overrides the severity of individual findings. */
  isConfigured?(rule: Rule): boolean;
  /** Whether to include findings that are marked `strict`. */
  readonly strict?: boolean;
}

/** Whether a rule runs: it is on, or the user has turned on a rule that was merged into it. */
export function isEnabled(rule: Rule, options: Pick<LintOptions, 'levelOf' | 'isConfigured'>): boolean {
  return options.levelOf(rule) !== 'off' || configuredFormerRules(rule, options).some((former) => options.levelOf(former) !== 'off');
}

function configuredFormerRules(rule: Rule, options: Pick<LintOptions, 'isConfigured'>): readonly Rule[] {
  return formerRulesOf(rule).filter((former) => options.isConfigured?.(former));
}

/** Returns a copy of the rule for each id that was merged into it, so that the settings of those ids can be looked up. */
const formerRulesOf = onceFor((rule: Rule): readonly Rule[] =>
  [...mergedRules].flatMap(([id, into]) => (into === rule.id ? [{ ...rule, id }] : [])),
);

/** The step budget for one run of `check` or `checkProject`. Real files take up to 50,000 steps. */
export const ruleBudget = 2_500_000;

/** Runs the rules over the facts of one file. An exception in a rule's `check` is returned in `failures`. */
export function lint(file: FileFacts, options: LintOptions): LintResult {
  const candidates = new Set(options.candidates ?? options.rules);
  const raising = callsTo(file, ['?.assert_raise', 'ExUnit.Assertions.assert_raise']);
  const check = checkerOf(file, options);
  return runRules(file, options, candidates, (rule, context) => {
    if (!candidates.has(rule)) return { findings: [], decided: !file.broken };
    const watched = trackMissingProject(context);
    // Findings inside `assert_raise` are dropped: that code is wrong on purpose.
    const { found, failure } = collectWithinBudget(rule, () => check(rule, watched.context));
    const findings = found
      .filter(({ range }) => !raising.some((call) => contains(call.range, range)))
      .map((finding) => withCleanupEdits(file, finding));
    return { findings, ...(failure && { failure }), decided: !failure && !watched.missed() && !file.broken };
  });
}

function withCleanupEdits(file: FileFacts, { fix, suggestions, ...finding }: Finding): Finding {
  const whole = <Edit extends Pick<Suggestion, 'edits'>>(edit: Edit): readonly Edit[] => {
    const edits = withUnusedNamesRemoved(file, edit.edits);
    return edits ? [{ ...edit, edits }] : [];
  };
  const [wholeFix] = fix ? whole(fix) : [];
  return { ...finding, ...(wholeFix && { fix: wholeFix }), ...(suggestions && { suggestions: () => suggestions().flatMap(whole) }) };
}

/** The results of `checkProject`, for the project's non-Elixir files. */
export interface ProjectResult {
  /** By path, then by rule. */
  readonly findings: ReadonlyMap<string, ReadonlyMap<Rule, readonly Finding[]>>;
  readonly failures: LintResult['failures'];
}

/** Runs each rule's `checkProject` once. Use `lintManifest` to get the final findings of one file from the result. Never throws. */
export function lintProject(project: ProjectFacts, rules: readonly Rule[]): ProjectResult {
  const findings = new Map<string, Map<Rule, Finding[]>>();
  const failures: RuleFailure[] = [];
  for (const rule of rules) {
    const { found, failure } = collectWithinBudget(rule, () => rule.checkProject?.(project) ?? []);
    if (failure) failures.push(failure);
    for (const { path, ...finding } of found) {
      const ofFile = getOrCreate(findings, path, () => new Map());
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

/** Returns one manifest's findings from a `lintProject` result, with severities and suppression comments applied. */
export function lintManifest(manifest: Manifest, project: ProjectResult | undefined, options: LintOptions): LintResult {
  const file = manifestFacts(manifest.path, manifest.text);
  const made = project?.findings.get(manifest.path);
  const failed = new Set(project?.failures.map(({ rule }) => rule));
  return runRules(file, options, new Set(made?.keys()), (rule, context) => {
    const decided = project !== undefined && !failed.has(rule);
    if (!rule.last) return { findings: made?.get(rule) ?? [], decided };
    const { found, failure } = collectWithinBudget(rule, () => rule.check(file, context));
    return { findings: found, ...(failure && { failure }), decided: decided && !failure };
  });
}

/** Runs a rule under the step budget. Partial results are kept if it runs out of steps or reaches a cap, and discarded if it throws. */
function collectWithinBudget<Answer>(
  rule: Rule,
  ask: () => Iterable<Answer>,
): { readonly found: readonly Answer[]; readonly failure?: RuleFailure } {
  const found: Answer[] = [];
  try {
    const { cap } = withCap(() =>
      withBudget(ruleBudget, () => {
        for (const answer of ask()) found.push(answer);
      }),
    );
    return { found, ...(cap && { failure: { rule, error: cap.clause, ...(cap.isDepth && { isDepth: true }) } }) };
  } catch (error) {
    return { found: error instanceof OutOfSteps ? found : [], failure: { rule, error } };
  }
}

/** A rule's raw output for one file. `decided` means that the check was complete, so the absence of a finding is reliable. */
interface RuleOutput {
  readonly findings: readonly Finding[];
  readonly failure?: RuleFailure;
  readonly decided: boolean;
}

/**
 * Runs the rules through `ask`, and applies conditions, severities and suppression comments. Rules outside `triggeredRules` are skipped
 * unless the file has a suppression comment.
 */
function runRules(
  file: FileFacts,
  options: LintOptions,
  triggeredRules: ReadonlySet<Rule>,
  ask: (rule: Rule, context: Context) => RuleOutput,
): LintResult {
  const findings: LintFinding[] = [];
  const suppressed: (LintFinding & { readonly reason?: string })[] = [];
  const failures: RuleFailure[] = [];
  const depths: RuleFailure[] = [];
  const settled: LintResult['settled'][number][] = [];
  const directives = parseDirectives(file);
  /** The ids of the rules whose check was complete. Only their suppressions can be reported as unused. */
  const decided = new Set<string>();
  const used = new Set<NamedRule>();
  /** Each rule's findings so far, including suppressed ones. Used for `yieldsTo`. */
  const findingsByRule = new Map<string, Finding[]>();

  function run(rule: Rule, context: Context): void {
    // A rule that was not triggered matters only for detecting unused suppression comments.
    if ((directives.length === 0 && !triggeredRules.has(rule)) || !isEnabled(rule, options)) return;
    const own = { level: options.levelOf(rule), isConfigured: options.isConfigured?.(rule) ?? false };
    const answer = ask(rule, context);
    if (answer.failure) (answer.failure.isDepth ? depths : failures).push(answer.failure);
    if (answer.decided && own.level !== 'off') decided.add(rule.id);
    if (answer.findings.length === 0) return;
    const commentsOn = (finding: Finding) => directives.flatMap((directive) => matchingSuppressions(directive, rule, finding));
    for (const same of groupBy(
      [...applyConditions(answer.findings, rule, context)],
      ({ range }) => `${range.start}-${range.end}`,
    ).values()) {
      // Findings from several callers can share a range in their wrapper. A comment at one caller must not suppress the others.
      const finding = same.find((each) => commentsOn(each).length === 0) ?? (same[0] as Finding);
      if (rule.yieldsTo?.some((id) => findingsByRule.get(id)?.some(({ range }) => overlapsOrSharesLine(file.text, range, finding.range))))
        continue;
      const former = finding.formerRule && configuredFormerRules(rule, options).find(({ id }) => id === finding.formerRule);
      const { level, isConfigured } = former ? { level: options.levelOf(former), isConfigured: true } : own;
      for (const { name } of same.flatMap(commentsOn)) used.add(name);
      if (level === 'off') continue;
      const weighed = {
        ...assignSeverity(finding, rule, { cluster: options.cluster, project: context.project, file, level, isConfigured }),
        rule,
      };
      const first =
        commentsOn(finding)[0] ??
        (rule.isAboutLocalStore &&
          localStoreCommentAt(context.project?.code, { path: file.path, range: finding.range }, finding.store, file));
      if (finding.strict && !options.strict) continue;
      addToGroup(findingsByRule, rule.id, finding);
      if (!first) findings.push(weighed);
      else suppressed.push({ ...weighed, ...(first.reason !== undefined && { reason: first.reason }) });
    }
  }

  /** Applies `silencedBy`, `about` and `unless`. Yields the remaining findings, with the conditions' evidence as related places. */
  function* applyConditions(findings: readonly Finding[], rule: Rule, { project }: Context): Iterable<Finding> {
    const firstRangeBySubject = new Map<string | undefined, Range>();
    for (const finding of findings) {
      if (finding.silencedBy) {
        const { message, range, path = file.path } = finding.silencedBy;
        settled.push({ ...finding, rule, by: { holds: true, message, place: { path, range } } });
        continue;
      }
      const first = firstRangeBySubject.get(finding.about);
      if (first && (first.start !== finding.range.start || first.end !== finding.range.end)) continue;
      const answers: ConditionResult[] = [];
      for (const condition of finding.unless ?? []) {
        if (!project || answers.at(-1)?.holds) break;
        answers.push(checkCondition(project.code, condition));
      }
      const by = answers.find(({ holds }) => holds);
      if (by) settled.push({ ...finding, rule, by });
      if (by || (finding.unless && !project)) continue;
      if (finding.about !== undefined) firstRangeBySubject.set(finding.about, finding.range);
      const shown = answers.flatMap(({ message, place }) => (message !== undefined && place ? [{ message, ...place }] : []));
      yield shown.length > 0 ? { ...finding, related: [...(finding.related ?? []), ...shown] } : finding;
    }
  }

  for (const rule of options.rules) if (!rule.last && !rule.yieldsTo) run(rule, options.context);
  for (const rule of options.rules) if (!rule.last && rule.yieldsTo) run(rule, options.context);
  if (directives.length > 0) {
    const suppressions = suppressionOutcomes(directives, options.rules, used, decided);
    for (const rule of options.rules) if (rule.last) run(rule, { ...options.context, suppressions });
  }
  return { findings: onePerDefect(findings.sort(byPlace), suppressed), suppressed: suppressed.sort(byPlace), failures, depths, settled };
}

/** Wraps a context so that `missed()` reports whether the rule read `project` when there is none. Its check is then incomplete. */
function trackMissingProject(context: Context): { readonly context: Context; missed(): boolean } {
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

/** Whether two ranges overlap or start on the same line. */
export function overlapsOrSharesLine(text: string, a: Range, b: Range): boolean {
  return overlaps(a, b) || !text.slice(Math.min(a.start, b.start), Math.max(a.start, b.start)).includes('\n');
}

/** Returns the directive's rule ids that suppress this finding, with the directive's reason. */
function matchingSuppressions(
  directive: Directive,
  rule: Rule,
  finding: Finding,
): readonly { readonly name: NamedRule; readonly reason?: string }[] {
  if (![finding.range, finding.alsoAt].some((range) => range && directive.covers(range.start))) return [];
  const names = directive.rules.filter((name) => name.id === rule.id || name.id === finding.formerRule);
  return names.map((name) => (directive.reason === undefined ? { name } : { name, reason: directive.reason }));
}

/** Classifies each rule id in each directive as used, unused, undecided or unknown. Called before the `last` rules run. */
function suppressionOutcomes(
  directives: readonly Directive[],
  rules: readonly Rule[],
  used: ReadonlySet<NamedRule>,
  decided: ReadonlySet<string>,
): readonly Suppression[] {
  const known = new Set(rules.map((rule) => rule.id));
  const outcome = (name: NamedRule): SuppressedRule => {
    if (used.has(name)) return { ...name, effect: 'used' };
    if (known.has(name.id)) return { ...name, effect: decided.has(name.id) ? 'unused' : 'undecided' };
    if (mergedRules.has(name.id) || labRule(name.id)) return { ...name, effect: 'undecided' };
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
