/** Generated code on current libraries: each case of test/generated with its mutants, and each drill that the wizard writes. */
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { describe, test } from 'node:test';
import { cases } from '../generated/cases';
import { drillCases } from '../generated/drills';
import { runCase } from '../generated/run';
import { hexEnv, prepareLibraries } from './project';

const ERL_LIBS = process.env.NETSPLIT_HEX_LIBS ?? path.join(prepareLibraries(), '_build/test/lib');

describe('generated code', { concurrency: availableParallelism() + 2 }, () => {
  for (const one of [...cases, ...drillCases]) test(one.name, (t) => runCase(t, one, { ...hexEnv, ERL_LIBS }));
});
