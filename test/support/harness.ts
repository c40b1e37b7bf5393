/** The generic checks that every rule and its examples must pass, so that a rule's author writes no test code. */

import { emptySources, type Sources } from '../../core/analysis/sources/project-sources';
import type { Extract } from '../../core/elixir/extract';
import type { FileFacts } from '../../core/elixir/facts';
import { orderedConflicts } from '../../core/lint/conflicts';
import { hasTabStop } from '../../core/lint/edits/markers';
import { type LintFinding, type LintResult, lint, lintManifest, lintProject } from '../../core/lint/linter';
import type { Example, Page, RuleTestCase } from '../../core/lint/pages/page';
import { applicableRulesIn, createManifestPrefilter, createPrefilter, type Prefilter } from '../../core/lint/prefilter';
import type { Rule, Suggestion } from '../../core/lint/rule';
import { buildProject } from '../../core/project/build';
import { isManifest, isProjectFile, manifestFacts } from '../../core/project/manifests';
import type { ProjectFacts } from '../../core/project/project';
import type { Label } from '../../core/text/labels';
import { applyEdits, contains, editsConflict, lineAt, lineStarts, positionAt, type Range, type TextEdit } from '../../core/text/positions';
import { marksIn, onFirstLine, withoutCarets } from './carets';
import { defectsOfRemarks, defectsOfSentence } from './case-remarks';
import { cloningRecorder } from './derived-data';
import { isElixir, nameOf } from './rule-cases';
import { outcomeOfFix, outcomeOfSuggestion, refusalText, resultsOfSuggestions, suggestionContextOf } from './suggestions';

/** VS Code's code action menu truncates longer titles. */
const maxTitleLength = 60;

/**
 * Recomputes an example's `good` and `suggested` texts from the rule's current edits. Only the parts that the example already has are
 * returned.
 */
export function editsOf(rule: Rule, example: RuleTestCase, rules: readonly Rule[], extract: Extract): Pick<Example, 'good' | 'suggested'> {
  if (example.bad === undefined) return {};
  const bad = withoutCarets(example.bad);
  const { own } = linter(example, ruleSetOf(rule.last ? rules : [rule]), rule, extract)(bad);
  const [first] = own;
  if (!first) return {};
  const edits = own.flatMap(({ fix }) => fix?.edits ?? []);
  const results = resultsOfSuggestions(first, example, bad).map(({ files }) => withoutNewFiles(example, files));
  return {
    ...(example.good !== undefined && own.every(({ fix }) => fix) && !hasOverlap(edits) && { good: applyEdits(bad, edits) }),
    ...(example.suggested && { suggested: results }),
  };
}

/** A page leaves out a file that the edit creates, which may be long. */
const withoutNewFiles = ({ file, path, project = {} }: RuleTestCase, files: Readonly<Record<string, string>>) =>
  Object.fromEntries(Object.entries(files).filter(([name]) => !file.includes('docs/rules/') || name === path || name in project));

const hasOverlap = (edits: readonly TextEdit[]): boolean =>
  edits.some((edit, i) => edits.slice(i + 1).some((other) => editsConflict(edit, other)));

/**
 * Returns one message for each defect of the rule, its page or its cases. `rules` is the full rule set: a fix must not introduce a finding
 * of any of them. `texts` selects the checks of the cases as written, of a sample of their half-typed variants, or of both in full.
 */
