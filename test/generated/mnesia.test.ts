/** CI's cases for Mnesia. A file runs its cases one at a time, so these have their own. */
import test from 'node:test';
import { raEnv } from '../support/ra';
import { cases, isOfMnesia } from './cases';
import { runCase } from './run';

for (const one of cases) if (one.suite === 'ci' && isOfMnesia(one)) test(one.name, (t) => runCase(t, one, raEnv, 'none'));
