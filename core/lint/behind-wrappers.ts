/** Runs a rule on the expanded form of a file (its IR with wrapper calls inlined), and maps the findings and edits back to the source. */

import { callersOfFunction, placeOf } from '../analysis/calls/call-graph';
import { type InlinedCall, type InlinedFile, inlineWrappersIn } from '../analysis/solver/operations';
import type { Sources } from '../analysis/sources/source-file';
import { type Code, codeAround } from '../analysis/summaries/project-code';
import { onlyForwards, type Wrapper, wrapperOf } from '../analysis/summaries/wrappers';
import { type FileFacts, type FunctionDef, findModule, fullNameOf, functionClauseOf, functionsIn, groupBy, onceFor } from '../elixir/facts';
import { unlessTooComplex, withSeparateBudget } from '../elixir/step-budget';
import { noteCap } from '../incremental/caps';
import { once } from '../incremental/reads';
import { splitName } from '../libraries/functions';
import { withClusterSetting } from '../project/evidence';
import { contains, overlaps, type Place, type Range } from '../text/positions';
import { isReady } from './conflicts';
import { type Attempt, noEdit, offering } from './edits/attempt';
import type { Context, Finding, RelatedPlace, Rule, Severity, SuggestedEdit, Suggestion } from './rule';
import { inlinedSourceTextOf, wrapperDefinitionOf } from './wrappers/inlined-edits';

/** If a wrapper has more callers than this, its findings are reported without checking those callers. */
const maxCallers = 8;

const inWrapper = noEdit('A part of this code is in a helper function, which the edit cannot change for this caller alone.');

const leastSevereFirst: readonly Severity[] = ['hint', 'info', 'warning', 'error'];

export interface CheckOptions {
  /** If set, enables a fast mode: a rule with no finding in the unexpanded file is run on the expanded form only if its id is listed. */
  readonly expandFor?: ReadonlySet<string> | undefined;
  readonly context: Context;
  /** For a file without a project: parses its text with wrappers inlined, which is needed to build edits. */
  readonly sources?: Pick<Sources, 'of'>;
  /** The user's `cluster` setting. If undefined, it is inferred from the project's files. */
  readonly cluster?: boolean | undefined;
}

type Checker = (rule: Rule, context: Context) => Iterable<Finding>;

/** The state of one rule's run on one file. */
interface RuleRun {
  readonly rule: Rule;
  readonly context: Context;
  readonly written: FileFacts;
  readonly code: Code;
  operationsOf(file: FileFacts): InlinedFile;
  /** Returns the rule's findings in the expanded form of a file: this one, or one that defines or calls a wrapper. */
  findingsIn(file: FileFacts): readonly Finding[];
  /** Returns the rule's findings in the unexpanded file. Used for their edits, and in the fast mode. */
  asWritten(): readonly Finding[];
}

/** Returns a function that runs a rule on the file. The file is expanded once, for all rules. */
export function checkerOf(written: FileFacts, options: CheckOptions, isInlined = false): Checker {
  const { project } = options.context;
  const code = codeAround(written, project);
  const operationsOf = onceFor((file: FileFacts) => inlineWrappersIn(file, project?.code));
  const inlinedEdits = once(() => (isInlined ? undefined : withSeparateBudget(() => inlinedEditsIn(written, options))));

  function withInlinedEdits(rule: Rule, finding: Finding): Finding {
    if (finding.fix || !(rule.fixable || rule.hasSuggestions) || !isNearWrapper(operationsOf(written), finding)) return finding;
    const inlined = offering(() => unlessTooComplex(() => inlinedEdits()?.(rule, finding)) ?? []);
    const suggestions = (): readonly Suggestion[] => {
      const own = finding.suggestions?.() ?? [];
      if (own.some(isReady)) return own;
      const added = inlined.suggestions().filter((each) => isReady(each) || own.every(({ title }) => title !== each.title));
      return [...added, ...own.filter((each) => added.every(({ title }) => title !== each.title))];
    };
    return { ...finding, suggestions, whyNoEdit: () => inlined.whyNoEdit() ?? finding.whyNoEdit?.() };
  }

  return function* (rule, context) {
    const isQuick = options.expandFor?.has(rule.id) === false;
    // Such a rule follows calls through the project, which is too slow for each keystroke.
    if (isQuick && rule.readsSummaries) return;
    if (rule.last || rule.readsSummaries) return yield* rule.check(written, context);
    const check = onceFor((file: FileFacts) => [...rule.check(file, context)]);
    const findingsIn = (file: FileFacts) => check(operationsOf(file).file());
    const run: RuleRun = { rule, context, written, code, operationsOf, findingsIn, asWritten: () => check(written) };
    const found: Finding[] = [];
    let findings: readonly Finding[] = found;
    try {
      if (isQuick && run.asWritten().every(({ silencedBy }) => silencedBy)) return yield* run.asWritten();
      const placed = unlessTooComplex(() => (operationsOf(written).file() === written ? undefined : findingsMappedToSource(run)));
      if (!placed && operationsOf(written).file() !== written) noteCap('the file is too complex to check the calls of its wrappers');
      for (const finding of placed ?? (isQuick ? run.asWritten() : rule.check(written, context))) found.push(finding);
      findings = unlessTooComplex(() => found.map((finding) => withInlinedEdits(rule, silenceIfCallersAreSafe(run, finding)))) ?? found;
    } finally {
      // If the rule runs out of steps, keep the findings that it has produced so far.
      yield* findings;
    }
  };
}

