import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../../../core/elixir/extract';
import { lint } from '../../../../../../core/lint/linter';
import { rules } from '../../../../../../core/rules';
import { differencesIn } from '../../../../../../core/rules/clock/analysis/clocks';
import { purposeOf } from '../../../../../../core/rules/clock/analysis/purposes';
import { parsedProject } from '../../../../../support/project';

const extract = await createExtractor();

/** Returns the purpose of the single subtraction in `body`. `helpers` are further functions of the module. */
function purposeIn(body: string, helpers = ''): string | undefined {
  const file = extract('lib/a.ex', `defmodule A do\n  def run(a, b, x) do\n    ${body}\n  end\n${helpers}\nend`);
  const [difference, ...others] = differencesIn(file);
  assert.ok(difference && others.length === 0, body);
  return purposeOf(file, difference.expr);
}

for (const body of [
  'Logger.info("took #{a - b} ms")',
  'ms = div(a - b, 1000)\n    Logger.debug("took " <> Integer.to_string(ms))\n    x',
  ':telemetry.execute([:app, :run], %{duration: a - b}, %{})',
  'measured = %{duration: a - b}\n    :telemetry.execute([:app, :run], measured)',
  'if a - b > 1000, do: Logger.warning("slow")',
  'x = if a - b > 1000, do: "slow", else: "fast"\n    IO.puts(x)',
  'case x do\n      n when a - b > n -> "late"\n      _ -> "in time"\n    end',
  'IO.puts(format_ms(a - b))',
]) {
  test(`a subtraction that is only displayed has the purpose \`shown\`: ${body.replace(/\s+/g, ' ')}`, () =>
    assert.equal(purposeIn(body), 'shown'));
}

test('a subtraction passed to a formatting helper has the purpose `shown`', () => {
  assert.equal(
    purposeIn('text(a - b)', '  defp text(ms) when ms > 1000, do: "#{div(ms, 1000)} s"\n  defp text(ms), do: "#{ms} ms"'),
    'shown',
  );
});

for (const body of [
  'if a - b > 1000, do: retry(x)',
  'left = x - (a + 1)\n    left <= 0',
  'cond do\n      a - b > x -> :reconnect\n      true -> :healthy\n    end',
  'case a - b do\n      0 -> :same\n      _ -> :later\n    end',
]) {
  test(`a subtraction used in a condition has the purpose \`decides\`: ${body.replace(/\s+/g, ' ')}`, () =>
    assert.equal(purposeIn(body), 'decides'));
}

for (const body of [
  'Process.send_after(self(), :tick, a - b)',
  'receive do\n      :go -> :ok\n    after\n      a - b -> :timeout\n    end',
]) {
  test(`a subtraction used as a timeout has the purpose \`waits\`: ${body.replace(/\s+/g, ' ')}`, () =>
    assert.equal(purposeIn(body), 'waits'));
}

for (const body of ['{:ok, a - b}', 'Shop.record(x, a - b)', '%{x | age: a - b}']) {
  test(`a subtraction that leaves the function has no known purpose: ${body}`, () => assert.equal(purposeIn(body), undefined));
}

for (const [body, severity] of [
  ['Logger.info("took #{System.os_time(:millisecond) - started}")', 'info'],
  ['if System.os_time(:millisecond) - started > 5000, do: :timeout, else: :ok', 'warning'],
  ['Shop.record(System.os_time(:millisecond) - started)', 'info'],
] as const) {
  test(`with OTP 27 a time measured with the wall clock is ${severity}: ${body}`, () => {
    const text = `defmodule A do\n  def run(fun) do\n    started = System.os_time(:millisecond)\n    fun.()\n    ${body}\n  end\nend`;
    const file = extract('lib/a.ex', text);
    const project = parsedProject({ root: '/shop', texts: new Map([['.tool-versions', 'erlang 27.1\nelixir 1.17.3\n']]), facts: [file] });
    const { findings } = lint(file, { rules, context: { project, rpcWrappers: [] }, levelOf: (rule) => rule.severity, strict: true });
    assert.deepEqual(
      findings.map((finding) => [finding.rule.id, finding.strict ? 'strict' : finding.severity]),
      [['clock-wall-elapsed', severity]],
    );
  });
}
