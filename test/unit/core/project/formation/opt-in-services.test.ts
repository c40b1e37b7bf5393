/** A Compose service that starts only with its profile shares the cluster's cookie only if a topology names it. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Files, formationIn } from '../../../../support/formation';
import { base, gossip, topology } from './files';

const service = (name: string, cookie: string, more = '', variables = '') =>
  `  ${name}: {build: ., ${more} environment: {${variables} RELEASE_COOKIE: ${cookie}, RELEASE_DISTRIBUTION: name, RELEASE_NODE: shop@${name}.internal}}`;

const [a, b, optIn] = [service('a', 'one'), service('b', 'one'), service('e2e', 'two', 'profiles: [e2e],')];
const listing = (...names: readonly string[]) => topology('Epmd', `hosts: [${names.map((name) => `:"shop@${name}.internal"`)}]`);

/** The lines of the Compose file with a cookie mismatch. The first service is on line 2. */
const mismatchesIn = (files: Files, ...services: readonly string[]) =>
  formationIn({ ...base, ...files, 'compose.yaml': `services:\n${services.join('\n')}\n` })
    .contradictions.filter(({ id }) => id === 'cookies-differ')
    .map(({ place }) => place.line);

test('an opt-in service that no topology names may have its own cookie, wherever it is declared', () => {
  for (const discovery of [gossip, listing('a', 'b')]) {
    assert.deepEqual(mismatchesIn(discovery, a, b, optIn), []);
    assert.deepEqual(mismatchesIn(discovery, optIn, a, b), []);
  }
});

test('it is reported if a list of hosts names it, in the code or in a variable', () => {
  assert.deepEqual(mismatchesIn(listing('a', 'b', 'e2e'), a, b, optIn), [4]);
  const fromVariable = topology('Epmd', 'hosts: System.fetch_env!("HOSTS") |> String.split(",") |> Enum.map(&String.to_atom/1)');
  const dialling = (hosts: string) => [
    service('a', 'one', '', `HOSTS: "${hosts}",`),
    service('e2e', 'two', 'profiles: [e2e],', `HOSTS: "${hosts}",`),
  ];
  assert.deepEqual(mismatchesIn(fromVariable, ...dialling('shop@a.internal,shop@e2e.internal')), [3]);
  assert.deepEqual(mismatchesIn(fromVariable, ...dialling('shop@a.internal')), []);
});

test('it is reported if its profile is selected, or if every node needs the profile', () => {
  assert.deepEqual(mismatchesIn({ ...gossip, '.env': 'COMPOSE_PROFILES=e2e\n' }, a, b, optIn), [4]);
  assert.deepEqual(mismatchesIn(gossip, service('a', 'one', 'profiles: [e2e],'), optIn), [3]);
});

test('it hides no mismatch between the other services', () => {
  assert.deepEqual(mismatchesIn(gossip, optIn, a, service('b', 'two')), [4]);
});