/** Returns a lookup for the edits that a finding would have with the wrappers inlined. They are suggestions: `--fix` applies none. */
function inlinedEditsIn(written: FileFacts, options: CheckOptions): ((rule: Rule, finding: Finding) => Attempt) | undefined {
  const real = options.context.project;
  const sources = real?.sources ?? options.sources;
  const inlined = sources && inlinedSourceTextOf(written, real?.code, sources);
  if (!inlined) return undefined;
  const project = real && withClusterSetting(real.supposing(new Map([[written.path, inlined.text]])), options.cluster);
  const context = { ...options.context, ...(project && { project }) };
  const file = (project?.sources ?? sources).of(written.path, inlined.text).facts();
  const check = checkerOf(file, { ...options, context, expandFor: undefined }, true);
  const findingsOf = onceFor((rule: Rule) => [...check(rule, context)]);
  return (rule, { range }) => {
    const place = inlined.placeOf(range);
    const found = place && findingAt(findingsOf(rule), place);
    if (!found) return [];
    const { fix, suggestions, whyNoEdit } = found;
    const fixes: readonly Suggestion[] = fix ? [{ title: fix.title, class: 'fix', edits: fix.edits }] : [];
    const built = [...fixes, ...(suggestions?.() ?? [])];
    const mapped = built.flatMap(inlined.mapBack);
    if (built.length > 0) return mapped.length > 0 ? mapped : inWrapper;
    // The wrapper is not the reason if the inlined code has no edit either.
    const reason = whyNoEdit?.() ?? (rule.whyNoEdit && noEdit(rule.whyNoEdit));
    return reason ? inlined.placeBack(reason) : [];
  };
}

/** Returns the unsilenced finding that overlaps `at`. If several do, picks the one whose start and end are closest to those of `at`. */
function findingAt(findings: readonly Finding[], at: Range): Finding | undefined {
  const distanceOf = ({ range }: Finding): number => Math.abs(range.start - at.start) + Math.abs(range.end - at.end);
  return findings.filter(({ range, silencedBy }) => !silencedBy && overlaps(range, at)).sort((a, b) => distanceOf(a) - distanceOf(b))[0];
}

/** Returns `range`, plus the definitions in this file of the wrappers and constants that were inlined there. */
const withInlinedOrigins = ({ substitutions }: InlinedFile, range: Range): readonly Range[] => [
  range,
  ...substitutions.flatMap(({ at, from }) => (overlaps(at, range) ? from : [])),
];

function isNearWrapper({ opaque, substitutions }: InlinedFile, finding: Finding): boolean {
  const near = [...opaque, ...substitutions.flatMap(({ at, from }) => [at, ...from])];
  return rangesInFileOf(finding).some((range) => near.some((each) => overlaps(each, range)));
}

/** Maps the findings of the expanded form to source ranges. Findings with the same range are sorted most severe first. */
function findingsMappedToSource(run: RuleRun): readonly Finding[] {
  const weightOf = ({ severity = run.rule.severity, strict }: Finding): number => (strict ? 0 : leastSevereFirst.indexOf(severity) + 1);
  const mapped = run.findingsIn(run.written).flatMap((finding) => mapFindingToSource(run, finding));
  // Only the first finding with a given `about` is reported, so restore source order after moving findings into their wrappers.
  if (run.rule.reportsAtOrigin && mapped.some(({ alsoAt }) => alsoAt)) mapped.sort((a, b) => a.range.start - b.range.start);
  const byPlace = groupBy(mapped, ({ range }) => `${range.start}-${range.end}`);
  return [...byPlace.values()].flatMap((same) => [...same].sort((a, b) => weightOf(b) - weightOf(a)));
}

