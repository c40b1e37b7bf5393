/** Findings in code that production does not compile, or that its configuration disables, are lowered to `info`. */

import assert from 'node:assert/strict';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { callsTo } from '../../../../core/elixir/facts';
import { lint } from '../../../../core/lint/linter';
import type { Rule } from '../../../../core/lint/rule';
import { parsedProject } from '../../../support/project';

const extract = await createExtractor();

const rule: Rule = {
  id: 'marked',
  summary: 'Reports each `Bug.here`.',
  category: 'correctness',
  severity: 'warning',
  triggers: { calls: ['Bug.here'] },
  check: (file) => callsTo(file, ['Bug.here']).map(({ callee }) => ({ range: callee, message: 'Bug.' })),
};

type Files = Readonly<Record<string, string>>;

const mix = (options: string, functions = '') =>
  `defmodule Shop.MixProject do\nuse Mix.Project\ndef project, do: [${options}]\n${functions}\nend`;
const module = (name: string, body: string) => `defmodule ${name} do\n${body}\nend`;
const bug = module('Demo', 'def run, do: Bug.here()');

function findingIn(files: Files, isConfigured = false) {
  const facts = Object.entries({ 'mix.exs': mix('app: :shop'), ...files }).map(([path, text]) => extract(path, text));
  const context = { rpcWrappers: [], project: parsedProject({ facts }) };
  const file = facts.find(({ text }) => text.includes('Bug.here')) ?? assert.fail();
  const { findings } = lint(file, { rules: [rule], context, levelOf: () => 'warning', isConfigured: () => isConfigured });
  return findings[0] ?? assert.fail();
}

const expectedByVerdict = {
  compiled: 'info Bug. Not compiled for production.',
  off: 'info Bug. Only in development or tests.',
  runs: 'warning Bug.',
};

function testVerdict(name: string, expected: keyof typeof expectedByVerdict, files: Files): void {
  test(`${name}: ${expected === 'runs' ? 'stays a warning' : 'is lowered to info'}`, () => {
    const { severity, message } = findingIn(files);
    assert.equal(`${severity} ${message}`, expectedByVerdict[expected]);
  });
}

const spellings: readonly (readonly [string, string?])[] = [
  ['paths(Mix.env())', 'defp paths(:prod), do: ["lib"]\ndefp paths(_), do: ["lib", "demo"]'],
  ['paths(Mix.env)', 'defp paths(env) when env in [:dev, :test], do: ~w(lib demo)\ndefp paths(_), do: ~w(lib)'],
  ['paths(Mix.env())', 'defp paths(:dev), do: ["demo" | paths(:prod)]\ndefp paths(_), do: ["lib"]'],
  ['paths(Mix.env())', 'defp paths(env), do: if(env == :prod, do: ["lib"], else: ["lib", "demo"])'],
  ['paths()', 'defp paths do\ncase Mix.env() do\n:dev -> ["lib", "./demo/"]\n_ -> ["lib"]\nend\nend'],
  ['["lib"] ++ if(Mix.env() != :prod, do: ["demo"], else: [])'],
  ['["lib"]'],
];

for (const [paths, functions] of spellings) {
  const files = { 'mix.exs': mix(`app: :shop, elixirc_paths: ${paths}`, functions) };
  testVerdict(`${paths} ${functions} leaves demo out`, 'compiled', { ...files, 'demo/demo.ex': bug });
  testVerdict(`${paths} ${functions} compiles lib`, 'runs', { ...files, 'lib/demo.ex': bug });
}

testVerdict('code under computed elixirc_paths', 'runs', {
  'mix.exs': mix('app: :shop, elixirc_paths: Shared.paths()'),
  'demo/demo.ex': bug,
});
testVerdict('a draft beside mix.exs', 'runs', { 'demo.ex': bug });
testVerdict('the lib of another project', 'runs', { 'tools/lib/demo.ex': bug });

const umbrella = { 'mix.exs': mix('apps_path: "apps"'), 'apps/a/mix.exs': mix('app: :a, elixirc_paths: ["lib", "web"]') };
testVerdict('code in the elixirc_paths of an umbrella application', 'runs', { ...umbrella, 'apps/a/web/demo.ex': bug });
testVerdict('code outside the elixirc_paths of an umbrella application', 'compiled', { ...umbrella, 'apps/a/demo/demo.ex': bug });
testVerdict('an application that the umbrella leaves out', 'compiled', {
  ...umbrella,
  'mix.exs': mix('apps_path: "apps", apps: if(Mix.env() == :prod, do: [:b], else: [:a, :b])'),
  'apps/a/lib/demo.ex': bug,
});

testVerdict('a module defined only in dev', 'off', { 'lib/demo.ex': `if Mix.env() == :dev do\n${bug}\nend` });
testVerdict('a module in the else branch of a dev check', 'runs', { 'lib/demo.ex': `if Mix.env() == :dev do\n:ok\nelse\n${bug}\nend` });
testVerdict('a function defined only outside prod', 'off', {
  'lib/demo.ex': module('Demo', 'unless Mix.env() == :prod do\ndef run, do: Bug.here()\nend'),
});
testVerdict('a module defined for staging, which may be production', 'runs', { 'lib/demo.ex': `if Mix.env() == :staging do\n${bug}\nend` });
testVerdict('a private function called only from a test-only branch', 'off', {
  'lib/demo.ex': module('Demo', '@env Mix.env()\ndef run, do: if(@env == :test, do: go())\ndefp go, do: Bug.here()'),
});
testVerdict('a function without a caller', 'runs', { 'lib/demo.ex': module('Demo', 'defp go, do: Bug.here()') });

