/**
 * A rule gets through a file that has its example 1,000 times, in one function or in many, before its steps are spent. Texts of that length take
 * minutes to parse, so a few copies foretell the count, and only where that is too high are they really made.
 */

import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../core/elixir/extract';
import type { PackedTree } from '../../core/elixir/read';
import { withBudget } from '../../core/elixir/step-budget';
import { ruleBudget } from '../../core/lint/linter';
import type { Example } from '../../core/lint/pages/page';
import type { Rule } from '../../core/lint/rule';
import { isProjectFile } from '../../core/project/manifests';
import { rules } from '../../core/rules';
import { withoutCarets } from '../support/carets';
import { parsedProject } from '../support/project';
import { inManyFunctions, inOneFunction } from '../support/repeat';
import { casesOf, isElixir, nameOf } from '../support/rule-cases';

/** The texts of one example are parsed many times over. Their facts are made anew each time, since what a rule remembers of them saves steps. */
const trees = new Map<string, PackedTree>();
const extract = await createExtractor((text, parse) => trees.get(text) ?? trees.set(text, parse(text)).get(text)!);

/** The steps that the rule takes for the example, repeated so many times. */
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
 * The steps for 1,000 copies, as those for `apart`, twice and three times as many foretell them. Loops within loops take steps that are a polynomial
 * of the copies, and no rule has three of them.
 */
function foretold(stepsAt: (times: number) => number, apart: number): number {
  const [first, second, third] = [1, 2, 3].map((times) => stepsAt(times * apart)) as [number, number, number];
  const further = 1000 / apart - 1;
  return first + further * (second - first) + ((further * (further - 1)) / 2) * (third - 2 * second + first);
}

for (const rule of rules) {
  test(`${rule.id} gets through 1,000 of its examples`, () => {
    for (const example of casesOf(rule)) {
      const source = example.bad ?? example.good;
      if (source === undefined || !isElixir(example)) continue;
      const text = withoutCarets(source);
      trees.clear();
      for (const repeat of [inOneFunction, inManyFunctions]) {
        const stepsAt = (times: number) => stepsFor(rule, example, repeat(text, times, extract));
        // What a rule looks at only so often bends the first counts, not later ones.
        if ([2, 30, 60].some((apart) => foretold(stepsAt, apart) <= ruleBudget)) continue;
        const steps = stepsAt(1000);
        assert.ok(steps <= ruleBudget, `${nameOf(example)}, ${repeat.name}: ${steps} steps`);
      }
    }
  });
}
