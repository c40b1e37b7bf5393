/** Rewords CLI messages for an assistant: commands become MCP tool names, and flags become tool arguments. */
import type * as z from 'zod/v4';
import { scenarioNames } from '../../../core/lint/drill-scenarios';
import { flagsOfCommands } from '../options/known-names';
import { flagNameOfArgument, type ToolName, toolInputSchemas, valueThatSetsFlag } from './arguments';

/** A tool's name starts with its command's name: `review` maps to `review_cluster`. */
const toolOfCommand = new Map((Object.keys(toolInputSchemas) as ToolName[]).map((tool) => [tool.split('_')[0], tool]));

/** Matches a flag's value in prose. An ordinary lowercase word is not taken as a value, unless it is a scenario name or `none`. */
const flagValuePattern = String.raw`'[^'\n]*'|(?:${scenarioNames.join('|')}|none)(?![\w-])|(?![a-z]+(?![\w@/-]|\.\w))\w(?:[^\s\x60]*[\w?!])?`;
const flagPattern = `--[a-z][a-z-]*(?: (?:${flagValuePattern}))?`;

/**
 * Matches the commands and flags to reword. Code blocks, indented output, strings and code spans are matched whole, so that a flag inside
 * them is not matched on its own.
 */
const flagsOrQuotedTextPattern = new RegExp(
  [
    String.raw`^(\x60{3,})[^]*?^\1`,
    // Netsplit's own lists are indented too: their last line, and the functions that `explore` leaves out.
    String.raw`^ {2}(?!… and |\S+/\d+: ).*`,
    String.raw`"(?:[^"\\\n]|\\.)*"`,
    String.raw`\x60[^\x60]*\x60`,
    ', which `?--(?:format json|verbose)`? lists',
    String.raw`(?<![^\s(])(?:netsplit [a-z]+ )?${flagPattern}(?: ${flagPattern})*`,
  ].join('|'),
  'gm',
);

/**
 * Replaces the commands and flags in `text` with tools and arguments. A flag without a command is taken to belong to `tool`. Strings that
 * the text echoes from `request` are left unchanged.
 */
export function rewordForTool(text: string, tool: ToolName, request: object = {}): string {
  const given = Object.values(request)
    .flat()
    .filter((each): each is string => typeof each === 'string' && /--|netsplit /.test(each));
  return text.replace(flagsOrQuotedTextPattern, (found: string, _fence: unknown, start: number) => {
    const overlaps = (each: string) =>
      text.slice(Math.max(0, start - each.length + 1), start + found.length + each.length - 1).includes(each);
    if (given.some(overlaps)) return found;
    if (found.startsWith(', which')) return '';
    if (!/^`?(?:--[a-z]|(?:mix )?netsplit\s)/.test(found)) return found;
    const words = found.replace(/^`mix /, '').match(/'[^']*'|[^\s`]+/g) ?? ([] as string[]);
    if (words[0] === 'netsplit') return describeToolCall(words[1], words.slice(2)) ?? found;
    const own = flagsAsToolArguments(tool, words);
    if (own !== undefined) return own;
    // `verify` passes on the advice of the races and drills that it runs.
    const other = tool === 'verify' ? (describeToolCall('drill', words) ?? describeToolCall('race', words)) : undefined;
    // The advice of `doctor` and `decide` has flags of other programs, such as `--name`.
    const isOwnFlag = tool !== 'doctor' && tool !== 'decide' && flagsOfCommands[tool]?.includes(words[0]?.slice(2) ?? '');
    return other ?? (isOwnFlag ? `${found} (only on the user’s command line)` : found);
  });
}

/** Describes a command line as a tool call. Returns undefined if no tool is equivalent. */
function describeToolCall(command: string | undefined, words: readonly string[]): string | undefined {
  const tool = toolOfCommand.get(command);
  if (!tool) return undefined;
  if (words.length === 0) return `\`${tool}\``;
  const positional = tool === 'explain_rule' ? '--rule' : '--files';
  const named = flagsAsToolArguments(tool, words[0]?.startsWith('--') ? words : [positional, ...words]);
  return named && `\`${tool}\` with ${named}`;
}

/** Converts `--nodes 2 --offline` to `nodes: 2, offline: true`. Returns undefined if a flag has no corresponding tool argument. */
function flagsAsToolArguments(tool: ToolName, words: readonly string[]): string | undefined {
  const shape: Readonly<Record<string, z.ZodType>> = toolInputSchemas[tool].shape;
  const values = new Map<string, string[]>();
  let current: string[] = [];
  for (const word of words) {
    if (word.startsWith('--')) {
      // No tool applies edits, so `--fix` maps to `findFixes` (`--diff`), which returns them as a patch.
      const argument = Object.keys(shape).find((name) => `--${flagNameOfArgument(name)}` === (word === '--fix' ? '--diff' : word));
      if (!argument) return undefined;
      current = values.get(argument) ?? [];
      values.set(argument, current);
    } else current.push(word.replace(/^'(.*)'$/, '$1'));
  }
  const pairs = [...values].map(([argument, given]) => {
    if (given.length === 0 && values.size === 1 && valueThatSetsFlag(argument)) return argument;
    const [first] = given;
    const readings = first === undefined ? [valueThatSetsFlag(argument)] : [Number(first), first, given, first.split(',').map(Number)];
    const reading = readings.find((each) => shape[argument]?.safeParse(each).success) ?? first;
    return reading === undefined ? argument : `${argument}: ${JSON.stringify(reading)}`;
  });
  return `\`${pairs.join(', ')}\``;
}

/** The fields of a report that hold Netsplit's advice. Names, values, steps, edits and the messages of findings are the user's text. */
const adviceFields = new Set([
  'reason',
  'reasons',
  'notes',
  'coverage',
  'detail',
  'details',
  'stopped',
  'remedy',
  'proof',
  'caveats',
  'because',
  'verdict',
  'conclusion',
]);

/** Rewords the advice in a command's JSON. */
export function rewordReportAdvice(json: unknown, reword: (text: string) => string, field = ''): unknown {
  if (Array.isArray(json)) return json.map((item) => rewordReportAdvice(item, reword, field));
  if (typeof json === 'string') {
    // A colon introduces the application's output, except in the arguments of a call that `explore` made up.
    const quotesApplication = field === 'details' && json.includes(': ') && !json.includes(', which --explore made up.');
    return adviceFields.has(field) && !quotesApplication ? reword(json) : json;
  }
  if (typeof json !== 'object' || json === null) return json;
  return Object.fromEntries(
    Object.entries(json).map(([key, item]) => [key, rewordReportAdvice(item, reword, key === 'message' ? field : key)]),
  );
}
