/** Generated code on the `:ra` and Khepri that CI has. `test:hex` runs the other cases, and all mutants. */
import test from 'node:test';
import { raEnv } from '../support/ra';
import { cases, isOfMnesia } from './cases';
import { runCase } from './run';

for (const one of cases) if (one.suite === 'ci' && !isOfMnesia(one)) test(one.name, (t) => runCase(t, one, raEnv, 'none'));
