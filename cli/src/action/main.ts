/** The steps `plan` and `run` of action.yml. */
import { readFileSync } from 'node:fs';
import { fencedCodeLines } from '../../../core/text/markdown';
import { Failure } from '../failure';
import { writePlan } from './plan';
import { runPlan } from './run';
import { addSummary, annotation } from './runner';

async function main([step, file = '']: readonly string[]): Promise<void> {
  if (step === 'plan') writePlan();
  else await runPlan(JSON.parse(readFileSync(file, 'utf8')));
}

main(process.argv.slice(2)).catch((error: Error) => {
  process.exitCode = 2;
  const message = error instanceof Failure ? error.message : String(error.stack);
  console.log(annotation('error', message));
  addSummary(['## Netsplit could not run', '', ...fencedCodeLines('text', message)].join('\n'));
});