/** Takes a finding's edits from a run on the unexpanded file, since edits work on source text. Suggestions are still built lazily. */
function withUnexpandedEdits({ rule, asWritten }: RuleRun, finding: Finding): Finding {
  if (finding.silencedBy) return finding;
  const places = [finding.range, finding.alsoAt ?? finding.range];
  const builder = once(() => unlessTooComplex(() => places.flatMap((at) => findingAt(asWritten(), at) ?? [])[0]) ?? finding);
  // A race may be marked in a wrapper's code, and without inlining at its write.
  const sameRace = () =>
    finding.defect === undefined ? undefined : asWritten().find(({ defect, silencedBy }) => defect === finding.defect && !silencedBy);
  const suggester = once(() => (builder() === finding && unlessTooComplex(sameRace)) || builder());
  const { fix: _, ...rest } = finding;
  const fix = rule.fixable && builder().fix;
  const why = (rule.fixable || rule.hasSuggestions) && { whyNoEdit: () => suggester().whyNoEdit?.() };
  return { ...rest, ...(fix && { fix }), suggestions: () => suggester().suggestions?.() ?? [], ...why };
}

/** Maps one finding back to the source. If a wrapper is wrong regardless of its caller, the findings at its calls are dropped. */
function mapFindingToSource(run: RuleRun, finding: Finding): readonly Finding[] {
  const { written, context } = run;
  const { range } = finding;
  const { expansions, substitutions, opaque } = run.operationsOf(written);
  // After expansion a wrapper has no callers left to supply its arguments. Keep a finding inside it only if a call site has one too.
  const calls = substitutions.filter(({ from }) => from.some((each) => contains(each, range)));
  if (calls.length > 0 && !calls.some(({ at }) => run.findingsIn(written).some((other) => overlaps(other.range, at)))) return [];
  const callsAt = (at: Range) => expansions.filter(({ call }) => overlaps(call.callee, at) || contains(call.range, at));
  const origin = run.rule.reportsAtOrigin && range.origin;
  const holdsOrigin = (wrapper: Wrapper) => origin && findModule(written, splitName(wrapper.name).module);
  const isReportedInside = (wrapper: Wrapper) =>
    context.rpcWrappers.includes(wrapper.name) || (!holdsOrigin(wrapper) && hasFindingInWrapper(run, wrapper));
  if (callsAt(range).some(({ path }) => path.some(isReportedInside))) return [];
  const path = origin ? [] : [...new Set(rangesInFileOf(finding).flatMap(callsAt))].flatMap((expansion) => wrapperChainOf(run, expansion));
  const atCall = withSourceRanges(finding, path, opaque);
  const alsoAt = origin ? atCall.range : (range.origin ?? range.usedAt);
  const cause = origin ? undefined : sharedCauseOf(finding, callsAt(range));
  return [withUnexpandedEdits(run, { ...(cause && { cause }), ...atCall, ...(origin && { range: origin }), ...(alsoAt && { alsoAt }) })];
}

/**
 * Returns a `cause` key that groups the findings at different calls of one wrapper. The key includes the related places, so races with
 * different second steps stay separate.
 */
function sharedCauseOf({ range, related = [], defect, about }: Finding, calls: readonly InlinedCall[]): string | undefined {
  const wrapper = calls.find(({ call }) => contains(call.range, range) && overlaps(call.callee, range))?.path.at(-1);
  if (!wrapper || defect || about) return undefined;
  return `${wrapper.name}/${wrapper.parameters.length} ${related.map((place) => `${place.path} ${place.range.start}`)}`;
}

const summaryOf = (code: Code, name: string, arity: number) => code.functionsNamed(name).find((fn) => fn.arity === arity);

