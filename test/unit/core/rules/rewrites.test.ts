/**
 * Refactors the cases of all rules, and checks that findings and their edits survive and that correct code stays unreported. Each case gets
 * one variant of each refactoring, in rotation. `REWRITES=all` tries all variants; `--verbose` prints the cases that changed.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { emptySources } from '../../../../core/analysis/sources/project-sources';
import { createExtractor } from '../../../../core/elixir/extract';
import { groupBy } from '../../../../core/elixir/facts';
import { tabStopEnd, tabStopStart, withBlankMarkers } from '../../../../core/lint/edits/markers';
import { lint } from '../../../../core/lint/linter';
import { applicableRulesIn, createPrefilter } from '../../../../core/lint/prefilter';
import type { Finding, Rule, Suggestion } from '../../../../core/lint/rule';
import { buildProject } from '../../../../core/project/build';
import { isProjectFile } from '../../../../core/project/manifests';
import { rules } from '../../../../core/rules';
import { applyEdits } from '../../../../core/text/positions';
import { withoutCarets } from '../../../support/carets';
import { respellings, structureOf } from '../../../support/respellings';
import { type Rewrite, rewrites, targetsOf } from '../../../support/rewrites';
import { casesOf, isElixir, nameOf } from '../../../support/rule-cases';
import { outcomeOfSuggestion, suggestionContextOf } from '../../../support/suggestions';

const extract = await createExtractor();
const isThorough = process.env.REWRITES === 'all';

/** The minimum fraction of findings that must survive each refactoring. */
const minFindingShare: Record<keyof typeof rewrites, number> = {
  'the call in a private function': 0.95,
  'the call in a function of another module': 0.93,
  'the value in a module attribute': 0.97,
  'the value as a default argument': 0.95,
  'the value in a field of the state': 0.85,
  'an unrelated query, log line or variable': 0.99,
};

/** The minimum fraction of cases that must keep their fix, and likewise their template. */
const minEditShare: Partial<Record<string, number>> = {
  'the call in a private function': 0.85,
  'the call in a function of another module': 0.55,
};

const editsOf = (findings: readonly Finding[]): readonly Suggestion[] =>
  findings.flatMap(({ fix, suggestions }) => [...(fix ? [{ ...fix, class: 'fix' as const }] : []), ...(suggestions?.() ?? [])]);

/** Returns a function that runs the rule as `netsplit check --strict` does: in a project, after the prefilter. */
function checkerOf(rule: Rule) {
  const prefilter = createPrefilter([rule]);
  return (project: Record<string, string> | undefined, checked: Record<string, string>) => {
    const texts = Object.entries({ ...project, ...checked });
    const sources = emptySources(extract).with(new Map(texts.filter(([path]) => isElixir({ path }))));
    const facts = buildProject({ root: '', texts: new Map(texts.filter(([path]) => isProjectFile(path))), sources });
    const results = Object.entries(checked).map(([path, text]) => {
      const source = sources.of(path, text);
      const [file, candidates] = [source.facts(), applicableRulesIn(facts, source, prefilter(text))];
      const context = { rpcWrappers: [], project: facts };
      const { findings, failures } = lint(file, { rules: [rule], candidates, context, levelOf: ({ severity }) => severity, strict: true });
      assert.deepEqual([file.broken, failures], [false, []], text);
      return { path, file, findings };
    });
    return { results, file: results[0]?.file, findings: results.flatMap(({ findings }) => findings) };
  };
}

const checkedCases = rules.flatMap((rule) => {
  const check = checkerOf(rule);
  return (rule.last ? [] : casesOf(rule).filter(isElixir)).flatMap((example) =>
    [example.bad, example.good].flatMap((text, side) => {
      const { file, findings = [] } = text === undefined ? {} : check(example.project, { [example.path]: withoutCarets(text) });
      return file ? { rule, example, check, file, findings, isWrong: side === 0, edits: editsOf(findings) } : [];
    }),
  );
});

const cases = checkedCases.flatMap(({ rule, example, check, file, findings, isWrong, edits }) => {
  const targets = findings.length > 0 === isWrong ? targetsOf(rule, file, findings) : [];
  return targets.length > 0 ? { rule, example, check, targets, count: findings.length, edits } : [];
});

/** Describes findings and the results of their edits, without positions, spaces and comments. */
function meaningOf(findings: readonly Finding[], edits: readonly Suggestion[], own: string, texts: Record<string, string>) {
  const results = edits.flatMap((suggestion) =>
    [...groupBy(suggestion.edits, ({ path = own }) => path)].map(([path, some]) => {
      const text = applyEdits(texts[path] ?? '', some)
        .replaceAll(tabStopStart, '')
        .replaceAll(tabStopEnd, '');
      return isElixir({ path }) ? structureOf(extract(path, withBlankMarkers(text))) : text;
    }),
  );
  const said = findings.map(({ severity, message }) => `${severity}: ${message.replace(/lines? \d+| /g, '')}`);
  return { findings: said, 'offered edits': edits.map((edit) => edit.class), 'edited code': results };
}

