/** VS Code's settings become the flags of the lab. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { flagsOfCommands } from '../../../../cli/src/options/known-names';
import { settingsOf } from '../../../../client/src/lab/settings';
import { verifyArguments } from '../../../../client/src/verify/settings';
import { labOptions } from '../../../../core/lab/options';
import { verifyVariables } from '../../../../core/lab/variables';
import { declaredSettings } from '../../../support/settings';

const tools = ['race', 'drill'] as const;

test('each setting that is advised exists, needs a trusted workspace, and is passed as its flag', () => {
  const { capabilities } = JSON.parse(readFileSync('package.json', 'utf8'));
  for (const tool of tools) {
    for (const [flag, { setting }] of Object.entries(labOptions[tool])) {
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
      ['--max-rows=5', ...hosts, '--max-steps', '9'],
      ['--serial', ...hosts],
    ],
  );
});

test('verify gets only the configured flags that it accepts, and the environment variables that the tests need', () => {
  // The `--write EXPR` of a drill shares only its name with the `--write FILE` of verify. The editor adds `--from-tests` itself.
  for (const flag of tools.flatMap((tool) => flagsOfCommands[tool] ?? []))
    assert.equal(
      verifyArguments([`--${flag}`]).length > 0,
      !['write', 'from-tests'].includes(flag) && flagsOfCommands.verify?.includes(flag),
      flag,
    );
  const args = ['--offline', '--history', 'h.json', '--nodes', '5', '--seed=1', '--offline'];
  assert.deepEqual(verifyArguments(args), ['--offline', '--nodes', '5']);
  const race = { MIX_ENV: 'ci', PGPORT: '1' };
  assert.deepEqual(verifyVariables(['race'], { race, drill: { A: 'a' } }), { env: race });
  assert.deepEqual(verifyVariables(['drill'], { race, drill: { A: 'a' } }), { env: { PGPORT: '1', A: 'a' } });
  assert.deepEqual(verifyVariables(tools, { race, drill: { ...race, PGPORT: '2' } }), { conflict: 'PGPORT' });
});
