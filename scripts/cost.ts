// npm run cost: the CPU time of each suite and of the dearest test files, from the last run of each file.
import { tiniMissing } from '../test/support/machine/tini';
import { costReport, recordedCosts } from './testing/costs';

const costs = recordedCosts();
console.log(costs.length > 0 ? costReport(costs) : 'No CPU time is recorded. Run tests first.');
if (costs.length > 0 && tiniMissing()) console.log(`\nProcesses that outlive their parent are not counted: ${tiniMissing()}.`);
