/** Which entries the Testing view offers for a project. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { obstaclesOf, type ProjectFileFacts } from '../../../../client/src/lab/obstacles';
import { outlineOf } from '../../../../server/src/lab-files/script-outline';
import { parser } from '../../../support/parser';

const script = (text: string) => outlineOf(parser.extract('mix.exs', text)) ?? assert.fail(text);
const mix = (project: string, application = 'mod: {Shop, []}') =>
  script(`defmodule Shop.MixProject do\n  def project, do: [${project}\n]\n  def application, do: [${application}\n]\nend\n`);

const [manifest, repo] = [mix('app: :shop'), script('config :shop, ecto_repos: [Shop.Database]')];
const shop: ProjectFileFacts = { scripts: [manifest, repo], hasTests: true, isInRepository: true };

const drills = ['application', 'explore', 'deploy'];

const cases: readonly (readonly [name: string, signs: Partial<ProjectFileFacts>, hidden: readonly string[]])[] = [
  ['an application with everything', {}, []],
  ['no tests', { hasTests: false }, ['tests', 'twoNodes']],
  ['no git', { isInRepository: false }, ['deploy']],
  ['no Repo', { scripts: [manifest, script('config :shop, ecto_repos: [ ]\n# config :shop, Shop.Repo')] }, ['tests']],
  ['a Repo in a string', { scripts: [manifest, script('config :shop, :ecto_repos, []\nconfig :shop, title: "Our Repo"')] }, ['tests']],
  ['a Repo that is not listed', { scripts: [manifest, script('config :shop, Shop.Repo, database: "shop"')] }, []],
  ['a library', { scripts: [mix('description: "no mod: here"', '# mod: {Shop, []}'), repo] }, ['twoNodes', ...drills]],
  ['a computed callback module', { scripts: [mix('app: :shop', 'mod: callback(Mix.env())'), repo] }, []],
  ['an umbrella', { scripts: [mix('apps_path: "apps"', ''), manifest, repo] }, []],
  ['only MySQL', { scripts: [mix('description: "not :postgrex", deps: [{:myxql, "~> 0.7"}]'), repo] }, ['tests']],
  ['files that the server has not read', { scripts: [undefined, script('')] }, []],
  ['unread files, and no tests', { scripts: [undefined], hasTests: false }, ['tests', 'twoNodes']],
];

for (const [name, signs, hidden] of cases) {
  test(`${name}: hides ${hidden.join(', ') || 'nothing'}`, () => {
    assert.deepEqual(
      Object.entries(obstaclesOf({ ...shop, ...signs })).flatMap(([kind, why]) => (why ? [kind] : [])),
      hidden,
    );
  });
}

test('the paths in mix.exs are read from its options, not from comments', () => {
  const { appsPath, configPath } = mix('# apps_path: "apps",\n config_path:\n "../../config/config.exs"');
  assert.deepEqual([appsPath, configPath], [undefined, '../../config/config.exs']);
});
