/** Which entries the Testing view offers for a project. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { obstaclesOf, type ProjectFileFacts } from '../../../../client/src/lab/obstacles';

const shop: ProjectFileFacts = {
  manifests: ['[mod: {Shop, []}]'],
  configuration: ['config :shop, ecto_repos: [Shop.Database]'],
  hasTests: true,
  isInRepository: true,
};

const drills = ['application', 'explore', 'deploy'];

const cases: readonly (readonly [name: string, signs: Partial<ProjectFileFacts>, hidden: readonly string[]])[] = [
  ['an application with everything', {}, []],
  ['no tests', { hasTests: false }, ['tests', 'twoNodes']],
  ['no git', { isInRepository: false }, ['deploy']],
  ['no Repo', { configuration: ['config :shop, ecto_repos: []\n# config :shop, Shop.Repo'] }, ['tests']],
  ['a Repo that is not listed', { configuration: ['config :shop, Shop.Repo, database: "shop"'] }, []],
  ['a library', { manifests: ['[\n  # mod: {Shop, []}\n]'] }, ['twoNodes', ...drills]],
  ['an umbrella', { manifests: ['[apps_path: "apps"]', ...shop.manifests] }, []],
  ['only MySQL', { manifests: [...shop.manifests, '{:myxql, "~> 0.7"}'] }, ['tests']],
];

for (const [name, signs, hidden] of cases) {
  test(`${name}: hides ${hidden.join(', ') || 'nothing'}`, () => {
    assert.deepEqual(
      Object.entries(obstaclesOf({ ...shop, ...signs })).flatMap(([kind, why]) => (why ? [kind] : [])),
      hidden,
    );
  });
}
