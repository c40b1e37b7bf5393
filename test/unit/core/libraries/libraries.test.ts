import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import test from 'node:test';
import { emptySources } from '../../../../core/analysis/sources/project-sources';
import { createExtractor } from '../../../../core/elixir/extract';
import { functionsWhere, libraryFunctionOf, packageOf } from '../../../../core/libraries/functions';
import { hasQuorum, majority, quorumTable, recommendedVoters, toleratedFailures } from '../../../../core/libraries/quorum';
import { compareVersions } from '../../../../core/libraries/versions';
import { lint } from '../../../../core/lint/linter';
import { buildProject } from '../../../../core/project/build';
import { reviewProject } from '../../../../core/review/review';
import { rules } from '../../../../core/rules';
import { lessonAt } from '../../../../core/teach/teach';
import { codeForOption } from '../../../../design/code/code';
import { recipes } from '../../../../design/code/recipes';
import { options } from '../../../../design/decide/options';
import { parsedProject } from '../../../support/project';

/** The rows of exports.tsv: library, version, module, function, arity. */
const rows = readFileSync('core/libraries/exports.tsv', 'utf8')
  .trimEnd()
  .split('\n')
  .slice(1)
  .map((row) => row.split('\t'));

test("a library's description and its newest exports are for the same version", () => {
  for (const name of ['delta_crdt', 'horde', 'phoenix_pubsub', 'ra']) {
    const version = packageOf(name)?.version ?? '';
    const newest = rows.filter(([library]) => library === name).at(-1)?.[1];
    assert.ok(newest !== undefined && version.startsWith(newest), `${name} ${version}: its functions are those of ${newest}`);
  }
});

