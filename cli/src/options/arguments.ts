/** Argument parsing. One table of flags drives both the parser and the help text. */
import { parseArgs } from 'node:util';
import { formatLimitAmount, type Limit, limits } from '../../../core/text/limits';
import { didYouMean } from '../../../core/text/nearest';
import { joinWithAnd } from '../../../core/text/words';
import { Failure } from '../failure';
import { flagsOfCommands } from './known-names';

export interface Flag {
  /** The value's placeholder in the help, such as `PATH`. Absent for a boolean flag. */
  readonly value?: string;
  readonly repeatable?: boolean;
  /** Whether the flag may be given without its value. */
  readonly optional?: boolean;
  readonly short?: string;
  readonly help: string;
}

export type Flags = Readonly<Record<string, Flag>>;

export interface ParsedArguments {
  /** The raw arguments. */
  readonly args: readonly string[];
  readonly positionals: readonly string[];
  has(flag: string): boolean;
  /** The value of a flag; undefined when it is not given. */
  value(flag: string): string | undefined;
  /** Every value of a repeatable flag, in order. */
  values(flag: string): readonly string[];
}

export const helpFlag: Flags = { help: { short: 'h', help: 'show this help' } };

/** Reads the arguments that follow a command's name. Throws a Failure for a flag that the command does not have or that is used wrongly. */
export function parseArguments(args: readonly string[], flags: Flags): ParsedArguments {
  const options = Object.fromEntries(
    Object.entries(flags).map(([name, flag]) => [
      name,
      {
        type: flag.value === undefined ? ('boolean' as const) : ('string' as const),
        multiple: true,
        ...(flag.short && { short: flag.short }),
      },
    ]),
  );
  const { tokens } = parseArgs({ args: withEmptyValues(args, flags), options, strict: false, allowPositionals: true, tokens: true });
  const given = new Map<string, string[]>();
  const positionals: string[] = [];
  for (const token of tokens) {
    if (token.kind === 'positional') positionals.push(token.value);
    if (token.kind !== 'option') continue;
    const flag = Object.hasOwn(flags, token.name) ? flags[token.name] : undefined;
    if (!flag) throw new Failure(`unknown flag \`${token.rawName}\`.${unknownFlagHint(token.name, token.rawName, flags)}`);
    const values = given.get(token.name) ?? [];
    if (flag.value === undefined) {
      if (token.value !== undefined) throw new Failure(`\`${token.rawName}\` takes no value, got \`${token.value}\`.`);
    } else {
      const missing = token.value === undefined || token.value === '' || (!token.inlineValue && /^-./.test(token.value));
      if (missing && !flag.optional) throw new Failure(`\`${token.rawName}\` needs a value: \`${token.rawName} ${flag.value}\`.`);
      if (given.has(token.name) && !flag.repeatable) throw new Failure(`\`${token.rawName}\` is given twice.`);
      if (!missing) values.push(token.value as string);
    }
    given.set(token.name, values);
  }
  return {
    args,
    positionals,
    has: (flag) => given.has(flag),
    value: (flag) => given.get(flag)?.[0],
    values: (flag) => given.get(flag) ?? [],
  };
}

/** Returns a hint for an unknown flag, which may be a format's name, another command's flag, or a typo. */
function unknownFlagHint(name: string, rawName: string, flags: Flags): string {
  // Take the format names from the start of the help text of `--format`.
  const [formats = ''] = flags.format?.help.split('(') ?? [];
  if (formats.split(/,? or |[,\s]+/).includes(name)) return ` Did you mean \`--format ${name}\`?`;
  const owners = Object.entries(flagsOfCommands).flatMap(([command, names]) => (names.includes(name) ? `\`netsplit ${command}\`` : []));
  return `${owners.length > 0 ? ` It is a flag of ${joinWithAnd(owners)}.` : ''}${didYouMean(rawName, flagSpellings(flags))}`;
}

/** Rewrites `--flag` to `--flag=` where an optional value is omitted, so that the next argument is not consumed as its value. */
function withEmptyValues(args: readonly string[], flags: Flags): string[] {
  const end = args.indexOf('--');
  return args.map((argument, index) => {
    const name = argument.startsWith('--') && (end < 0 || index < end) ? argument.slice(2) : '';
    const flag = Object.hasOwn(flags, name) ? flags[name] : undefined;
    const next = args[index + 1];
    return flag?.optional && (next === undefined || next === '' || next.startsWith('-')) ? `${argument}=` : argument;
  });
}

