/** The tool `race`: its arguments as a command line. See docs/lab.md. */
import { Failure } from '../failure';
import { type Call, type LabRequest, runLab } from './lab';
import { raceAnswer } from './race-answer';

export interface RaceRequest extends LabRequest {
  readonly setup?: string | undefined;
  readonly calls?: readonly string[] | undefined;
  readonly observe?: string | undefined;
  readonly fromTests?: boolean | undefined;
  readonly since?: string | undefined;
  readonly noCrashes?: boolean | undefined;
  readonly findFixes?: boolean | undefined;
}

export async function race(request: RaceRequest, call: Call): Promise<string> {
  const { setup, calls, observe, files, fromTests, since, noCrashes, findFixes } = request;
  if (calls && (files || fromTests)) throw new Failure('`calls` cannot be combined with `files` or `fromTests`.');
  if (!calls && (setup || observe)) throw new Failure('`setup` and `observe` require `calls`.');
  if (since !== undefined && !fromTests) throw new Failure('`since` requires `fromTests`.');
  const args = [
    'race',
    ...(fromTests ? ['--from-tests'] : []),
    ...(since === undefined ? [] : [`--changed-since=${since}`]),
    ...(noCrashes ? ['--no-crashes'] : []),
    ...(findFixes ? ['--diff'] : []),
    ...(setup ? [`--setup=${setup}`] : []),
    ...(calls ?? []).map((expression) => `--call=${expression}`),
    ...(observe ? [`--observe=${observe}`] : []),
  ];
  return runLab(args, request, call, raceAnswer);
}
