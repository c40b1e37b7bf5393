/** Tests how `$(NAME)` is read in a container's `command`, `args` and `env`. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { launchesOf } from '../../../../../core/project/formation/launch';
import { displayText } from '../../../../../core/project/platforms/values';
import { assertReported, type Files, projectOf } from '../../../../support/formation';

const address = { name: 'OWN_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } };

function filesWith(container: object, image = ''): Files {
  const containers = [{ name: 'shop', image: 'shop', env: [address, { name: 'app.name', value: 'shop' }], ...container }];
  return {
    'mix.exs': 'defmodule Shop.MixProject do\n  use Mix.Project\n  def project, do: [app: :shop]\nend\n',
    Dockerfile: `FROM elixir\nCOPY . .\nRUN mix release\n${image}`,
    'k8s/app.yaml': `kind: Deployment\nmetadata: {name: shop}\nspec:\n  replicas: 3\n  template:\n    spec:\n      containers: ${JSON.stringify(containers)}\n`,
  };
}

function nameIn(container: object, image?: string): string {
  const [launch] = launchesOf(projectOf(filesWith(container, image)));
  assert.ok(launch);
  return displayText(launch.start.flag('-name')?.value ?? launch.start.lookUp('RELEASE_NODE'));
}

const direct = (name: string) => ({ command: ['elixir'], args: ['--name', name, '-S', 'mix', 'run', '--no-halt'] });
const script = (name: string) => `RELEASE_NODE=${name} exec bin/shop start`;
const shell = (name: string) => ({ command: ['sh', '-c'], args: [script(name)] });
const secret = { envFrom: [{ secretRef: { name: 'shop' } }] };

test('a defined variable is replaced, also within single quotes', () => {
  for (const container of [direct('$(app.name)@$(OWN_IP)'), shell('$(app.name)@$(OWN_IP)'), shell("'shop@$(OWN_IP)'")])
    assert.equal(nameIn(container), 'shop@<pod IP>');
  assert.equal(nameIn({ args: [script('shop@$(OWN_IP)')] }, 'ENTRYPOINT ["sh", "-c"]\n'), 'shop@<pod IP>');
});

test('an undefined or escaped reference stays, and only a shell runs it', () => {
  assert.equal(nameIn(direct('shop@$(OTHER)'), 'ENV OTHER=a\n'), 'shop@$(OTHER)');
  assert.equal(nameIn(direct('shop@$$(OWN_IP)')), 'shop@$(OWN_IP)');
  assert.equal(nameIn(shell('shop@$(OTHER)')), 'shop@<output of OTHER>');
  assert.equal(nameIn(shell('shop@$$(OWN_IP)')), 'shop@<output of OWN_IP>');
  assert.equal(nameIn(shell('shop@$(hostname -i)')), 'shop@<IP address>');
  assertReported(filesWith(direct('shop@$(OTHER)')), 'invalid-node-name');
});

test('a Secret may define a variable, but not the name of a command', () => {
  assert.match(nameIn({ ...direct('shop@$(OTHER)'), ...secret }), /^shop@\$\{OTHER\}$/);
  assert.equal(nameIn({ ...shell('shop@$(hostname)'), ...secret }), 'shop@<pod name>');
});

test('a value in `env` takes only the variables above it, and `$$` escapes', () => {
  const node = (value: string) => ({ name: 'RELEASE_NODE', value });
  assert.equal(nameIn({ env: [address, node('shop@$(OWN_IP)')] }), 'shop@<pod IP>');
  assert.equal(nameIn({ env: [node('shop@$(OWN_IP)'), address] }), 'shop@$(OWN_IP)');
  assert.equal(nameIn({ env: [address, node('shop@$$(OWN_IP)')] }), 'shop@$(OWN_IP)');
});
