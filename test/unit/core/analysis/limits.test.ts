/** Tests that pathological or half-typed code does not blow up analysis time. The tests count steps instead of measuring time. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { createTimings } from '../../../../cli/src/lint/timings';
import { quorumComparisonsIn } from '../../../../core/analysis/nodes/quorum';
import { createExtractor } from '../../../../core/elixir/extract';
import { callsTo } from '../../../../core/elixir/facts';
import { countSteps, withBudget } from '../../../../core/elixir/step-budget';
import { lint } from '../../../../core/lint/linter';
import { reviewProject } from '../../../../core/review/review';
import { rules } from '../../../../core/rules';
import { parsedProject } from '../../../support/project';
import { callRule, rule } from '../../../support/rules';

const extract = await createExtractor();
const context = { rpcWrappers: [] };
const levelOf = () => 'warning' as const;

/** The steps that all rules take for a text. */
function stepsFor(text: string): number {
  const file = extract('lib/a.ex', text);
  return withBudget(Number.POSITIVE_INFINITY, () => {
    for (const one of rules) Array.from(one.check(file, context));
  });
}

test('quorum analysis does not iterate up to a huge number literal', () => {
  for (const condition of ['members.bytes / 2 > 4_000_000_000_000_000', 'members > div(4_000_000_000_000_000, 2)']) {
    const file = extract('lib/a.ex', `def full?(members), do: ${condition}`);
    const comparisons = quorumComparisonsIn(file);
    assert.deepEqual(
      comparisons.map(({ needs }) => needs),
      condition.includes('div') ? [['majority']] : [],
    );
  }
});

/** Each generated line uses the previous value twice, so naive tracing would take exponential time. */
const chains: Readonly<Record<string, (line: number) => string>> = {
  'a filter that is built in steps': (n) => `x = case params["p${n}"] do\n nil -> x\n name -> Map.put(x, :p${n}, name)\n end`,
  'a value that is kept or wrapped': (n) => `x = if params["p${n}"], do: x, else: x ++ [${n}]`,
  'a part that is kept': (n) => `x = if params["p${n}"], do: %{a: x.a}, else: %{a: x.a, b: x.b}`,
  'a sum with itself': () => 'x = x + x',
};
for (const [what, line] of Object.entries(chains)) {
  test(`tracing ${what} takes at most quadratic steps`, () => {
    const text = (lines: number) => `def lease(node, params) do
      x = :rpc.call(node, Leases, :all, [])
      ${Array.from({ length: lines }, (_, n) => line(n)).join('\n')}
      if x.expires_at < System.system_time(), do: :rpc.call(node, Leases, :drop, [x.a])
    end`;
    const [some, more] = [stepsFor(text(20)), stepsFor(text(40))];
    assert.ok(more < 5 * some, `${some} steps for 20 lines, ${more} for 40`);
  });
}

test('repo-check-then-update takes at most quadratic steps on a function with many recursive calls', () => {
  const transitions = rules.find(({ id }) => id === 'repo-check-then-update') ?? assert.fail();
  const stepsOf = (calls: number) => {
    const file = extract('lib/a.ex', `defmodule A do\ndef retry(x) do\n${'retry(x)\n'.repeat(calls)}end\nend`);
    return withBudget(Number.POSITIVE_INFINITY, () => void Array.from(transitions.check(file, context)));
  };
  assert.ok(stepsOf(80) < 5 * stepsOf(40), `${stepsOf(40)} steps for 40 calls, ${stepsOf(80)} for 80`);
});

test('tracing a compared parameter through many recursive calls takes at most quadratic steps', () => {
  const stepsOf = (calls: number) => stepsFor(`defmodule A do\ndef retry(x) do\n${'if now() < x, do: retry(x)\n'.repeat(calls)}end\nend`);
  assert.ok(stepsOf(80) < 5 * stepsOf(40), `${stepsOf(40)} steps for 40 calls, ${stepsOf(80)} for 80`);
});

test('repeated half-typed constructs do not blow up the IR', () => {
  for (const word of ['if ', 'case ', 'unless x ', 'x.', 'with x <- ', '&', 'x.A.']) {
    const file = extract('lib/a.ex', `def f(x) do\n${word.repeat(60)}Node.list()\nend`);
    assert.ok(file.exprs.length < 1000, `${word}: ${file.exprs.length} expressions`);
  }
});

test('very deeply nested code breaks neither the findings in other files nor the review', () => {
  const nested = ['case x do\n y -> ', 'if x do\n', 'fn x ->\n', 'x = [', 'with {:ok, x} <- x do\n'].map((open, index) => {
    const close = open.includes('[') ? ']' : '\nend';
    return extract(
      `lib/deep${index}.ex`,
      `defmodule Deep${index} do\n def f(x) do\n${open.repeat(800)}Node.list()${close.repeat(800)}\n end\nend`,
    );
  });
  const other = extract('lib/other.ex', 'defmodule Other do\n def f(node), do: :rpc.call(node, Deep0, :f, [1])\nend');
  const mix = 'defmodule Shop.MixProject do\n use Mix.Project\n def project, do: [app: :shop, deps: []]\nend';
  const findingsOf = (facts: readonly (typeof other)[]) => {
    const project = parsedProject({ texts: new Map([['mix.exs', mix]]), facts });
    const results = facts.map((file) => lint(file, { rules, context: { ...context, project }, levelOf }));
    assert.deepEqual(
      results.flatMap((result) => result.failures),
      [],
    );
    const textOf = (path: string) => facts.find((file) => file.path === path)?.text;
    assert.notEqual(reviewProject({ project, name: 'shop', findings: [], textOf }).parts, undefined);
    return results
      .at(-1)
      ?.findings.map((finding) => ({ ...finding, suggestions: finding.suggestions?.(), whyNoEdit: finding.whyNoEdit?.() }));
  };
  const alone = findingsOf([other]);
  assert.notEqual(alone?.length, 0);
  assert.deepEqual(findingsOf([...nested, other]), alone);
});

test('a rule that exceeds its step budget stops and keeps its findings, and other rules still run', () => {
  const endless = rule('endless-rule', {
    *check(file) {
      yield { range: { start: 0, end: 1 }, message: 'Found at once.' };
      for (;;) countSteps(callsTo(file, ['Node.list']).length);
    },
  });
  const file = extract('lib/a.ex', 'Node.list()');
  const timings = createTimings();
  const timed = [endless, callRule('other-rule', 'Node.list')].map(timings.timed);
  const { findings, failures } = lint(file, { rules: timed, context, levelOf });
  assert.deepEqual(
    findings.map((finding) => finding.rule.id),
    ['endless-rule', 'other-rule'],
  );
  assert.deepEqual(
    failures.map((failure) => [failure.rule.id, String(failure.error)]),
    [['endless-rule', 'Error: the file is too complex for it']],
  );
  assert.match(timings.describe(), /endless-rule did not finish on 1 file/);
});
