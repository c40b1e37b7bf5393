import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import test from 'node:test';
import { createExtractor } from '../../../../core/elixir/extract';
import { emptyConfiguration } from '../../../../core/lint/configuration';
import { lint } from '../../../../core/lint/linter';
import { levelOf } from '../../../../core/lint/severity';
import { isProjectFile } from '../../../../core/project/manifests';
import { rules } from '../../../../core/rules';
import { codeForDecision, codeForOption } from '../../../../design/code/code';
import type { Recipe } from '../../../../design/code/recipe';
import { recipes } from '../../../../design/code/recipes';
import { coverageOf } from '../../../../design/code/tested';
import type { CodeFile, ProjectFacts } from '../../../../design/code/types';
import type { OptionId } from '../../../../design/decide/ids';
import { kinds } from '../../../../design/decide/kinds/index';
import type { Decision } from '../../../../design/decide/types';
import { parsedProject } from '../../../support/project';
import { snippet } from '../../../support/snippets';

const emptyProject: ProjectFacts = { dependencies: [], files: new Map() };

function decisionFor(option: string, situation: Decision['situation'] = {}): Decision {
  const recommended = {
    option,
    name: option,
    score: 10,
    why: '',
    guarantee: { cap: 'neither', consistency: 'none', scope: '', partitionCost: '', latency: '' } as const,
    sentence: '',
    partition: { majority: '', minority: '', heal: '' },
    steps: [],
    watch: [],
    references: [],
  };
  return { situation, recommended, others: [], assumed: [] };
}

test('generated code uses the project and design names, and lists only missing dependencies', () => {
  const project: ProjectFacts = { ...emptyProject, app: 'shop', repo: 'Shop.Storage.Repo', dependencies: ['postgrex'] };
  const { files, dependencies } = codeForDecision(decisionFor('postgres', { kind: 'inventory', name: 'Seat reservations' }), project);
  assert.equal(files[0]?.path, 'lib/shop/seat_reservations.ex');
  assert.match(files[0].text, /^defmodule Shop\.Storage\.SeatReservations do/);
  for (const { path, text } of files) assert.doesNotMatch(path + text, /my_app|MyApp|\bthing|Thing/);
  assert.deepEqual(
    dependencies.map(({ name }) => name),
    ['ecto_sql'],
  );
});

test('no code is generated without a recommendation', () => {
  const { files, dependencies } = codeForDecision({ situation: {}, others: [], assumed: [] }, emptyProject);
  assert.deepEqual([files, dependencies], [[], []]);
});

test('code is generated for the chosen option, with its module, repo, test level and config', () => {
  const decision = decisionFor('postgres', { kind: 'inventory', name: 'Seat reservations', app: 'shop' });
  const code = codeForDecision({ ...decision, chosen: decisionFor('ra').recommended ?? assert.fail() }, emptyProject);
  assert.deepEqual([code.module, code.repo, code.tested?.level], ['Shop.SeatReservations', 'Shop.Repo', 'nodes']);
  assert.match(code.configuration[0]?.text ?? '', /config :shop, Shop\.SeatReservations\.Raft/);
});

test('a recipe is described by the strongest suite that runs it', () => {
  assert.match(coverageOf('horde', 'other').text, /fault-tested on real nodes, outside Netsplit’s CI/);
  assert.equal(coverageOf('yjs', 'other').level, 'library');
  assert.equal(coverageOf('read-replicas', 'unknown').level, 'compiled');
});

test('the wizard and the snippet both say that a service is untested', () => {
  for (const [option, key, prefix] of [
    ['log', 'other', 'log-events'],
    ['key-value', 'lock', 'key-value-lock'],
    ['key-value', 'other', 'key-value-records'],
    ['key-value', 'files', 'key-value-files'],
  ] as const) {
    const { level, text } = coverageOf(option, key);
    assert.equal(level, 'compiled');
    assert.match(text, /^Untested on /);
    assert.ok(snippet(prefix).description.endsWith(text), prefix);
  }
});