test('every function of a known library that the advice mentions exists', () => {
  const modules = new Set(rows.map(([, , module]) => module));
  const functions = new Set(rows.flatMap(([, , module, name, arity]) => [`${module}.${name}`, `${module}.${name}/${arity}`]));
  const texts = ['core/libraries', 'design/decide', 'design/decide/options', 'design/decide/kinds'].flatMap((folder) =>
    readdirSync(folder).flatMap((file) => (/\.(?:ts|md)$/.test(file) ? readFileSync(`${folder}/${file}`, 'utf8') : [])),
  );
  const named = texts.flatMap((text) =>
    [...text.matchAll(/`((?::[a-z_]+|[A-Z]\w*(?:\.[A-Z]\w*)*)\.[a-z_]\w*[?!]?(?:\/\d+)?)\b/g)].flatMap(([, name]) => name ?? []),
  );
  const known = named.filter((name) => modules.has(name.slice(0, name.lastIndexOf('.'))));
  assert.ok(known.length > 5, String(known));
  assert.deepEqual(
    known.filter((name) => !functions.has(name)),
    [],
  );
});

const extract = await createExtractor();

/** Returns the review, hover text and finding ids for a project that locks one package and contains `body`. */
function analyseWithPackage(name: string, version: string, body: string) {
  const mix = `defmodule App.MixProject do\n  use Mix.Project\n  def project, do: [app: :app, deps: [{:${name}, ">= 0.0.0"}]]\nend\n`;
  const file = extract('lib/a.ex', `defmodule A do\n  def f(x) do\n    ${body}\n  end\nend\n`);
  const texts = new Map([['mix.lock', `%{\n  "${name}": {:hex, :${name}, "${version}", "0", [:mix], [], "hexpm", "0"},\n}\n`]]);
  const project = parsedProject({ texts, facts: [extract('mix.exs', mix), file] });
  return {
    review: reviewProject({ project, name: 'app', findings: [], textOf: () => file.text }),
    hover: lessonAt(file, file.text.indexOf(body) + 1, project)?.text ?? '',
    found: lint(file, { rules, context: { rpcWrappers: [], project }, levelOf: ({ severity }) => severity }).findings.map(
      ({ rule }) => rule.id,
    ),
  };
}

test("a library function's description can depend on its arity", () => {
  const taken = (arity: number) => libraryFunctionOf({ module: 'Swarm', name: 'register_name', arity })?.taken;
  assert.deepEqual([2, 4].map(taken), [':no', '{:error, reason}']);
  const name = (arity: number) => libraryFunctionOf({ module: ':syn', name: 'register', arity })?.name;
  assert.deepEqual([1, 2, 3, 4].map(name), [undefined, 0, 1, 1]);
});

test("the locked version selects a function's description, in the review and in the rules", () => {
  const [old, current] = ['2.1.4', '3.3.0'].map((version) =>
    analyseWithPackage('syn', version, ':syn.register(:first, :second, System.monotonic_time())'),
  );
  assert.equal(old?.review.parts[0]?.items[0]?.name, '`:first`');
  assert.equal(current?.review.parts[0]?.items[0]?.name, '`:second`');
  assert.ok(old.found.includes('clock-monotonic-shared'));
  assert.ok(!current.found.includes('clock-monotonic-shared'));
});

// syn is excluded: its generated code adds a conflict resolver, which changes how a partition ends.
for (const [option, name, body] of [
  ['horde', 'horde', '{Horde.DynamicSupervisor, name: Jobs, members: :auto}'],
  ['delta-crdt', 'delta_crdt', 'DeltaCrdt.start_link(DeltaCrdt.AWLWWMap)'],
  ['ra', 'ra', ':ra.start_server(:default, x)'],
  ['khepri', 'khepri', ':khepri.put(:khepri.start(), x)'],
] as const) {
  test(`the design, the hover and the review use the same library description: ${name}`, () => {
    const { file, version = '', requirement } = packageOf(name) ?? assert.fail();
    const { partition } = file.parts?.[0] ?? assert.fail();
    const { review, hover } = analyseWithPackage(name, version, body);
    // The generated Raft code has its own timeouts and errors.
    const own = option === 'ra' || option === 'khepri' ? { minority: options[option].partition.minority } : {};
    assert.deepEqual(options[option].partition, { ...partition, ...own });
    assert.equal(review.parts[0]?.partition, partition);
    for (const sentence of Object.values(partition)) assert.ok(hover.includes(sentence), hover);
    const { dependencies } = codeForOption(option, 'other', 'thing', { app: 'app', dependencies: [], files: new Map() });
    assert.equal(dependencies.find((each) => each.name === name)?.requirement, requirement ?? assert.fail());
  });
}

test('generated code requires no package version newer than the described one', () => {
  const needed = Object.values(recipes).flatMap((kinds) =>
    Object.values(kinds).flatMap((recipe) => (typeof recipe === 'string' ? [] : (recipe.needs ?? []))),
  );
  assert.ok(needed.length > 20);
  for (const name of needed) {
    const { requirement = '', version } = packageOf(name) ?? {};
    const lowest = /\d[\d.]*/.exec(requirement)?.[0] ?? assert.fail(name);
    assert.ok(compareVersions(lowest, version ?? lowest) <= 0, name);
  }
});

test('the review rates an undescribed cluster package as unknown, not as low risk', () => {
  const said = (name: string) =>
    analyseWithPackage(name, '1.0.0', 'x')
      .review.answers.map(({ summary }) => summary)
      .join('\n');
  assert.match(said('libcluster'), /Not rated: no cause of split brain was recognised/);
  assert.doesNotMatch(said('raft_fleet'), /Not rated|Low/);
  assert.match(said('raft_fleet'), /Unknown for `raft_fleet`/);
});

test('the review does not parse files that lack library keywords', () => {
  const read: string[] = [];
  const texts = new Map([
    ['lib/a.ex', 'defmodule A do\n  def f(n), do: :rpc.call(n, B, :g, [])\nend\n'],
    ['lib/b.ex', 'defmodule B do\n  def g, do: Enum.sum([1])\nend\n'],
  ]);
  const sources = emptySources((path, ...rest) => {
    read.push(path);
    return extract(path, ...rest);
  }).with(texts);
  const project = buildProject({ root: '', texts: new Map(), sources });
  assert.equal(reviewProject({ project, name: 'app', findings: [], textOf: (path) => texts.get(path) }).parts.length, 1);
  assert.deepEqual(read, ['lib/a.ex']);
});

test('the table of docs/contributing/libraries.md names rows and rules that exist', () => {
  const lines = readFileSync('docs/contributing/libraries.md', 'utf8')
    .split('\n')
    .map((line) => line.split('|'));
  const column = (at: number) => lines.flatMap((cells) => (cells.length === 6 ? (cells[at]?.match(/(?<=`)\w[\w -]+(?=`)/g) ?? []) : []));
  assert.ok(column(2).length > 10);
  for (const does of column(2)) assert.ok(functionsWhere((row) => row.does === does).length > 0, does);
  for (const name of column(4))
    assert.ok(
      rules.some(({ id }) => id === name),
      name,
    );
});

test('majority and toleratedFailures are correct for each cluster size', () => {
  assert.deepEqual([1, 2, 3, 4, 5, 6, 7].map(majority), [1, 2, 2, 3, 3, 4, 4]);
  assert.deepEqual([1, 2, 3, 4, 5, 6, 7].map(toleratedFailures), [0, 0, 1, 1, 2, 2, 3]);
  for (let n = 1; n <= 100; n++) assert.ok(2 * majority(n) > n && !hasQuorum(Math.floor(n / 2), n));
});

test('invalid cluster sizes never have a quorum', () => {
  for (const n of [0, -1, 2.5, Number.NaN, Number.POSITIVE_INFINITY, 2 ** 60]) {
    assert.ok(Number.isNaN(majority(n)) && Number.isNaN(toleratedFailures(n)) && Number.isNaN(recommendedVoters(n)), String(n));
    assert.equal(hasQuorum(5, n), false);
    assert.deepEqual(quorumTable([n]), []);
  }
});

test('the recommended voter count is odd from three nodes up, and at most five or the node count', () => {
  assert.deepEqual([1, 2, 3, 4, 5, 6, 7, 120].map(recommendedVoters), [1, 2, 3, 3, 5, 5, 5, 5]);
  assert.match(quorumTable([2])[0]!.note, /third voter/);
  assert.match(quorumTable([4])[0]!.note, /no more failures than 3/);
});
