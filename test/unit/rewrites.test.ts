/**
 * Refactors the cases of all rules, and checks that findings and their edits survive and that correct code stays unreported. Each case gets
 * one variant of each refactoring, in rotation. `REWRITES=all` tries all variants and prints the cases that changed.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { emptySources } from '../../core/analysis/sources/project-sources';
import { createExtractor } from '../../core/elixir/extract';
import { lint } from '../../core/lint/linter';
import { applicableRulesIn, createPrefilter } from '../../core/lint/prefilter';
import type { Finding, Rule, Suggestion } from '../../core/lint/rule';
import { buildProject } from '../../core/project/build';
import { isProjectFile } from '../../core/project/manifests';
import { rules } from '../../core/rules';
import { applyEdits } from '../../core/text/positions';
import { withoutCarets } from '../support/carets';
import { type Rewrite, rewrites, targetsOf } from '../support/rewrites';
import { casesOf, isElixir, nameOf } from '../support/rule-cases';
import { outcomeOfSuggestion, suggestionContextOf } from '../support/suggestions';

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

const cases = rules.flatMap((rule) => {
  const check = checkerOf(rule);
  return (rule.last ? [] : casesOf(rule).filter(isElixir)).flatMap((example) =>
    [example.bad, example.good].flatMap((text, side) => {
      const { file, findings = [] } = text === undefined ? {} : check(example.project, { [example.path]: withoutCarets(text) });
      const targets = file && findings.length > 0 === (side === 0) ? targetsOf(rule, file, findings) : [];
      return targets.length > 0 ? { rule, example, check, targets, count: findings.length, edits: editsOf(findings) } : [];
    }),
  );
});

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