test('generated code uses a Repo only if the project has a database or the option adds one', () => {
  const textFor = (option: string, runs: string | readonly string[]) =>
    codeForDecision(decisionFor(option, { kind: 'entity', runs }), emptyProject)
      .files.map(({ text }) => text)
      .join('');
  // State that may be lost is not persisted.
  assert.doesNotMatch(textFor('hash-ring', ['postgres']), /Repo/);
  // If the infrastructure is unknown, the kind's default applies.
  assert.match(textFor('local-process', 'unknown'), /Repo/);
  assert.match(textFor('local-process', ['none']), /Repo/);
  assert.equal(textFor('local-process', ['store']), '');
});

const extract = await createExtractor();

/** Lints the files as one Mix project, and returns each finding as `path:offset rule: message`. */
function findingsIn(files: readonly CodeFile[]): readonly string[] {
  const facts = files.map(({ path, text }) => extract(path, text));
  const manifest = 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop, version: "1.0.0"]\nend\n';
  const texts = new Map(files.filter(({ path }) => isProjectFile(path)).map(({ path, text }) => [path, text]));
  const project = parsedProject({ texts, facts: [...facts, extract('mix.exs', manifest)] });
  return facts.flatMap((file) => {
    assert.ok(!file.broken, `${file.path} cannot be parsed`);
    const context = { rpcWrappers: [], project };
    const { findings, failures } = lint(file, { rules, context, levelOf: (rule) => levelOf(emptyConfiguration, rule, file.path) });
    assert.deepEqual(failures, []);
    return findings.map(({ rule, message, range }) => `${file.path}:${range.start} ${rule.id}: ${message}`);
  });
}

for (const option of Object.keys(recipes) as OptionId[]) {
  test(`the code for ${option} has no placeholder names and no findings`, () => {
    for (const kind of Object.keys(recipes[option])) {
      const { files } = codeForOption(option, kind, 'Größe & Menge: “Lager” 2', { ...emptyProject, app: 'shop' });
      for (const { path, text } of files) assert.doesNotMatch(path + text, /my_app|MyApp|(?<![a-z])thing(?![a-z])|Thing(?![a-z])/);
      assert.deepEqual(findingsIn(files), []);
    }
  });
}

test('templates used only by snippets have no findings', () => {
  const known = new Set(
    Object.values(recipes)
      .flatMap(Object.values<Recipe | string>)
      .flatMap((recipe) => (typeof recipe === 'string' ? [] : recipe.pieces.map(([, template]) => template))),
  );
  const others = readdirSync('design/code', { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.exs?$/.test(file))
    .map((file) => ({ file, text: readFileSync(`design/code/${file}`, 'utf8') }))
    .filter(({ text }) => !known.has(text));
  assert.ok(others.length > 10);
  for (const { file, text } of others) {
    const path = text.startsWith('import Config')
      ? 'config/runtime.exs'
      : file.endsWith('.ex')
        ? 'lib/my_app/thing.ex'
        : 'test/my_app/thing_test.exs';
    assert.deepEqual(findingsIn([{ path, text, what: '' }]), [], file);
  }
});

test('a decision without code explains why', () => {
  for (const option of Object.keys(recipes) as OptionId[]) {
    for (const [kind, { fits }] of Object.entries(kinds)) {
      if (!(option in fits)) continue;
      for (const runs of ['postgres', 'store', 'none']) {
        const { files, none } = codeForDecision(decisionFor(option, { kind, runs: [runs] }), emptyProject);
        assert.ok(files.length > 0 || /^\S.{10,}\.$/.test(none ?? ''), `${option} for ${kind} with ${runs}`);
      }
    }
  }
});

test('a five-node decision configures five Raft voters', () => {
  const { files } = codeForDecision(decisionFor('ra', { kind: 'inventory', nodes: 5 }), emptyProject);
  assert.match(files.find(({ path }) => path === 'config/runtime.exs')?.text ?? '', /must list the 5 members/);
  const deployed = codeForOption('ra', 'inventory', 'stock', emptyProject, { nodes: 5, platform: 'kubernetes' });
  assert.equal(deployed.files.find(({ path }) => path === 'rel/env.sh.eex')?.text.match(/@my-app-\d/g)?.length, 5);
});

test('only on-demand processes get an idle timeout', () => {
  for (const option of ['hash-ring', 'local-process'])
    for (const lives of ['on-demand', 'always', 'pinned']) {
      const [file] = codeForDecision(decisionFor(option, { kind: 'entity', lives }), emptyProject).files;
      assert.equal(file?.text.includes('@idle :infinity'), lives !== 'on-demand');
    }
});
