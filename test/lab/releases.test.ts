/** The race files and drill files of each release still run. */
import test from 'node:test';
import { check, contractOf, releases } from '../releases/contract';
import { cacheHome } from '../support/lab';

for (const release of releases)
  for (const call of contractOf(release).calls.filter(({ needsElixir }) => needsElixir))
    test(`${release}: ${call.args}`, (t) => check(t, release, call, { XDG_CACHE_HOME: cacheHome }));