export function defectsOf(
  rule: Rule,
  page: Page,
  cases: readonly RuleTestCase[],
  rules: readonly Rule[],
  extract: Extract,
  texts: 'written' | 'half-typed' | 'all' = 'all',
): readonly string[] {
  const ofWritten = [defectsOfShape, defectsWhereReported, defectsWhereSilent, defectsOfFixes, defectsOfSuggestions, defectsOfConflicts];
  const checks = { written: ofWritten, 'half-typed': [defectsOfPrefixes], all: [...ofWritten, defectsOfPrefixes] }[texts];
  const stride = texts === 'all' ? 1 : 4;
  const all = ruleSetOf([...rules.filter((other) => other.id !== rule.id), rule]);
  // A `last` rule reports on the results of the other rules, so they must run too.
  const alone = rule.last ? all : ruleSetOf([rule]);
  const typed = new Map<string, Set<string>>();
  const showsSuggestion = ({ suggested }: RuleTestCase): boolean => Boolean(suggested?.length);
  return [
    ...defectsOfMetadata(rule, page, cases),
    ...((rule.hasSuggestions ?? false) === cases.some(showsSuggestion)
      ? []
      : ['`hasSuggestions` and an example with “Suggested” go together.']),
    ...cases.flatMap((example) => {
      const lintOnce = linter(example, alone, rule, extract);
      const place = JSON.stringify([example.path, example.project]);
      if (!typed.has(place)) typed.set(place, new Set());
      const subject: ExampleUnderTest = {
        rule,
        example,
        isElixir: isElixir(example),
        isCandidate: (text) => alone[isElixir(example) ? 'prefilter' : 'manifestPrefilter'](text).length > 0,
        lint: memoizeLint(lintOnce),
        lintOnce,
        stride,
        typed: typed.get(place) as Set<string>,
        lintWithAll: memoizeLint(linter(example, all, rule, extract)),
        lintAmong: (others) => linter({ ...example, project: { ...example.project, ...others } }, all, rule, extract),
      };
      const defects = new Set(checks.flatMap((check) => [...check(subject)]));
      return [...defects].map((defect) => `${nameOf(example)}: ${defect}`);
    }),
  ];
}

interface ExampleUnderTest {
  readonly rule: Rule;
  readonly example: RuleTestCase;
  /** False if the example is a manifest, such as a Dockerfile. */
  readonly isElixir: boolean;
  /** Whether the text passes the prefilter, so that a real run would parse it. */
  isCandidate(text: string): boolean;
  /** Lints a text with the example's path and project. Results are memoized. */
  readonly lint: Lint;
  /** Like `lint`, but not memoized, for texts that only one check uses. */
  readonly lintOnce: Lint;
  /** A truncated text is linted only if its length is a multiple of this. */
  readonly stride: number;
  /** Truncated texts that already passed with this path and project. They are skipped, since a rule's cases often share a prefix. */
  readonly typed: Set<string>;
  readonly lintWithAll: Lint;
  /** Like `lintWithAll`, but with `others` replacing files of the project. */
  lintAmong(others: Readonly<Record<string, string>>): Lint;
}

interface ExampleLintResult extends LintResult {
  readonly file: FileFacts;
  /** The findings of the rule under test. */
  readonly own: readonly LintFinding[];
}

type Lint = (text: string, candidates?: readonly Rule[]) => ExampleLintResult;

interface RuleSet {
  readonly rules: readonly Rule[];
  readonly prefilter: Prefilter;
  readonly manifestPrefilter: Prefilter;
}

function ruleSetOf(rules: readonly Rule[]): RuleSet {
  return { rules, prefilter: createPrefilter(rules), manifestPrefilter: createManifestPrefilter(rules) };
}

/** Memoizes `lint` by text, since several checks lint the same one. */
function memoizeLint(lint: Lint): Lint {
  const results = new Map<string, ExampleLintResult>();
  return (text, candidates) => {
    if (candidates) return lint(text, candidates);
    const result = results.get(text) ?? lint(text);
    results.set(text, result);
    return result;
  };
}

