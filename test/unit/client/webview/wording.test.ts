/** Messages shown in VS Code must not advise command-line flags. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import test from 'node:test';
import { flagsOfCommands } from '../../../../cli/src/options/known-names';
import { rewordEventForEditor } from '../../../../client/src/lab/events';
import { settingsOf } from '../../../../client/src/lab/settings';
import { verifyArguments } from '../../../../client/src/verify/settings';
import { haveAllFilesPassed, type VerifyReport, verificationOf } from '../../../../client/src/verify/verdict';
import { flagEquivalents, type MessageSource, rewordForEditor } from '../../../../client/webview/wording';
import { verifyVariables } from '../../../../core/lab/variables';
import { judge } from '../../../../lab/drill/judge/judge';
import { pictureOf } from '../../../../lab/drill/picture/picture';
import { failureCases } from '../../../support/drill-headlines';
import { messagesIn } from '../../../support/messages';
import { declaredSettings } from '../../../support/settings';

const tools = ['race', 'drill'] as const;
const flagsIn = (text: string, command: string) =>
  [...text.matchAll(/(?<![\w-])--([a-z][a-z-]*)/g)].flatMap(([flag, name = '']) => (flagsOfCommands[command]?.includes(name) ? flag : []));
const command = /netsplit [a-z]+ [^`.]*--[a-z]/;
const advice = 'Give the flag a wording in client/webview/wording.ts, and keep it out of what follows a colon in its sentence.';

test('every flag in a lab message has an editor wording', () => {
  const messages = ['lab', 'cli/src/lab', 'cli/src/race', 'cli/src/drill'].flatMap(messagesIn);
  assert.ok(messages.some(({ text }) => text.includes('--settle')));
  const left = messages.flatMap(({ file, text }) => {
    // Skip errors about flags and files that the user wrote in the `arguments` setting.
    if (/\/(?:options|flags)\.ts$/.test(file) && /^`--|`--render`/.test(text)) return [];
    if (/\/(?:next-command|unfinished|drill\/draft)\.ts$/.test(file)) return [];
    const own = tools.filter((tool) => file.includes(tool));
    return (own.length === 1 ? own : tools).flatMap((tool) => {
      const shown = rewordForEditor(text, tool);
      return flagsIn(shown, tool).length > 0 || command.test(shown) ? [`${file}: ${shown}`] : [];
    });
  });
  assert.deepEqual(left, [], `${advice}\n${left.join('\n')}`);
});

test('every flag in a diagnosis, the wizard or a rule page has an editor wording', () => {
  const pages = readdirSync('docs/rules').map((name) => ({ file: name, text: readFileSync(`docs/rules/${name}`, 'utf8') }));
  const messages = [...['doctor', 'design/decide', 'design/evaluate', 'client/src', 'core/teach'].flatMap(messagesIn), ...pages];
  const left = messages.flatMap(({ file, text }) => {
    const tool = tools.find((each) => file.startsWith(`${each}-`));
    const shown = rewordForEditor(text, tool);
    // Other programs have flags with the same names, so ignore code spans that hold a whole command.
    const isAdvised = file.startsWith('doctor') && flagsIn(shown.replace(/`[^-`][^`]*`/g, ''), 'doctor').length > 0 && /\.$/.test(shown);
    return command.test(shown) || isAdvised || (tool && flagsIn(shown, tool).length > 0) ? [`${file}: ${shown}`] : [];
  });
  assert.deepEqual(left, [], `${advice}\n${left.join('\n')}`);
});

test("in the editor, a drill's result and picture contain no flags, for every kind of failure", () => {
  for (const headline of Object.values(failureCases)) {
    const history = headline.history();
    const result = judge(history);
    const event = { type: 'finished', scenario: { ...result, picture: pictureOf(history, result) } } as never;
    assert.doesNotMatch(JSON.stringify(rewordEventForEditor(event, { tool: 'drill', args: [] })), /--[a-z]/);
  }
});

test('a flag is reworded as a drill or race file option, a setting or an editor command', () => {
  const cases: readonly (readonly [MessageSource | undefined, string, string])[] = [
    ['drill', 'It waited 12.1 s. Use --settle to wait longer.', 'It waited 12.1 s. Use `settle` in a drill file to wait longer.'],
    ['drill', 'Not watched: state. Use --observe and --write.', 'Not watched: state. Use `observe` and `write` in a drill file.'],
    ['drill', 'Try --scenario boot-together --repeat 10.', 'Try `scenarios [:boot_together]` and `repeat 10` in a drill file.'],
    [
      'drill',
      'Run it with --node-name a@x.y --node-name b@x.y --nodes 2, or not.',
      'Run it with `a@x.y` and `b@x.y` in the setting `netsplit.lab.nodeNames` and `nodes 2` in a drill file, or not.',
    ],
    ['drill', '--explore finds calls.', '“Explore the application” finds calls.'],
    ['drill', '--explore-without names it', 'the setting `netsplit.drill.exploreWithout` names it'],
    ['race', 'Allow it with --database-host db.', 'Allow it with `db` in the setting `netsplit.lab.databaseHosts`.'],
    ['race', 'Add --pause-in NAME.', 'Add `pause_in` in a race file.'],
    ['tests', 'Add `--pause-in NAME`.', 'Add the setting `netsplit.race.pauseIn`.'],
    ['tests', '--from-tests runs mix test.', '“Race the calls from the tests” runs mix test.'],
    [undefined, 'Run the script of `netsplit doctor --probe` there.', 'Run the script of “Copy the probe” there.'],
  ];
  for (const [run, text, shown] of cases) assert.equal(rewordForEditor(text, run), shown);
});

test("the user's own text and the flags of other programs are not reworded", () => {
  for (const text of [
    'Fix it so that `MIX_ENV=dev mix run --no-halt` keeps running.',
    'Start it with `--sname`, or with --constructor.',
    'Run `mix shop.seed --repeat 3`.',
    '"uses --nodes" was never true.',
    'The first answer: {:error, :use --nodes}.',
    'The setup fails.\n\n    Pass --nodes 3.',
    'a--nodes',
  ])
    assert.equal(rewordForEditor(text, 'drill'), text);
  const own = 'Use --settle to wait longer.';
  const failure = { message: own, steps: [{ text: own }], details: [`Shop crashed on node a: Wrong. ${own}`, own] };
  const event = (details: readonly string[], notes: readonly string[]) =>
    ({ type: 'finished', scenario: { name: own, notes, failures: [{ ...failure, details }] } }) as never;
  const shown = rewordForEditor(own, 'drill');
  assert.deepEqual(
    rewordEventForEditor(event(failure.details, [own]), { tool: 'drill', args: [] }),
    event([failure.details[0]!, shown], [shown]),
  );
});

test('an invalid-value error names the flag or the setting, whichever the user wrote', () => {
  const errorWith = (...args: string[]) =>
    rewordEventForEditor({ type: 'error', message: '`--max-rows` must be a number.' }, { tool: 'race', args });
  assert.deepEqual(errorWith('--max-rows', 'x'), { type: 'error', message: '`--max-rows` must be a number.' });
  assert.deepEqual(errorWith('--max-rows=x'), { type: 'error', message: 'the setting `netsplit.race.maxRows` must be a number.' });
});

test('each setting that is advised exists, needs a trusted workspace, and is passed as its flag', () => {
  const { capabilities } = JSON.parse(readFileSync('package.json', 'utf8'));
  for (const tool of tools) {
    for (const [flag, { setting }] of Object.entries(flagEquivalents[tool])) {
      if (!setting) continue;
      assert.ok(declaredSettings[`netsplit.${setting}`] && flagsOfCommands[tool]?.includes(flag), flag);
      assert.ok(capabilities.untrustedWorkspaces.restrictedConfigurations.includes(`netsplit.${setting}`), setting);
    }
    assert.deepEqual(settingsOf(tool, (setting) => declaredSettings[`netsplit.${setting}`]?.default).args, []);
  }
  const values: Record<string, unknown> = {
    'lab.databaseHosts': ['db', '--save'],
    'race.maxRows': 5,
    'race.maxSteps': 7,
    'race.arguments': ['--max-steps', '9'],
    'drill.serial': true,
  };
  const hosts = ['--database-host=db', '--database-host=--save'];
  assert.deepEqual(
    tools.map((tool) => settingsOf(tool, (setting) => values[setting]).args),
    [
      [...hosts, '--max-rows=5', '--max-steps', '9'],
      [...hosts, '--serial'],
    ],
  );
});

test('verify gets only the configured flags that it accepts, and the environment variables that the tests need', () => {
  // The `--write EXPR` of a drill shares only its name with the `--write FILE` of verify.
  for (const flag of tools.flatMap((tool) => flagsOfCommands[tool] ?? []))
    assert.equal(verifyArguments([`--${flag}`]).length > 0, flag !== 'write' && flagsOfCommands.verify?.includes(flag), flag);
  const args = ['--offline', '--history', 'h.json', '--nodes', '5', '--seed=1', '--offline'];
  assert.deepEqual(verifyArguments(args), ['--offline', '--nodes', '5']);
  const race = { MIX_ENV: 'ci', PGPORT: '1' };
  assert.deepEqual(verifyVariables(['race'], { race, drill: { A: 'a' } }), { env: race });
  assert.deepEqual(verifyVariables(['drill'], { race, drill: { A: 'a' } }), { env: { PGPORT: '1', A: 'a' } });
  assert.deepEqual(verifyVariables(tools, { race, drill: { ...race, PGPORT: '2' } }), { conflict: 'PGPORT' });
});

test('a verify verdict in the editor has no flags, sums up the default scenarios, and does not count a suppressed failure as passed', () => {
  const [failed, passed] = [{ status: 'failed' }, { status: 'passed' }];
  const report: VerifyReport = {
    findings: [],
    verdict: 'fixed',
    conclusion: 'Fixed.',
    reasons: [{ kind: 'note', message: 'kill: it did not settle. Use --settle to wait longer.' }],
    against: { ref: 'HEAD', commit: '1a2b3c4d5e' },
    checks: [
      { kind: 'race', name: 'silenced', before: failed, after: failed },
      { kind: 'default', name: 'boot', before: passed, after: passed },
      { kind: 'default', name: 'cut', before: failed, after: passed },
    ],
    tests: { after: { passed: 4, failed: 0 } },
  };
  const { reasons, checks } = verificationOf(report);
  assert.deepEqual(reasons, [{ message: 'Note: kill: it did not settle. Use `settle` in a drill file to wait longer.' }]);
  assert.deepEqual(checks.map(Object.values), [
    ['silenced', 'failed', 'failed'],
    ['Default scenarios', '1 failed, 1 passed', '2 passed'],
    ['Tests', 'not run', '4 passed'],
  ]);
  assert.equal(haveAllFilesPassed(report), false);
});
