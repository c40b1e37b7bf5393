/** The flags that `race` and `drill` share, and the parsing of their values and file arguments. */

import path from 'node:path';
import { limits } from '../../../core/text/limits';
import { withForwardSlashes } from '../../../host/disk';
import type { Shard } from '../../../lab/shard';
import type { FileArgument } from '../../../lab/written';
import { Failure } from '../failure';
import { formatNames } from '../format/formats';
import { type Flags, type ParsedArguments, readDurationFlag } from '../options/arguments';
import { directoryAt } from '../options/project-argument';
import { sharedFlags } from '../options/shared-flags';

export const labFormats = [...formatNames, 'events'] as const;

export type LabFormat = (typeof labFormats)[number];

export const sharedLabFlags = sharedFlags(labFormats, 'pretty');

export const pickSharedFlags = (...names: readonly string[]): Flags =>
  Object.fromEntries(Object.entries(sharedLabFlags).filter(([name]) => names.includes(name)));

/** Converts the flags of budgets and of the boot to lab options. */
export function readRunOptions(parsed: ParsedArguments) {
  return {
    shard: shardOf(parsed.value('shard')),
    budgetMs: readDurationFlag(parsed, 'time-budget'),
    allowHosts: parsed.values('allow-host'),
    ignoreHosts: parsed.values('ignore-host'),
    databaseHosts: parsed.values('database-host'),
    nodeNames: parsed.values('node-name'),
    offline: parsed.has('offline'),
  };
}

function shardOf(value: string | undefined): Shard | undefined {
  if (value === undefined) return undefined;
  const [index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(value)?.slice(1).map(Number) ?? [];
  if (index < 1 || index > count) throw new Failure(`\`--shard\` must be I/N with I from 1 to N, such as 2/4; got \`${value}\`.`);
  if (count > limits.shards.most) throw new Failure(`\`--shard\` must be I/N with N up to ${limits.shards.most}; got \`${value}\`.`);
  return { index, count };
}

interface FileKind {
  readonly name: 'race' | 'drill';
  filesIn(directory: string): readonly string[];
  /** Returns advice to append to the error for a file of the wrong kind. */
  adviceFor(file: string): string;
}

/** The files of `FILE[:LINE]` and `DIRECTORY` arguments. */
export function namedFiles({ positionals }: ParsedArguments, cwd: string, { name, filesIn, adviceFor }: FileKind): readonly FileArgument[] {
  return positionals.flatMap((argument) => {
    const line = /:(\d{1,9})$/.exec(argument);
    const file = path.resolve(cwd, argument.slice(0, line?.index));
    if (directoryAt(argument.slice(0, line?.index), cwd) === withForwardSlashes(file))
      return filesIn(file).map((found) => ({ file: found }));
    if (!file.endsWith(`.${name}.exs`)) throw new Failure(`\`${argument}\` is not a ${name} file (*.${name}.exs).${adviceFor(file)}`);
    return [{ file, ...(line && { line: Number(line[1]) }) }];
  });
}
