/**
 * Each rule must stay within its step budget on a file with 1,000 copies of its example, in one function or in many. Such files take
 * minutes to parse, so the step count is extrapolated from a few copies, and measured only if the estimate is over budget.
 */

import assert from 'node:assert/strict';
import test from 'node:test';
import { callersOfFunction } from '../../../../core/analysis/calls/call-graph';
import { createExtractor } from '../../../../core/elixir/extract';
import type { PackedTree } from '../../../../core/elixir/read';
import { OutOfSteps, withBudget } from '../../../../core/elixir/step-budget';
import { ruleBudget } from '../../../../core/lint/linter';
import type { Example } from '../../../../core/lint/pages/page';
import type { Rule } from '../../../../core/lint/rule';
import { isProjectFile } from '../../../../core/project/manifests';
import { syncedCachesOf } from '../../../../core/review/custom/copies';
import { writingTimersOf } from '../../../../core/review/custom/timers';
import { rules } from '../../../../core/rules';
import replicaNeverRepaired from '../../../../core/rules/partition/replica-never-repaired';
import { withoutCarets } from '../../../support/carets';
import { type GrowingProject, listeners, setters, settersWithTimers, timers } from '../../../support/growing-projects';
import { parsedProject } from '../../../support/project';
import { inManyFunctions, inOneFunction } from '../../../support/repeat';
import { casesOf, isElixir, nameOf } from '../../../support/rule-cases';

/** Caches parse trees, since the same texts recur. Facts are rebuilt each time, or a rule's memoised results would lower its count. */
const trees = new Map<string, PackedTree>();
const extract = await createExtractor((text, parse) => trees.get(text) ?? trees.set(text, parse(text)).get(text)!);

/** Returns the number of steps that the rule takes on `text`, in the example's project. */
function stepsFor(rule: Rule, example: Example, text: string): number {
  const { path, project: others } = example;
  const file = extract(path, text);
  const texts = new Map(Object.entries(others ?? {}));
  const facts = [...texts].flatMap(([name, other]) => (/\.exs?$/.test(name) && name !== path ? [extract(name, other)] : []));
  const files = new Map([...texts, [path, text] as const].filter(([name]) => isProjectFile(name)));
  const project = others && parsedProject({ texts: files, facts: [...facts, file] });
  return withBudget(Number.POSITIVE_INFINITY, () => {
    Array.from(rule.check(file, { rpcWrappers: [], ...(project && { project }) }));
  });
}

/**
 * Estimates the steps for 1,000 copies by fitting a quadratic to the counts at 1, 2 and 3 times `apart` copies. A quadratic is enough
 * because no rule nests three loops.
 */
function extrapolateSteps(stepsAt: (times: number) => number, apart: number): number {
  const [first, second, third] = [1, 2, 3].map((times) => stepsAt(times * apart)) as [number, number, number];
  const further = 1000 / apart - 1;
  return first + further * (second - first) + ((further * (further - 1)) / 2) * (third - 2 * second + first);
}

/** A known limit: 60 of these takeovers in one function exceed the budget, and `check` says that the rule did not finish. */
const tooComplexInOneFunction = 'A timer that is set with and without a new leader';

for (const rule of rules) {
  test(`${rule.id} stays within its step budget on 1,000 copies of each example`, () => {
    for (const example of casesOf(rule)) {
      const source = example.bad ?? example.good;
      if (source === undefined || !isElixir(example)) continue;
      const text = withoutCarets(source);
      trees.clear();
      for (const repeat of [inOneFunction, inManyFunctions]) {
        if (repeat === inOneFunction && example.title === tooComplexInOneFunction) continue;
        const stepsAt = (times: number): number => {
          const steps = stepsFor(rule, example, repeat(text, times, extract));
          assert.ok(steps <= ruleBudget, `${nameOf(example)}, ${repeat.name}: ${steps} steps for ${times} copies`);
          return steps;
        };
        // Work that a rule caps distorts the counts for few copies, so retry the estimate with more.
        if (![2, 30, 60].some((apart) => extrapolateSteps(stepsAt, apart) <= ruleBudget)) stepsAt(1000);
      }
    }
  });
}

function projectOf(shape: GrowingProject, size: number) {
  const facts = shape(size).map((text, at) => extract(`lib/file${at}.ex`, text));
  return { facts, project: parsedProject({ facts }) };
}

/** Returns the steps that the rule takes on all files of a project with `size` copies, each of which it must report. */
function stepsToCheck(shape: GrowingProject, size: number, budget = Number.POSITIVE_INFINITY): number {
  const { facts, project } = projectOf(shape, size);
  return withBudget(budget, () => {
    assert.equal(facts.flatMap((file) => [...replicaNeverRepaired.check(file, { rpcWrappers: [], project })]).length, size);
  });
}

function stepsToReview(shape: GrowingProject, size: number): number {
  const { code } = projectOf(shape, size).project;
  return withBudget(Number.POSITIVE_INFINITY, () => {
    assert.equal(syncedCachesOf(code).length, size);
    assert.deepEqual(writingTimersOf(code), []);
  });
}

for (const [name, shape] of Object.entries({ setters, listeners, timers })) {
  test(`four times as many ${name} take at most five times the steps`, () => {
    for (const stepsAt of [stepsToCheck, stepsToReview]) {
      const [small, large] = [stepsAt(shape, 25), stepsAt(shape, 100)];
      assert.ok(large <= 5 * small, `${stepsAt.name}: ${small} steps, then ${large}`);
    }
  });
}

test('a search for callers skips the calls to functions of that name in the file’s other modules', () => {
  const stepsAt = (size: number): number => {
    const modules = Array.from({ length: size }, (_, i) => `Worker${i}`);
    const text = modules.map((name) => `defmodule ${name} do\n  def run, do: work()\n  defp work, do: :ok\nend\n`).join('');
    const { code } = parsedProject({ facts: [extract('lib/workers.ex', text)] });
    return withBudget(Number.POSITIVE_INFINITY, () => {
      for (const name of modules) assert.equal(callersOfFunction(code, code.functionsNamed(`${name}.work`)[0]!).length, 1);
    });
  };
  assert.ok(stepsAt(100) <= 5 * stepsAt(25));
});

test('the searches for the repairs of all copies in a file share one step budget', () => {
  const small = stepsToCheck(settersWithTimers, 25, ruleBudget);
  assert.throws(() => stepsToCheck(settersWithTimers, 100, 5 * small), OutOfSteps);
});