for (const [kind, respell] of Object.entries(respellings)) {
  test(`every case keeps its findings and the meaning of its edits with ${kind}`, (t) => {
    const results = checkedCases.flatMap(({ rule, example, check, file, findings, isWrong, edits }) => {
      const before = { ...example.project, [file.path]: file.text };
      const corrected = isWrong ? [example.good ?? '', ...Object.values(example.suggested?.[0] ?? {})].join('\n').trim() : '';
      const after = { ...before };
      for (const [path, text] of Object.entries(before).filter(([path]) => isElixir({ path }))) {
        const original = path === file.path ? file : extract(path, text);
        if (!original.broken) after[path] = applyEdits(text, respell(original, corrected));
      }
      if (isDeepStrictEqual(before, after)) return [];
      const result = check(after, { [file.path]: after[file.path] ?? '' });
      assert.equal(result.file && structureOf(result.file), structureOf(file), `The rewrite changes the code:\n${after[file.path]}`);
      // This rule reads comments on purpose: if the supervisor is commented out, the finding stays, as information without an edit.
      if (rule.id === 'libcluster-supervisor-wiring' && result.file?.comments.some(({ text }) => text.includes('Cluster.Supervisor')))
        return { name: nameOf(example), changed: result.findings.length === findings.length ? undefined : 'findings' };
      const expected = Object.values(meaningOf(findings, edits, file.path, before));
      const actual = Object.entries(meaningOf(result.findings, editsOf(result.findings), file.path, after));
      return { name: nameOf(example), changed: actual.find(([, value], at) => !isDeepStrictEqual(value, expected[at]))?.[0] };
    });
    t.diagnostic(`${results.length} cases are rewritten`);
    assert.ok(results.length >= 100, 'The rewrite applies.');
    const failures = results.flatMap(({ name, changed }) => (changed ? `${name}: other ${changed}` : []));
    assert.ok(failures.length === 0, `\n${failures.join('\n')}`);
  });
}

for (const [kind, spellings] of Object.entries<readonly Rewrite[]>(rewrites)) {
  test(`findings survive a refactoring with ${kind}`, (t) => {
    const isRare = cases.filter(({ targets }) => targets.some((target) => spellings[0]?.(target))).length < 100;
    const floor = minEditShare[kind];
    const classes = floor === undefined ? [] : ['fix', 'template'];
    const results = cases.flatMap(({ rule, example, check, targets, count, edits }, at) =>
      spellings.flatMap((rewrite, spelling) => {
        // The limit on false alarms is too tight for a sample of half, which shifts with every new case.
        const triesBoth = count === 0 && spellings.length === 2;
        const target = isThorough || isRare || triesBoth || spelling === at % spellings.length ? targets.find(rewrite) : undefined;
        const made = target && rewrite(target);
        if (!target || !made) return [];
        const texts = { [example.path]: applyEdits(target.file.text, made.edits), ...made.added };
        const after = check(example.project, texts);
        const { length } = after.findings;
        const isOffered = (editClass: string): boolean =>
          after.results.some(({ path, file, findings }) => {
            const context = { ...suggestionContextOf({ path, project: { ...example.project, ...texts } }, file.text), targetRules: [rule] };
            return editsOf(findings).some((edit) => edit.class === editClass && 'files' in outcomeOfSuggestion(edit, context));
          });
        const classesBefore = classes.filter((editClass) => edits.some((edit) => edit.class === editClass));
        return {
          classesBefore,
          classesAfter: classesBefore.filter(isOffered),
          name: `${nameOf(example)} (${spelling})`,
          isWrong: count > 0,
          hasChanged: count > 0 ? length < count : length > 0,
          isDoubled: count > 0 && length > count,
        };
      }),
    );
    const [wrong, right] = [results.filter(({ isWrong }) => isWrong), results.filter(({ isWrong }) => !isWrong)];
    const changed = (some: typeof results) => some.flatMap(({ name, hasChanged }) => (hasChanged ? name : []));
    const doubled = wrong.flatMap(({ name, isDoubled }) => (isDoubled ? name : []));
    const [lost, alarms] = [changed(wrong), changed(right)];
    t.diagnostic(
      `${wrong.length - lost.length} of ${wrong.length} findings are left, ${doubled.length} twice; ${alarms.length} of ${right.length} correct cases are reported`,
    );
    if (isThorough)
      for (const [what, names] of Object.entries({ lost, alarms, doubled })) for (const name of names) t.diagnostic(`${what}: ${name}`);
    assert.ok(wrong.length >= 10 && right.length >= 10, 'The rewrite applies.');
    assert.ok(lost.length <= (1 - minFindingShare[kind as keyof typeof minFindingShare]) * wrong.length, `Lost:\n${lost.join('\n')}`);
    assert.ok(alarms.length <= 0.01 * right.length, `New false alarms:\n${alarms.join('\n')}`);
    assert.ok(doubled.length <= 0.01 * wrong.length, `Reported more often:\n${doubled.join('\n')}`);
    for (const editClass of classes) {
      const had = wrong.filter(({ classesBefore }) => classesBefore.includes(editClass));
      const without = had.flatMap(({ name, classesAfter }) => (classesAfter.includes(editClass) ? [] : name));
      const kept = had.length - without.length;
      t.diagnostic(`${kept} of ${had.length} cases keep a ${editClass} that passes the gate`);
      if (isThorough) for (const name of without) t.diagnostic(`no ${editClass}: ${name}`);
      assert.ok(had.length >= 10 && kept >= (floor ?? 0) * had.length, `Without their ${editClass}:\n${without.join('\n')}`);
    }
  });
}