/** Returns a function that lints a text with the example's path and project. */
function linter(example: Example, { rules, prefilter, manifestPrefilter }: RuleSet, subject: Rule, extract: Extract): Lint {
  const { path } = example;
  const levelOf = (rule: Rule) => (rule.strict && rule !== subject ? 'off' : rule.severity);
  const texts = new Map(Object.entries(example.project ?? {}));
  const others = emptySources(extract, cloningRecorder).with(new Map([...texts].filter(([name]) => /\.exs?$/.test(name))));
  const ownOf = (result: LintResult) => result.findings.filter((finding) => finding.rule === subject);
  if (!isElixir(example)) {
    return (text) => {
      const project = projectOf(new Map(texts).set(path, text), others);
      const said = lintProject(project, manifestPrefilter(text));
      const result = lintManifest({ path, text }, said, { rules, context: { rpcWrappers: [], project }, levelOf, strict: true });
      return { ...result, failures: [...result.failures, ...said.failures], file: manifestFacts(path, text), own: ownOf(result) };
    };
  }
  return (text, candidates) => {
    const sources = others.with(new Map([[path, text]]));
    const source = sources.of(path, text);
    const file = source.facts();
    const project = example.project && projectOf(new Map(texts).set(path, text), sources);
    const result = lint(file, {
      rules,
      sources,
      candidates: candidates ?? applicableRulesIn(project, source, prefilter(text)),
      context: { rpcWrappers: [], ...(project && { project }) },
      levelOf,
      strict: true,
    });
    return { ...result, file, own: ownOf(result) };
  };
}

function projectOf(texts: ReadonlyMap<string, string>, sources: Sources): ProjectFacts {
  return buildProject({ root: '', texts: new Map([...texts].filter(([path]) => isProjectFile(path))), sources });
}

