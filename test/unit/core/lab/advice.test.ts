/** Each front end words an option in its own terms. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import test from 'node:test';
import { flagsOfCommands } from '../../../../cli/src/options/known-names';
import {
  bothOptions,
  command,
  forAssistant,
  forEditor,
  frontEnds,
  option,
  options,
  quotedOption,
  whichLists,
  withCommandsFor,
} from '../../../../core/lab/advice';
import { judge } from '../../../../lab/drill/judge/judge';
import { pictureOf } from '../../../../lab/drill/picture/picture';
import { fenceAdvice } from '../../../../lab/history/fence';
import { saidTo } from '../../../support/audience';
import { failureCases } from '../../../support/drill-headlines';
import { messagesIn } from '../../../support/messages';

test('an option is a flag, a keyword, setting or button, or a parameter', () => {
  const cases: readonly (readonly [string, () => string, ...string[]])[] = [
    ['drill', () => option('settle'), '--settle', '`settle` in a drill file', '`settle`'],
    [
      'drill',
      () => bothOptions('observe', 'write'),
      '--observe and --write',
      '`observe` and `write` in a drill file',
      '`observe` and `write`',
    ],
    [
      'drill',
      () => options({ scenario: 'boot-together', repeat: 10 }),
      '--scenario boot-together --repeat 10',
      '`scenarios [:boot_together]` and `repeat 10` in a drill file',
      '`scenarios: ["boot-together"], repeat: 10`',
    ],
    [
      'drill',
      () => options({ 'node-name': ['a@x', 'b@x'], nodes: 2 }),
      '--node-name a@x --node-name b@x --nodes 2',
      '`a@x` and `b@x` in the setting `netsplit.lab.nodeNames` and `nodes 2` in a drill file',
      '`nodeNames: ["a@x","b@x"], nodes: 2`',
    ],
    ['drill', () => option('explore'), '--explore', '“Explore the application”', '`explore`'],
    [
      'drill',
      () => option('at-most-one', 'A.b(1, 2)'),
      "--at-most-one 'A.b(1, 2)'",
      '`at_most_one` in a drill file',
      '`atMostOne: "A.b(1, 2)"`',
    ],
    [
      'race',
      () => option('database-host', 'db'),
      '--database-host db',
      '`db` in the setting `netsplit.lab.databaseHosts`',
      '--database-host db (only on the user’s command line)',
    ],
    ['race', () => option('accept', 'none'), '--accept none', '`none` in the setting `netsplit.race.accept`', '`accept: ["none"]`'],
    ['verify', () => quotedOption('no-tests'), '`--no-tests`', '--no-tests (on the command line)', '`tests: false`'],
    ['verify', () => option('call'), '--call', 'a race file', '`race` with `calls`'],
    [
      'race',
      () => command('drill', '--from-tests'),
      '`netsplit drill --from-tests`',
      '“Run the tests on two nodes”',
      '`drill` with `fromTests`',
    ],
    ['race', () => whichLists('--format json'), ', which --format json lists', '', ''],
  ];
  for (const [tool, advice, ...expected] of cases)
    assert.deepEqual(
      frontEnds.map((frontEnd) => saidTo(frontEnd, tool, advice)),
      expected,
    );
});

test('races from the tests have no file, so VS Code names the setting', () => {
  const said = (isFromTests: boolean) => saidTo('editor', 'race', () => option('pause-in', 'NAME'), isFromTests);
  assert.deepEqual([said(false), said(true)], ['`pause_in` in a race file', 'the setting `netsplit.race.pauseIn`']);
});

test('a value that looks like a flag stays a value', () => {
  assert.equal(
    saidTo('editor', 'race', () => fenceAdvice([{ target: 'run --nodes', program: '--nodes' }])),
    'If the lab may really use that, pass `--nodes` in the setting `netsplit.lab.allowPrograms`. An allowed program is not fenced.',
  );
});

test('in shared Markdown, only a code span that names a command or a flag is worded', () => {
  assert.equal(
    forEditor('Run `netsplit doctor --probe`, or raise `--settle`.', 'drill'),
    'Run “Copy the probe”, or raise `settle` in a drill file.',
  );
  assert.equal(forAssistant('See `netsplit explain pg-misuse`.', 'check'), 'See `explain_rule` with `rule: "pg-misuse"`.');
  for (const text of [
    'Use --settle, or netsplit verify.',
    'Run `mix shop.seed --repeat 3`, with `--sname` or `--constructor`.',
    '```elixir\n# `netsplit verify`\n```',
  ])
    assert.deepEqual([forEditor(text, 'drill'), forAssistant(text, 'drill')], [text, text]);
});

test('an error names the flag or the setting, whichever the user wrote', () => {
  const errorWith = (...typed: string[]) =>
    withCommandsFor({ frontEnd: 'editor', command: 'race', typed }, '`--max-rows` must be a number.');
  assert.equal(errorWith('--max-rows', 'x'), '`--max-rows` must be a number.');
  assert.equal(errorWith('--max-rows=x'), 'the setting `netsplit.race.maxRows` must be a number.');
});

test('no sentence of the lab spells out a flag', () => {
  const names = new Set(['race', 'drill', 'verify'].flatMap((tool) => flagsOfCommands[tool] ?? []));
  // These are for terminals alone, or belong to `mix test`.
  const allowed = /--explore-list shows|--seed 0/;
  const spelled = messagesIn('lab').filter(
    ({ text }) =>
      !allowed.test(text) &&
      [...text.matchAll(/(?:^|[ `(])--([a-z][a-z-]*)/g)].some(
        ([, name = '']) =>
          names.has(name) && /[a-z] [a-z]+ [a-z]/.test(text.replace(/--format json|--history/g, '')) && !/^(?:format|history)$/.test(name),
      ),
  );
  assert.deepEqual(spelled, [], 'Use `option` of core/lab/advice.ts.');
});

test("outside a terminal, a drill's result and picture have no flags, for every kind of failure", () => {
  for (const frontEnd of ['editor', 'assistant'] as const)
    for (const history of Object.values(failureCases).map((each) => each.history()))
      assert.doesNotMatch(JSON.stringify(saidTo(frontEnd, 'drill', () => [judge(history), pictureOf(history, judge(history))])), /--[a-z]/);
});

test('in VS Code, a diagnosis, the wizard and a rule page name a flag only as one of the command line', () => {
  const pages = readdirSync('docs/rules').map((name) => ({ file: name, text: readFileSync(`docs/rules/${name}`, 'utf8') }));
  const messages = [...['doctor', 'design/decide', 'design/evaluate', 'client/src', 'core/teach'].flatMap(messagesIn), ...pages];
  const left = messages.flatMap(({ file, text }) => {
    const tool = ['race', 'drill'].find((each) => file.startsWith(`${each}-`));
    const shown = forEditor(text, tool).replace(/`[^`]+` \(on the command line\)/g, '');
    const flags = [...shown.matchAll(/(?<![\w-])--([a-z][a-z-]*)/g)].filter(
      ([, name = '']) => tool && flagsOfCommands[tool]?.includes(name),
    );
    return /netsplit [a-z]+ [^`.]*--[a-z]/.test(shown) || flags.length > 0 ? `${file}: ${flags.join(' ') || shown}` : [];
  });
  assert.deepEqual(left, []);
});
