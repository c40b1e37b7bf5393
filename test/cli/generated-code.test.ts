/**
 * Tests that every recipe and snippet uses the project's name and passes `check`, in a clustered application with the needed dependencies.
 */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { codeForOption } from '../../design/code/code';
import { recipes } from '../../design/code/recipes';
import type { OptionId } from '../../design/decide/ids';
import { factsOf } from '../support/snippet-needs';
import { expand, filesOf, snippet, snippets } from '../support/snippets';
import { directory, netsplit } from './netsplit';

type Files = Readonly<Record<string, string>>;

/** Returns two applications: a bare one, and one with configuration and release files. */
function applications(dependencies: readonly string[] = [], children: readonly string[] = []): readonly Files[] {
  const bare = {
    '.netsplit.json': '{ "cluster": true }',
    'mix.exs': `defmodule Shop.MixProject do
  use Mix.Project
  def project, do: [app: :shop, version: "1.0.0", deps: deps()]
  def application, do: [extra_applications: [:logger], mod: {Shop.Application, []}]

  defp deps do
    [${dependencies.join(', ')}]
  end
end
`,
    'lib/shop/application.ex': `defmodule Shop.Application do
  use Application

  def start(_type, _args) do
    children = [${children.join(', ')}]
    Supervisor.start_link(children, strategy: :one_for_one)
  end
end
`,
  };
  const deployed = {
    'config/config.exs': 'import Config\n\nconfig :logger, level: :info\n',
    'config/runtime.exs': 'import Config\n\nif config_env() == :prod do\n  config :shop, host: System.fetch_env!("HOST")\nend\n',
    'rel/env.sh.eex': 'export RELEASE_DISTRIBUTION=name\nexport RELEASE_NODE="shop@$NODE_HOST"\n',
  };
  return [bare, { ...bare, ...deployed }];
}

async function assertClean(t: TestContext, projects: ReadonlyMap<string, Files>): Promise<void> {
  const files = [...projects].flatMap(([name, all]) => Object.entries(all).map(([path, text]) => [`${name}/${path}`, text] as const));
  for (const [path, text] of files) assert.doesNotMatch(path + text, /my[_-]?app|netsplit:disable/i, path);
  const { stdout, stderr } = await netsplit(['check', '--no-cache', '--format', 'json'], { cwd: directory(t, Object.fromEntries(files)) });
  const findings: readonly Record<string, string>[] = JSON.parse(stdout || assert.fail(stderr)).findings;
  assert.deepEqual(
    findings.map(({ path, severity, rule, message }) => `${path} ${severity} ${rule}: ${message}`),
    [],
  );
}

test('every recipe has the name of the project, and passes check', async (t) => {
  const projects = new Map<string, Files>();
  for (const [index, before] of applications().entries()) {
    const facts = await factsOf(before, 0);
    for (const option of Object.keys(recipes) as OptionId[])
      for (const kind of Object.keys(recipes[option])) {
        const files = codeForOption(option, kind, 'orders', facts).files.map(({ path, text }) => [path, text]);
        projects.set(`${option}-${kind}-${index}`, { ...before, ...Object.fromEntries(files) });
      }
  }
  await assertClean(t, projects);
});

test('every snippet has the name of the project, and passes check', async (t) => {
  const projects = new Map<string, Files>();
  for (const one of snippets) {
    const needs = [...one.description.matchAll(/(\w+) (~> [\d.]*\d)/g)].map(([, name, version]) => `{:${name}, "${version}"}`);
    if (one.setup?.packages?.includes('ra') && !needs.join().includes('{:ra,')) needs.push('{:ra, "~> 3.1"}');
    // A snippet edits only one file, so the test adds the supervisor child, as a user would.
    const supervisor = one.description.includes('`libcluster-supervisor`')
      ? [expand(snippet('libcluster-supervisor'), 'lib/shop/application.ex')]
      : [];
    for (const [choice, { path, text }] of filesOf(one, 'shop').entries()) {
      const started = /\bdef (?:child_spec|start_link)\b/.test(text) ? /^defmodule (\S+)/.exec(text)?.slice(1) : supervisor;
      for (const [index, before] of applications(needs, started).entries())
        projects.set(`${one.prefix}-${choice}-${index}`, { ...before, [path]: text });
    }
  }
  await assertClean(t, projects);
});
