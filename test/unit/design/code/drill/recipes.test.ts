/** The drill files that come with generated code. test/lab/drill-examples.test.ts runs one of them. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import test from 'node:test';
import { createExtractor } from '../../../../../core/elixir/extract';
import { changesFor, conflictIn } from '../../../../../design/code/changes';
import { codeForOption } from '../../../../../design/code/code';
import { drillPath } from '../../../../../design/code/drill/recipes';
import { recipes } from '../../../../../design/code/recipes';
import { decide, selectedOptionOf } from '../../../../../design/decide/decide';
import type { OptionId } from '../../../../../design/decide/ids';
import { generatedTests } from '../../../../../design/evaluate/listings';
import { documentMarkdown } from '../../../../../design/show/document';
import { reportOf } from '../../../../../design/show/report';
import { scenarios } from '../../../../../lab/drill/scenarios/index';
import { drillsIn } from '../../../../../server/src/lab-files/test-items';

const extract = await createExtractor();
const shop = { app: 'shop', dependencies: [], files: new Map() };
const path = 'test/netsplit/seat_holds.drill.exs';

const recipesWithDrill = (Object.keys(recipes) as OptionId[]).flatMap((option) =>
  Object.entries(recipes[option]).flatMap(([kind, recipe]) => {
    const template = typeof recipe === 'string' ? undefined : recipe.pieces.find(([file]) => file === drillPath)?.[1];
    return template === undefined ? [] : [{ option, kind, template }];
  }),
);

test('every drill template belongs to a recipe', () => {
  const files = readdirSync('design/code', { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.drill.exs'));
  assert.ok(files.length > 15);
  const unused = files.filter((file) => !recipesWithDrill.some(({ template }) => template === readFileSync(`design/code/${file}`, 'utf8')));
  assert.deepEqual(unused, []);
});

test('each generated drill file parses, has a check and a "Not promised" note, and calls only generated functions that exist', () => {
  for (const { option, kind } of recipesWithDrill) {
    const name = `${option} ${kind}`;
    const { files } = codeForOption(option, kind, 'Seat holds', shop);
    const text = files.find((file) => file.path === path)?.text ?? assert.fail(name);
    const facts = extract(path, text);
    const { drills, isBroken } = drillsIn(facts);
    assert.ok(!isBroken && drills.length > 0, name);
    assert.match(text, /^version\(6\)\n[\s\S]*^# Not promised: [\s\S]*^ {2}(?:observe|at_most_one|eventually|steps)\b/m, name);
    for (const [, list = ''] of text.matchAll(/scenarios\(\[(.*)\]\)/g))
      for (const scenario of list.split(', ')) assert.ok(scenario.slice(1).replaceAll('_', '-') in scenarios, `${name}: ${scenario}`);

    const defined = files
      .filter((file) => file.path.startsWith('lib/'))
      .flatMap((file) => extract(file.path, file.text).modules)
      .flatMap((module) => module.functions.filter((def) => def.kind === 'def').map((def) => ({ module: module.name, def })));
    for (const call of facts.exprs) {
      if (call.kind !== 'call' || !call.module?.startsWith('Shop.SeatHolds')) continue;
      const { length } = call.args;
      assert.ok(
        defined.some(
          ({ module, def }) => module === call.module && def.name === call.name && length >= def.minArity && length <= def.arity,
        ),
        `${name}: ${call.module}.${call.name}/${length}`,
      );
    }
  }
});

test('the drill of each key-value store checks the consistency level that the wizard states', () => {
  for (const option of ['ra', 'raft-groups', 'khepri', 'mnesia', 'delta-crdt'] as const) {
    const stated = selectedOptionOf(decide({ kind: 'state', option }))?.guarantee.consistency;
    const text = codeForOption(option, 'state', 'Seat holds', shop).files.find((file) => file.path === path)?.text ?? '';
    assert.equal(/^ {2}consistency\(:(\w+)\)$/m.exec(text)?.[1], stated === 'linearizable' ? stated : 'eventual', option);
  }
});

test('a drill file edited by the user is kept and causes no conflict', async () => {
  const changes = await changesFor(codeForOption('gossip', 'other', 'Seat holds', shop), async (file) =>
    file === path ? '# Mine.\n' : undefined,
  );
  assert.deepEqual([changes.differing.map((file) => file.path), changes.edited, conflictIn(changes)], [[path], [], undefined]);
});

test('a saved decision includes the command that runs its drill file', () => {
  const document = documentMarkdown(reportOf(decide({ kind: 'inventory', name: 'Seat holds', runs: ['none'] }), shop));
  assert.ok(document.includes(`\`netsplit drill ${path}\``));
  assert.doesNotMatch(document, /NETSPLIT_NODES/);
});

test('the command of a drill on Redis allows that host', () => {
  const [drill] = generatedTests(codeForOption('redis', 'lock', 'Seat holds', shop));
  assert.equal(drill?.command, `\`netsplit drill ${path} --allow-host localhost:6379\``);
});
