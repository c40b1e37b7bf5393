/**
 * Each rule must stay within its step budget on a file with 1,000 copies of its example, in one function or in many. Such files take
 * minutes to parse, so the step count is extrapolated from a few copies, and measured only if the estimate is over budget.
 */

import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import type { PackedTree } from '../../../../core/elixir/read';
import { withBudget } from '../../../../core/elixir/step-budget';
import { ruleBudget } from '../../../../core/lint/linter';
import type { Example } from '../../../../core/lint/pages/page';
import type { Rule } from '../../../../core/lint/rule';
import { isProjectFile } from '../../../../core/project/manifests';
import { rules } from '../../../../core/rules';
import { withoutCarets } from '../../../support/carets';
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

for (const rule of rules) {
  test(`${rule.id} stays within its step budget on 1,000 copies of each example`, () => {
    for (const example of casesOf(rule)) {
      const source = example.bad ?? example.good;
      if (source === undefined || !isElixir(example)) continue;
      const text = withoutCarets(source);
      trees.clear();
      for (const repeat of [inOneFunction, inManyFunctions]) {
        const stepsAt = (times: number) => stepsFor(rule, example, repeat(text, times, extract));
        // Work that a rule caps distorts the counts for few copies, so retry the estimate with more.
        if ([2, 30, 60].some((apart) => extrapolateSteps(stepsAt, apart) <= ruleBudget)) continue;
        const steps = stepsAt(1000);
        assert.ok(steps <= ruleBudget, `${nameOf(example)}, ${repeat.name}: ${steps} steps`);
      }
    }
  });
}