const config = (all: string, dev = '', prod = ''): Files => ({
  'config/config.exs': `import Config\n${all}\nimport_config "#{config_env()}.exs"`,
  'config/dev.exs': `import Config\n${dev}`,
  'config/prod.exs': `import Config\n${prod}`,
});
const [on, off] = ['config :shop, demo: true', 'config :shop, demo: false'];
const bugUnderCondition = (condition: string): Files => ({
  'lib/demo.ex': module('Demo', `def run, do: if(${condition}, do: Bug.here())`),
});
const flag = 'Application.get_env(:shop, :demo)';

testVerdict('a setting of development', 'off', { ...bugUnderCondition(flag), ...config('', on) });
testVerdict('a setting that production turns off', 'off', { ...bugUnderCondition(flag), ...config(on, '', off) });
testVerdict('a setting computed from the environment', 'off', {
  ...bugUnderCondition(flag),
  ...config('config :shop, demo: config_env() == :dev'),
});
testVerdict('a nested key of a dev-only setting', 'off', {
  ...bugUnderCondition(`${flag}[:on]`),
  ...config('', 'config :shop, :demo, on: true'),
});
testVerdict('the environment as a setting', 'off', {
  ...bugUnderCondition(`${flag} in [:dev, :test]`),
  ...config('config :shop, demo: config_env()'),
});
testVerdict('a setting that is on by default', 'runs', {
  ...bugUnderCondition('Application.get_env(:shop, :demo, true)'),
  ...config('', on),
});
testVerdict('a setting that is off everywhere', 'runs', { ...bugUnderCondition(flag), ...config(off) });
testVerdict('a setting from the system', 'runs', {
  ...bugUnderCondition(flag),
  ...config('', on, 'config :shop, demo: System.get_env("DEMO")'),
});
testVerdict('a setting under a condition', 'runs', {
  ...bugUnderCondition(flag),
  ...config(off, on, `if System.get_env("DEMO"), do: ${on}`),
});
testVerdict('a setting that code changes', 'runs', {
  ...bugUnderCondition(flag),
  ...config('', on),
  'lib/admin.ex': module('Admin', 'def enable, do: Application.put_env(:shop, :demo, true)'),
});

const server = { 'lib/demo.ex': module('Demo', 'use GenServer\ndef handle_info(:tick, _), do: Demo.Work.run()') };
const work = { 'lib/work.ex': module('Demo.Work', 'def run, do: Bug.here()') };
const appWithChildren = (children: string, functions = ''): Files => ({
  ...server,
  ...work,
  ...config('', on),
  'lib/app.ex': module('App', `use Application\ndef start(_, _), do: Supervisor.start_link(${children}, [])\n${functions}`),
});
const inDevelopment = appWithChildren(`if(${flag}, do: [Demo], else: [])`);

testVerdict('a child that a setting of development starts', 'off', inDevelopment);
testVerdict(
  'a child listed in a non-prod function clause',
  'off',
  appWithChildren('more(Mix.env())', 'defp more(:prod), do: []\ndefp more(_), do: [{Demo, []}]'),
);
testVerdict(
  'a child listed in a function called only in dev',
  'off',
  appWithChildren(`if(${flag}, do: demos(), else: [])`, 'defp demos, do: [Demo]'),
);
testVerdict('a child of a dev-only supervisor', 'off', {
  ...appWithChildren(`if(${flag}, do: [Demos], else: [])`),
  'lib/demos.ex': module('Demos', 'use Supervisor\ndef init(_), do: Supervisor.init([Demo], [])'),
});
testVerdict('a child of production', 'runs', appWithChildren(`[Demo] ++ if(${flag}, do: [Other], else: [])`));
const appWithBranches = (list: string, added: string, steps: number): Files => ({
  ...inDevelopment,
  'lib/app.ex': module(
    'Shop.App',
    `use Application
    def start(_, _) do
      children = ${list}
      ${`children = if Mix.env() in [:dev, :test], do: children ++ ${added}, else: children\n`.repeat(steps)}
      Supervisor.start_link(children, strategy: :one_for_one)
    end`,
  ),
});
for (const steps of [1, 3, 12]) {
  testVerdict(`a child of a list that development extends ${steps} times`, 'runs', appWithBranches('[Demo]', '[Other]', steps));
  testVerdict(`a child that development adds ${steps} times`, 'off', appWithBranches('[Other]', '[Demo]', steps));
}
testVerdict('a child that is also started on demand', 'runs', {
  ...inDevelopment,
  'lib/rooms.ex': module('Rooms', 'def open(id), do: DynamicSupervisor.start_child(Rooms, {Demo, id})'),
});
testVerdict('code that a request calls too', 'runs', {
  ...inDevelopment,
  'lib/page.ex': module('Page', 'def show(conn, _), do: Demo.Work.run()'),
});

test('the development-only branch is a related location of the finding', () => {
  assert.deepEqual(
    findingIn(inDevelopment).related?.map(({ path }) => path),
    ['lib/app.ex'],
  );
});

test('a configured severity is not lowered for non-production code', () => {
  assert.equal(findingIn({ 'demo/demo.ex': bug }, true).severity, 'warning');
});
