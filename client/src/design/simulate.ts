/** The command that opens the partition simulator. */
import { type ExtensionContext, env } from 'vscode';
import { toFile } from '../../../design/simulate/file/format';
import { parseScenario } from '../../../design/simulate/parse';
import { scenarioOrPreset } from '../../../design/simulate/scenario-for';
import { showOutcome } from '../ui/outcome';
import { openSimulator } from './design-page';

/** The optional argument of `netsplit.simulate`. */
export interface SimulateArgument {
  /** The id of a built-in scenario or preset, as for `netsplit simulate`. */
  readonly preset?: string;
  /** A scenario in the JSON file format. Takes precedence over `preset`. */
  readonly scenario?: unknown;
  /** Replaces the scenario's seed. */
  readonly seed?: number;
  /** Copies the scenario to the clipboard instead of opening it. */
  readonly copy?: boolean;
  /** Opens the simulator instead of copying, even if `copy` is set. */
  readonly play?: boolean;
}

/** Opens the simulator, or copies a scenario to the clipboard, as the `SimulateArgument` specifies. */
export async function simulate(context: ExtensionContext, argument?: unknown): Promise<void> {
  const { preset, scenario: given, seed, copy, play }: SimulateArgument = typeof argument === 'object' && argument !== null ? argument : {};
  if (given === undefined && preset === undefined) return openSimulator(context);
  const named = given === undefined ? scenarioOrPreset(String(preset)) : undefined;
  if (given === undefined && named === undefined) return showOutcome({ done: false, text: `There is no scenario named ${preset}.` });
  const input = named ? toFile(named) : given;
  const parsed = parseScenario(seed !== undefined && typeof input === 'object' ? { ...input, seed } : input);
  if ('errors' in parsed) {
    const errors = parsed.errors.slice(0, 3).map(({ path, message }) => (path === '' ? `${message}.` : `${path}: ${message}.`));
    return showOutcome({ done: false, text: `The scenario is invalid. ${errors.join(' ')}` });
  }
  if (copy !== true || play === true) return openSimulator(context, parsed.scenario);
  await env.clipboard.writeText(`${JSON.stringify(toFile(parsed.scenario), null, 2)}\n`);
  return showOutcome({ done: true, text: 'Copied the scenario as JSON.' });
}
