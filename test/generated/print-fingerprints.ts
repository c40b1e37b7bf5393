/** Prints the fingerprints of all cases as JSON. `fingerprintsAt` runs it in a copy of an earlier commit. */
import { cases } from './cases';
import { drillCases } from './drills';
import { fingerprintsOf } from './fingerprints';

console.log(JSON.stringify(await fingerprintsOf([...cases, ...drillCases])));
