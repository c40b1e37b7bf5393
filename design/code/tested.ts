/** Says how each recipe is tested, for the design page, the terminal and the saved evaluation. */
import type { OptionId } from '../decide/ids';
import { recipes } from './recipes';
import suites from './suites.json';
import type { TestCoverage } from './types';

/** What the suites' lists of `suites.json` mean, the strongest first. `npm run generate` writes them from the tests. */
const coverageByList: readonly (readonly [readonly string[], TestCoverage])[] = [
  [suites.ci.drills, { level: 'nodes', text: 'Netsplit’s CI fault-tests this on real nodes.' }],
  [suites.hex.drills, { level: 'library', text: 'This template was fault-tested on real nodes, outside Netsplit’s CI.' }],
  [suites.ci.runs, { level: 'nodes', text: 'Netsplit’s CI runs it, without fault tests.' }],
  [suites.hex.runs, { level: 'library', text: 'This template was tested with the real libraries, outside Netsplit’s CI.' }],
  [suites.sql, { level: 'postgres', text: 'Netsplit’s CI runs its SQL on PostgreSQL, with stand-ins for its libraries.' }],
  [suites.otp, { level: 'nodes', text: 'Netsplit’s CI runs it, without fault tests.' }],
  [suites.standIns, { level: 'compiled', text: 'Netsplit’s CI runs it with stand-ins for its libraries.' }],
];

const compiledOnly: TestCoverage = { level: 'compiled', text: 'Netsplit’s CI only compiles it.' };

/** The clients of services that no suite can start. */
const untestedByPackage: Readonly<Record<string, string>> = {
  broadway_kafka: 'Untested on a current Kafka.',
  ex_aws_dynamo: 'Untested on DynamoDB: it ran only on an emulator.',
  ex_aws_s3: 'Untested on S3: it ran only on MinIO.',
};

/** Returns a warning if code that needs these packages has never run on its real service. */
export function untestedServiceText(packages: readonly string[]): string | undefined {
  return packages.map((name) => untestedByPackage[name]).find((text) => text !== undefined);
}

/** `key` is a key of the option's recipes. */
export function coverageOf(option: OptionId, key: string): TestCoverage {
  const recipe = recipes[option][key];
  const untested = typeof recipe === 'object' && untestedServiceText(recipe.needs);
  if (untested) return { level: 'compiled', text: untested };
  return coverageByList.find(([list]) => list.includes(`${option} ${key}`))?.[1] ?? compiledOnly;
}