/** Returns a flag's value, or `fallback` if it is absent. Throws a `Failure` unless the value is in `choices`. */
export function choiceOf<T extends string>(parsed: ParsedArguments, flag: string, choices: readonly T[], fallback: T): T {
  const value = parsed.value(flag);
  return value === undefined ? fallback : asChoice(value, choices, `\`--${flag}\``);
}

/** Returns `--format`, or `fallback` if it is absent. `pretty` and `text` also select `fallback` in a command that has neither. */
export function formatOf<T extends string>(parsed: ParsedArguments, formats: readonly T[], fallback: T): T {
  const value = parsed.value('format') ?? fallback;
  return isHumanReadableFormat(value) && !formats.some(isHumanReadableFormat) ? fallback : asFormat(value, formats, '`--format`');
}

/** `pretty` and `text` are synonyms for the human-readable format. */
const isHumanReadableFormat = (format: string): boolean => format === 'pretty' || format === 'text';

export function asFormat<T extends string>(value: string, formats: readonly T[], where: string): T {
  return formats.find((format) => isHumanReadableFormat(value) && isHumanReadableFormat(format)) ?? asChoice(value, formats, where);
}

/** Throws a Failure if `flag` is given with one of `others`. */
export function rejectConflictingFlags(parsed: ParsedArguments, flag: string, others: readonly string[]): void {
  const other = parsed.has(flag) ? others.find(parsed.has) : undefined;
  if (other !== undefined) throw new Failure(`\`--${flag}\` cannot be combined with \`--${other}\`.`);
}

/** Throws a Failure if `flag` is given without any of `needed`. */
export function requireCompanionFlag(parsed: ParsedArguments, flag: string, needed: readonly string[]): void {
  if (parsed.has(flag) && !needed.some(parsed.has))
    throw new Failure(`\`--${flag}\` requires ${needed.map((name) => `\`--${name}\``).join(' or ')}.`);
}

/** Returns `value` if it is in `choices`. Otherwise throws a `Failure` whose message starts with `where`. */
export function asChoice<T extends string>(value: string, choices: readonly T[], where: string): T {
  const choice = choices.find((candidate) => candidate === value);
  if (choice === undefined)
    throw new Failure(`${where} must be one of ${choices.join(', ')}; got \`${value}\`.${didYouMean(value, choices)}`);
  return choice;
}

export function readIntegerFlag(
  parsed: ParsedArguments,
  flag: string,
  { least = 1, most }: Pick<Limit, 'least' | 'most'>,
): number | undefined {
  const value = parsed.value(flag);
  if (value === undefined) return undefined;
  if (!/^(?:0|[1-9]\d*)$/.test(value) || Number(value) > most || Number(value) < least)
    throw new Failure(`\`--${flag}\` must be a whole number from ${least} to ${most}; got \`${value}\`.`);
  return Number(value);
}

const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

export function readDurationFlag(parsed: ParsedArguments, flag: string): number | undefined {
  const value = parsed.value(flag);
  if (value === undefined) return undefined;
  const [, amount, unit = 's'] = /^(\d{1,9})(ms|s|m|h)?$/.exec(value) ?? [];
  const ms = Number(amount) * (unitMs[unit] ?? 0);
  if (!(ms >= limits.duration.least && ms <= limits.duration.most))
    throw new Failure(
      `\`--${flag}\` must be a duration of up to ${formatLimitAmount(limits.duration)}, such as 90s or 10m; got \`${value}\`.`,
    );
  return ms;
}

/** The flags as lines of a help text, two columns. */
export function describeFlags(flags: Flags): string {
  const rows = Object.entries(flags).map(([name, flag]): readonly [string, string] => [
    `${flag.short ? `-${flag.short}, ` : ''}--${name}${flag.value ? ` ${flag.optional ? `[${flag.value}]` : flag.value}` : ''}`,
    flag.help,
  ]);
  return formatHelpColumns(rows);
}

/** Aligns rows in two columns. Further lines of the second column are indented to match. */
export function formatHelpColumns(rows: readonly (readonly [string, string])[]): string {
  const width = Math.max(...rows.map(([left]) => left.length)) + 2;
  return rows.map(([left, right]) => `  ${left.padEnd(width)}${right.replaceAll('\n', `\n  ${' '.repeat(width)}`)}`).join('\n');
}

function flagSpellings(flags: Flags): readonly string[] {
  return Object.entries(flags).flatMap(([name, flag]) => (flag.short ? [`--${name}`, `-${flag.short}`] : [`--${name}`]));
}