const wrapperChainOf = ({ code, written }: RuleRun, { path, operation }: InlinedCall): readonly RelatedPlace[] =>
  path.flatMap(({ name, parameters: { length: arity } }, at) => {
    const called = (path[at + 1]?.name ?? operation).replace(/^(?:Kernel)?\./, '');
    const fn = summaryOf(code, name, arity);
    const message = `\`${splitName(name).name}/${arity}\` calls \`${called}\`.`;
    if (!fn) return [];
    const step = fn.steps.findIndex(({ calls }) => calls === operation);
    const range = step < 0 ? fn.places.name : placeOf({ function: fn, at: step }).range;
    return { message, range, ...(fn.path !== written.path && { path: fn.path }) };
  });

const containsFinding = ({ clauses }: FunctionDef, { range }: Finding): boolean =>
  clauses.some(({ clause }) => contains(clause.range, range));

/** Whether the rule has a finding in the wrapper itself, whoever calls it. */
function hasFindingInWrapper({ written, code, findingsIn }: RuleRun, wrapper: Wrapper): boolean {
  const helper = wrapperDefinitionOf(wrapper, written, code);
  return helper !== undefined && findingsIn(helper.home).some((each) => !each.silencedBy && containsFinding(helper.def, each));
}

function silenceIfCallersAreSafe(run: RuleRun, finding: Finding): Finding {
  // A finding with `about` is reported at only one of its locations, so its absence in the callers proves nothing.
  if (finding.silencedBy || finding.about !== undefined) return finding;
  const def = functionsIn(run.written).find((each) => containsFinding(each, finding));
  const call = def && safeCallSiteOf(run, run.written, def);
  const message = 'Each caller of this function avoids the problem, as this one does.';
  return call ? { ...finding, silencedBy: { ...call, message } } : finding;
}

/**
 * Returns the first call site of `def`, if `def` only forwards its arguments and all its callers are safe. A caller is safe if it has no
 * finding, or passes this same test, up to `hops` levels.
 */
function safeCallSiteOf(run: RuleRun, home: FileFacts, def: FunctionDef, hops = 2): Place | undefined {
  const { written, code, operationsOf, findingsIn } = run;
  const fn = onlyForwards(wrapperOf(def, home)) ? summaryOf(code, fullNameOf(def), def.arity) : undefined;
  const calls = fn ? callersOfFunction(code, fn).map(placeOf) : [];
  const isCleared = ({ path, range: callee }: Place): boolean => {
    const file = path === written.path ? written : code.factsAt(path);
    const expansion = file && operationsOf(file).expansions.find(({ call }) => call.callee.start === callee.start);
    const caller = file && expansion && functionClauseOf(file, expansion.call);
    if (!file || !caller) return false;
    const reported = findingsIn(file).flatMap(({ range, silencedBy }) => (silencedBy ? [] : withInlinedOrigins(operationsOf(file), range)));
    if (!reported.some((range) => contains(caller.clause.range, range))) return true;
    return hops > 0 && safeCallSiteOf(run, file, caller.def, hops - 1) !== undefined;
  };
  return calls.length <= maxCallers && calls.every(isCleared) ? calls[0] : undefined;
}

const rangesInFileOf = ({ range, related = [] }: Finding): readonly Range[] => [
  range,
  ...related.flatMap((place) => (place.path ? [] : place.range)),
];

/**
 * Reduces a finding's ranges to plain offsets, and adds `path` to its related places. Drops a fix or suggestion if its edits, or the
 * finding itself, touch an `opaque` (inlined) range.
 */
function withSourceRanges(finding: Finding, path: readonly RelatedPlace[], opaque: readonly Range[]): Finding {
  const { related = [], fix, suggestions, silencedBy, ...rest } = finding;
  const offsets = <Placed extends { readonly range: Range }>({ range: { start, end }, ...all }: Placed) => ({
    ...all,
    range: { start, end },
  });
  const fits = (edits: readonly SuggestedEdit[]): boolean =>
    [finding, ...edits.filter((edit) => !edit.path)].every(({ range }) =>
      opaque.every(({ start, end }) => range.end < start || end < range.start),
    );
  return {
    ...offsets(rest),
    related: [...related.map(offsets), ...path],
    ...(silencedBy && { silencedBy: offsets(silencedBy) }),
    ...(fix && fits(fix.edits) && { fix: { ...fix, edits: fix.edits.map(offsets) } }),
    ...(suggestions &&
      (fits([]) ? { suggestions: () => suggestions().filter(({ edits }) => fits(edits)) } : { whyNoEdit: () => inWrapper })),
  };
}
