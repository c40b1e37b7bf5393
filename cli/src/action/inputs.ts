/** Reads and validates the inputs of action.yml, before any command runs. */
import { labOptions } from '../../../core/lab/options';
import { flags as checkFlags } from '../check/options';
import { Failure } from '../failure';
import { readRunOptions, sharedLabFlags } from '../lab/flags';
import { asChoice, type ParsedArguments, parseArguments } from '../options/arguments';
import { splitShellWords } from './words';

const commandNames = ['check', 'race', 'drill'] as const;

export type CommandName = (typeof commandNames)[number];

export interface Inputs {
  readonly directory: string;
  readonly commands: readonly { readonly name: CommandName; readonly parsed: ParsedArguments }[];
  /** Empty, or `I/N`. */
  readonly shard: string;
  readonly changedSince: string;
}

const flagsByCommand = {
  check: checkFlags,
  race: { ...labOptions.race, ...sharedLabFlags },
  drill: { ...labOptions.drill, ...sharedLabFlags },
};

/** The flags that the action sets, and what to use instead. */
const reservedFlags = {
  shard: 'the input `shard`',
  'changed-since': 'the input `changed-since`',
  html: 'the output `picture`',
  history: 'the output `reports`',
  format: '`--output-file FORMAT:PATH`',
};

export function readInputs(textOf: (input: string) => string): Inputs {
  const read = <T>(input: string, parse: (text: string) => T): T => {
    try {
      return parse(textOf(input).trim());
    } catch (error) {
      throw error instanceof Failure ? new Failure(`The input \`${input}\`: ${error.message}`) : error;
    }
  };
  // Case-insensitive, like comparisons in GitHub's expressions.
  const isOn = (input: string) => read(input, (text) => asChoice(text.toLowerCase(), ['true', 'false'], 'it') === 'true');
  // Only validate `cache`: action.yml reads it, and would treat an invalid value as `false`.
  isOn('cache');
  const commands = commandNames
    .filter(isOn)
    .map((name) => ({ name, parsed: read(`${name}-args`, (text) => parseCommandArguments(name, text)) }));
  if (commands.length === 0) throw new Failure('Nothing to run. Set the input `check`, `race` or `drill` to true.');
  const shard = read('shard', (text) => (text ? readRunOptions(parseArguments([`--shard=${text}`], labOptions.race)).shard : undefined));
  const ofLab = commands.filter(({ name }) => name !== 'check');
  if (shard && ofLab.length === 0) throw new Failure('The input `shard` divides races and drills. Set `race` or `drill` to true.');
  return {
    directory: textOf('working-directory') || '.',
    commands: shard && shard.index > 1 ? ofLab : commands,
    shard: shard ? `${shard.index}/${shard.count}` : '',
    changedSince: textOf('changed-since').trim() || 'auto',
  };
}

function parseCommandArguments(name: CommandName, text: string): ParsedArguments {
  const parsed = parseArguments(splitShellWords(text), flagsByCommand[name]);
  for (const [flag, instead] of Object.entries(reservedFlags))
    if (parsed.has(flag)) throw new Failure(`the action sets \`--${flag}\` itself. Use ${instead}.`);
  return parsed;
}
