/** Generated code on current libraries: each case of test/generated with its mutants, and each drill that the wizard writes. */
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { describe, test } from 'node:test';
import { cases } from '../generated/cases';
import { drillCases } from '../generated/drills';
import { fingerprintsOf } from '../generated/fingerprints';
import { runCase } from '../generated/run';
import { fingerprintsAt, leftOutText, type Selected, selectChanged } from '../generated/since';
import { hexEnv, prepareLibraries } from './project';

const all = [...cases, ...drillCases];
const { NETSPLIT_SINCE: since, MUTANTS: mutants } = process.env;
const selected: readonly Selected[] = since ? selectChanged(all, fingerprintsAt(since), await fingerprintsOf(all)) : all;
if (since) console.log(leftOutText(all, selected));
for (const { name } of all) if (!selected.some((one) => one.name === name)) test(name, { skip: `unchanged since ${since?.slice(0, 8)}` });

if (selected.length > 0) {
  const ERL_LIBS = process.env.NETSPLIT_HEX_LIBS ?? path.join(prepareLibraries(), '_build/test/lib');

  describe('generated code', { concurrency: availableParallelism() + 2 }, () => {
    for (const one of selected) test(one.name, (t) => runCase(t, one, { ...hexEnv, ERL_LIBS }, mutants ?? (one.onlyMutants && 'only')));
  });
}