function* defectsOfMetadata(rule: Rule, page: Page, cases: readonly RuleTestCase[]): Iterable<string> {
  if (!/^[a-z][a-z0-9]*(-[a-z0-9]+)+$/.test(rule.id)) yield `The id \`${rule.id}\` is not words in lower case with dashes between.`;
  if (`Fix all ${rule.id} findings`.length > maxTitleLength) yield 'The id is too long for the menu of code actions.';
  if (!/^[A-Z`:].*\.$/.test(rule.summary)) yield 'The summary is not a sentence with a full stop.';
  if (rule.whyNoEdit === undefined) yield 'It has no `whyNoEdit`, so a finding without an edit would not say why.';
  else yield* defectsOfSentence(rule.whyNoEdit);
  if (page.rationale === '') yield 'There is no rationale.';
  for (const url of page.references) if (!/^https:\/\/\S+$/.test(url)) yield `The reference \`${url}\` is not an https address.`;
  if (!page.examples.some((example) => example.bad !== undefined)) yield 'No example on the page is reported.';
  if (!page.examples.some((example) => example.good !== undefined)) yield 'No example on the page is “Not reported” or “Fixed”.';
  if (page.examples.length > 3) yield `A page has at most three examples. Move the others to test/rules/${rule.id}.md.`;
  if (new Set(cases.map((example) => example.title)).size < cases.length) yield 'Two examples have the same title.';
  if (rule.fixable && !cases.some(({ bad, good }) => bad !== undefined && good !== undefined)) yield 'No example shows the fix.';
  if (page.sections.some(({ title }) => title === 'Why there is no quick fix') && (rule.fixable || rule.hasSuggestions))
    yield 'It has edits, but says why it has none.';

  const { calls = [], words = [], parts = [], manifestWords = [], everyFileIf } = rule.triggers;
  if ((rule.checkProject !== undefined) !== manifestWords.length > 0) yield '`checkProject` and `manifestWords` go together.';
  if (calls.length + words.length + parts.length + manifestWords.length === 0 && !everyFileIf) yield 'Without triggers it never runs.';
  const call = /^(?::[a-z]\w*|[A-Z]\w*(?:\.[A-Z]\w*)*)\.(?:\*|[a-z_]\w*[?!]?)(?:\/\d+)?$/;
  for (const mfa of calls) if (!call.test(mfa)) yield `The trigger \`${mfa}\` is not a function: \`Module.function/arity\`.`;
  for (const word of [...words, ...manifestWords]) if (!/^\w+[?!]?$/.test(word)) yield `The trigger \`${word}\` is not one word.`;
  for (const part of parts) if (!/^[a-z0-9_]+$/.test(part)) yield `The trigger \`${part}\` is not a part of a word in lower case.`;
}

function* defectsOfShape({ example, isElixir, lint }: ExampleUnderTest): Iterable<string> {
  const { title, bad, good, path } = example;
  if (!isElixir && !isManifest(path)) yield `a project is not read from a file \`${path}\`.`;
  if (title.trim() === '') yield 'it has no title.';
  if (bad === undefined && good === undefined) yield 'it has neither “Reported” nor “Not reported”.';
  if (good !== undefined && withoutCarets(good) !== good) yield 'the right code has carets, though it is not to be reported.';
  for (const [name, text] of Object.entries({ wrong: bad, right: good })) {
    if (text !== undefined && lint(text).file.broken) yield `the ${name} code is not Elixir that can be parsed in full.`;
  }
}

const crlf = (text: string) => text.replaceAll('\n', '\r\n');

/** Checks that findings match the carets exactly, also with CRLF and after a line of emoji. Also checks their severity and wording. */
function* defectsWhereReported({ rule, example, lint }: ExampleUnderTest): Iterable<string> {
  if (example.bad === undefined) return;
  const { bad } = example;
  if (marksIn(bad).length === 0) yield 'the wrong code has no carets under what is reported.';
  const variants = { '': bad, ' with CRLF': crlf(bad), ' after a line of emoji': `# 🦄 👩‍👩‍👧‍👦 é\n${bad}` };
  for (const [variant, text] of Object.entries(variants)) {
    const { own } = lint(text);
    const expected = marksIn(text).map((mark) => formatRange(text, mark.range));
    const actual = own.map((finding) => formatRange(text, onFirstLine(text, finding.range)));
    if (expected.join('\n') !== actual.join('\n')) {
      yield `the wrong code${variant} is not reported exactly at the carets.${formatList('Carets', expected)}${formatList('Reported', actual)}`;
      break;
    }
  }
  const { own } = lint(bad);
  const gravest = ['error', 'warning', 'info', 'hint'].find((severity) => own.some((finding) => finding.severity === severity));
  const stated = example.severity ?? rule.severity;
  if (gravest && gravest !== stated) yield `its gravest finding is of severity ${gravest}, not ${stated}.`;
  for (const { message, strict = false, related = [], fix, suggestions } of own) {
    if (strict !== (example.strict ?? false)) yield `the finding “${message}” is ${strict ? '' : 'not '}for the strict profile only.`;
    for (const sentence of [message, ...related.map((one) => one.message)]) {
      if (!/[.?]$/.test(sentence)) yield `the message “${sentence}” does not end with a full stop.`;
      if (sentence.length > 160) yield `the message “${sentence}” has ${sentence.length} characters: say it in 160.`;
      if (/you should/i.test(sentence)) yield `the message “${sentence}” lectures: say what happens, then what to do.`;
    }
    const edits: readonly Suggestion[] = [...(fix ? [{ ...fix, class: 'fix' as const }] : []), ...(suggestions?.() ?? [])];
    yield* defectsOfLabels(edits);
    for (const edit of edits)
      if (edit.class === 'fix' && hasTabStop(edit.edits)) yield `the fix “${edit.title}” has a tab stop: make it a template.`;
  }
}

/** Checks the titles and caveats of one finding's edits, which appear in the code action menu. */
function* defectsOfLabels(labels: readonly Label[]): Iterable<string> {
  for (const [index, { title, caveat }] of labels.entries()) {
    if (!/^[A-Z].*[^.]$/.test(title)) yield `the title “${title}” is not a menu entry: a capital, no full stop.`;
    if (title.includes('`')) yield `the title “${title}” has backticks, which a menu shows as they are.`;
    if (title.length > maxTitleLength)
      yield `the title “${title}” has ${title.length} characters: say it in ${maxTitleLength}, and the rest in a \`caveat\`.`;
    if (labels.findIndex((other) => other.title === title) < index) yield `two edits of one finding have the title “${title}”.`;
    if (caveat && !/^[A-Z`].*\.$/.test(caveat)) yield `the caveat “${caveat}” is not a sentence with a full stop.`;
  }
}

/** Checks that the rule reports nothing in the good example, in heredocs and comments, or under a `netsplit:disable` directive. */
function* defectsWhereSilent({ rule, example, isElixir, lint }: ExampleUnderTest): Iterable<string> {
  if (example.good !== undefined) {
    for (const text of [example.good, crlf(example.good)]) {
      // Bypass the prefilter, which would skip many good examples before the rule runs.
      const { own, failures } = lint(text, rule.last ? undefined : [rule]);
      // A rule that throws also reports nothing, which must not count as a pass.
      for (const { rule: broken, error } of failures) yield `\`${broken.id}\` throws ${error} on the right code.`;
      const reported = own.map((finding) => formatRange(text, finding.range));
      if (reported.length > 0) yield `the right code is reported.${formatList('Reported', reported)}`;
    }
  }
  if (example.bad === undefined) return;
  const { bad } = example;
  const quotes = bad.includes('"""') ? "'''" : '"""';
  const silent = {
    ...(isElixir && { 'inside a heredoc': `_ = ~S${quotes}\n${bad}\n${quotes}\n` }),
    'inside comments': bad.replace(/^/gm, '# '),
  };
  for (const [where, text] of Object.entries(silent)) {
    const reported = lint(text, [rule]).own.map((finding) => formatRange(text, finding.range));
    if (reported.length > 0) yield `the wrong code ${where} is reported.${formatList('Reported', reported)}`;
  }

  const before = lint(bad).own;
  const disabled = {
    'disable-for-this-file': `# netsplit:disable-for-this-file ${rule.id} -- a test\n${bad}`,
    ...(!rule.last && { 'disable-for-next-line': disabledLineByLine(bad, before, rule) }),
  };
  for (const [directive, text] of Object.entries(disabled)) {
    const { own, suppressed } = lint(text);
    const turnedOff = suppressed.filter((finding) => finding.rule === rule).length;
    if (own.length > 0 || turnedOff !== before.length) {
      yield `the wrong code is reported in spite of \`${directive}\`, or differently with it: ${own.length} reported, ${turnedOff} of ${before.length} turned off.`;
    }
  }
}

function disabledLineByLine(text: string, findings: readonly LintFinding[], rule: Rule): string {
  const starts = lineStarts(text);
  const lines = new Set(findings.map((finding) => starts[lineAt(starts, finding.range.start)] ?? 0));
  const edits = [...lines].map((start): TextEdit => {
    const indentation = /^[ \t]*/.exec(text.slice(start))?.[0] ?? '';
    return { range: { start, end: start }, newText: `${indentation}# netsplit:disable-for-next-line ${rule.id} -- a test\n` };
  });
  return applyEdits(text, edits);
}

/** Checks that the fixes turn `bad` into `good`, and that each one yields code that parses, clears its finding and introduces no other. */
function* defectsOfFixes({ rule, example, lint, lintWithAll }: ExampleUnderTest): Iterable<string> {
  if (example.bad === undefined) return;
  for (const lineBreaks of [(text: string) => text, crlf]) {
    const bad = lineBreaks(withoutCarets(example.bad));
    const before = lint(bad).own;
    const fixes = before.flatMap((finding) => finding.fix ?? []);
    if (fixes.length > 0 && !rule.fixable) yield 'there is a fix, but the rule does not say `fixable`.';

    for (const fix of fixes) {
      const outcome = outcomeOfFix(fix, suggestionContextOf(example, bad));
      if ('reason' in outcome) yield refusalText(outcome);
      const fixed = applyEdits(bad, fix.edits);
      const after = lintWithAll(fixed);
      if (after.file.broken) yield `after “${fix.title}” the text cannot be parsed:\n${fixed}`;
      if (after.own.length >= before.length) yield `“${fix.title}” does not clear its finding:\n${fixed}`;
      const brought = idsWithMoreFindings(countsOf(after.findings), countsOf(lintWithAll(bad).findings));
      if (brought.length > 0) yield `“${fix.title}” brings findings of ${brought.join(', ')}:\n${fixed}`;
    }

    if (example.good === undefined || !rule.fixable) continue;
    if (fixes.length < before.length) yield 'a finding has no fix: give the wrong and the right code a heading each.';
    const edits = fixes.flatMap((fix) => fix.edits);
    if (hasOverlap(edits)) {
      yield 'the fixes overlap: give each an example.';
      continue;
    }
    const fixed = applyEdits(bad, edits);
    const good = lineBreaks(example.good);
    if (fixed !== good) {
      yield `the fix does not give “Fixed”. If it is right: npm run cases -- ${rule.id} --update\nGot:\n${fixed}\nExpected:\n${good}`;
      return;
    }
  }
}

/**
 * Checks that each suggestion passes the gate, clears its finding and introduces no unexpected one. The results for the first finding must
 * equal `suggested`.
 */
function* defectsOfSuggestions({ rule, example, lint, lintWithAll, lintAmong }: ExampleUnderTest): Iterable<string> {
  if (example.bad === undefined) return;
  const { path } = example;
  for (const lineBreaks of [(text: string) => text, crlf]) {
    const bad = lineBreaks(withoutCarets(example.bad));
    const before = lint(bad).own;
    for (const [index, finding] of before.entries()) {
      const suggestions = finding.suggestions?.() ?? [];
      const outcomes = suggestions.map((one) => outcomeOfSuggestion(one, { ...suggestionContextOf(example, bad), targetRules: [rule] }));
      const results = outcomes.filter((outcome) => 'files' in outcome);
      yield* outcomes.filter((outcome) => 'reason' in outcome).map(refusalText);
      if (results.length < outcomes.length) continue;
      if (suggestions.length > 0 && !rule.hasSuggestions && !rule.fixable)
        yield 'there is a suggestion, but the rule does not say `hasSuggestions`.';
      for (const [at, { title, files }] of results.entries()) {
        const outlasting = suggestions[at]?.conflicts?.flatMap(({ remainsAs }) => remainsAs ?? []) ?? [];
        const { [path]: text = bad, ...others } = files;
        const after = (Object.keys(others).length > 0 ? lintAmong(others) : lintWithAll)(text);
        if (after.own.length >= before.length + outlasting.filter((id) => id === rule.id).length)
          yield `“${title}” does not clear its finding:\n${text}`;
        const brought = idsWithMoreFindings(countsOf(after.findings), countsOf(lintWithAll(bad).findings));
        const unexpected = brought.filter((id) => id !== example.remaining && !outlasting.includes(id));
        if (unexpected.length > 0) yield `“${title}” brings findings of ${unexpected.join(', ')}:\n${text}`;
        // The last suggestion is the least complete, so it must leave the `remaining` finding.
        if (example.remaining && title === results.at(-1)?.title && !brought.includes(example.remaining))
          yield `“${title}” leaves no finding of ${example.remaining}:\n${text}`;
      }
      if (index > 0 || example.suggested === undefined) continue;
      const shown = (all: readonly Readonly<Record<string, string>>[]) =>
        all
          .map((files) =>
            Object.entries(files)
              .sort()
              .map(([name, text]) => `# ${name}\n${text}`)
              .join('\n'),
          )
          .join('\n\n');
      const expected = example.suggested.map((files) =>
        Object.fromEntries(Object.entries(files).map(([name, text]) => [name, name === path ? lineBreaks(text) : text])),
      );
      const [got, wanted] = [shown(results.map(({ files }) => withoutNewFiles(example, files))), shown(expected)];
      if (got !== wanted) {
        yield `the suggestions do not give “Suggested”. If they are right: npm run cases -- ${rule.id} --update\nGot:\n${got}\nExpected:\n${wanted}`;
        return;
      }
    }
  }
}

/** Checks the wording of all conflicts, and that the case states those of its first edit, or its reason for having no edit. */
function* defectsOfConflicts({ rule, example, lint }: ExampleUnderTest): Iterable<string> {
  if (example.bad === undefined) return;
  const bad = withoutCarets(example.bad);
  const textOf = (path = example.path) => (path === example.path ? bad : example.project?.[path]);
  for (const [index, finding] of lint(bad).own.entries()) {
    const suggestions = finding.suggestions?.() ?? [];
    for (const { message } of suggestions.flatMap(({ conflicts = [] }) => conflicts)) yield* defectsOfSentence(message);
    const hasEdit = finding.fix !== undefined || suggestions.length > 0;
    const reason = hasEdit
      ? undefined
      : (finding.whyNoEdit?.() ?? (rule.whyNoEdit === undefined ? undefined : { message: rule.whyNoEdit }));
    if (reason) yield* defectsOfSentence(reason.message);
    if (index > 0) continue;
    const conflicts = orderedConflicts(suggestions[0]?.conflicts ?? [], example.path);
    if (example.conflicts || example.suggested) yield* defectsOfRemarks('conflicts', conflicts, example.conflicts ?? [], textOf);
    const { path, ...placed } = reason ?? { message: '' };
    const reasons = reason ? [path === undefined || path === example.path ? placed : reason] : [];
    if (example.whyNoEdit) yield* defectsOfRemarks('reason for having no edit', reasons, [example.whyNoEdit], textOf);
  }
}

function countsOf(findings: readonly LintFinding[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { rule } of findings) counts.set(rule.id, (counts.get(rule.id) ?? 0) + 1);
  return counts;
}

function idsWithMoreFindings(after: ReadonlyMap<string, number>, before: ReadonlyMap<string, number>): readonly string[] {
  return [...after].flatMap(([id, count]) => (count > (before.get(id) ?? 0) ? [id] : []));
}

/** Lints prefixes of the example, as if half-typed. No rule may throw, and every range must lie within the text. */
function* defectsOfPrefixes({ example, isCandidate, lintOnce, stride, typed }: ExampleUnderTest): Iterable<string> {
  const { bad = '' } = example;
  for (let length = 0; length < bad.length; length += length < 400 ? 1 : 7) {
    // Cut an identifier only after its first or last letter: any cut in between just gives another identifier.
    if (length % stride !== 0 || /\w\w\w/.test(bad.slice(length - 2, length + 1))) continue;
    const prefix = bad.slice(0, length);
    if (typed.has(prefix) || !isCandidate(prefix)) continue;
    const { failures, findings } = lintOnce(prefix);
    const [failure] = failures;
    if (failure) {
      yield `\`${failure.rule.id}\` throws ${failure.error} on:\n${prefix}`;
      return;
    }
    const everything = { start: 0, end: length };
    const editsOf = ({ fix, suggestions }: LintFinding): readonly TextEdit[] => [
      ...(fix?.edits ?? []),
      ...(suggestions?.() ?? []).flatMap(({ edits }) => edits.filter(({ path }) => path === undefined)),
    ];
    const ranges = findings.flatMap((finding) => [finding.range, ...editsOf(finding).map((edit) => edit.range)]);
    if (!ranges.every((range) => range.start <= range.end && contains(everything, range))) {
      yield `a range points out of the text:\n${prefix}`;
      return;
    }
    typed.add(prefix);
  }
}

/** Formats a range and its text, such as `3:5-3:14 :rpc.call`. */
function formatRange(text: string, range: Range): string {
  const starts = lineStarts(text);
  const [start, end] = [positionAt(starts, range.start), positionAt(starts, range.end)];
  return `${start.line}:${start.column}-${end.line}:${end.column} ${text.slice(range.start, range.end)}`;
}

function formatList(title: string, lines: readonly string[]): string {
  return `\n  ${title}: ${lines.length === 0 ? 'nothing' : lines.join('\n    ')}`;
}
