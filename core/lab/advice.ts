/**
 * Advice names options by their ids, and this file words them for whoever reads the run: as a flag in a terminal, as a keyword, setting or
 * button in VS Code, and as a parameter for an assistant.
 */
import { getOrCreate } from '../text/collections';
import { shellQuote } from '../text/shell-quote';
import { joinWithAnd } from '../text/words';
import { type LabOption, type LabTool, labOptions, type OptionId } from './options';

export const frontEnds = ['terminal', 'editor', 'assistant'] as const;
export type FrontEnd = (typeof frontEnds)[number];

export interface Audience {
  readonly frontEnd: FrontEnd;
  /** The command that an option without one belongs to. */
  readonly command: string;
  /** Whether the run has no race or drill file in which to write a keyword. */
  readonly isFromTests?: boolean;
  /** The user's own words, such as the flags in VS Code's `arguments` setting. An error quotes them as they were typed. */
  readonly typed?: readonly string[];
}

/** Options with their values. `true` stands for a switch, or for a value that the user chooses. An empty list is left out. */
export type Advice = Partial<Record<OptionId, true | string | number | readonly string[]>>;
type Uses = ReadonlyMap<string, readonly string[]>;

const terminal: Audience = { frontEnd: 'terminal', command: 'drill' };
/** VS Code and the MCP server start a process for each run, so a process has one audience. Each bundle has its own copy. */
let audience = terminal;

export function setAudience(given = terminal): void {
  audience = given;
}

export const isFor = (frontEnd: FrontEnd): boolean => audience.frontEnd === frontEnd;

/** Returns a clause that says where a shortened list is whole. Only a terminal has these flags. */
export const whichLists = (flag: '--verbose' | '`--verbose`' | '--format json'): string =>
  isFor('terminal') ? `, which ${flag} lists` : '';

/** Words an option for the audience, such as `--repeat 10`. */
export const option = (id: OptionId, value: Advice[OptionId] = true): string => options({ [id]: value });

export function options(advice: Advice): string {
  const given = Object.entries(advice).filter(([, value]) => !Array.isArray(value) || value.length > 0);
  const uses = new Map(given.map(([id, value]) => [id, value === true ? [] : [value].flat().map(String)]));
  const flags = [...uses].flatMap(([id, values]) => (values.length > 0 ? values.map((each) => `--${id} ${shellQuote(each)}`) : `--${id}`));
  return wordOptions(uses, audience) ?? flags.join(' ') + commandLineNote[audience.frontEnd];
}

/** Words two options that go together. VS Code names the file that both belong in only once. */
export const bothOptions = (first: OptionId, second: OptionId): string =>
  isFor('editor') ? options({ [first]: true, [second]: true }) : `${option(first)} and ${option(second)}`;

/** Like `option`, but a flag is in backticks. */
export const quotedOption = (id: OptionId, value: Advice[OptionId] = true): string =>
  isFor('terminal') ? `\`${option(id, value)}\`` : option(id, value);

/** Words a command for the audience. `words` are the arguments of `netsplit`. */
export function command(...words: readonly string[]): string {
  return wordCommand(words, audience) ?? `\`netsplit ${words.map(shellQuote).join(' ')}\`${commandLineNote[audience.frontEnd]}`;
}

/**
 * Words the commands and flags that Markdown has in code spans. It is for texts that all front ends share with the manual, such as the
 * pages of the rules. The prose around a span is not read, and a span that names nothing of Netsplit's stays as it is.
 */
export function withCommandsFor(reader: Audience, markdown: string): string {
  const inProse = (prose: string) => prose.replace(/`([^`]*)`/g, (span, code: string) => wordSpan(code, reader) ?? span);
  // The lines that open and close code blocks divide the text into prose, fence, code and fence.
  return markdown
    .split(/^(```.*)$/m)
    .map((part, index) => (index % 4 === 0 ? inProse(part) : part))
    .join('');
}

function wordSpan(code: string, reader: Audience): string | undefined {
  const [first = '', ...rest] = (code.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replace(/^'(.*)'$/, '$1'));
  if (reader.typed?.includes(first)) return undefined;
  if (first.startsWith('--')) return wordOptions(usesIn([first, ...rest], ''), reader);
  const words = first === 'netsplit' ? rest : first === 'mix' && rest[0] === 'netsplit' ? rest.slice(1) : [];
  const hasFlag = words.some((word) => word.startsWith('--'));
  return wordCommand(words, reader) ?? (hasFlag ? `\`${code}\`${commandLineNote[reader.frontEnd]}` : undefined);
}

export const forEditor = (markdown: string, command = ''): string => withCommandsFor({ frontEnd: 'editor', command }, markdown);
export const forAssistant = (markdown: string, command: string): string => withCommandsFor({ frontEnd: 'assistant', command }, markdown);

const commandLineNote: Readonly<Record<FrontEnd, string>> = {
  terminal: '',
  editor: ' (on the command line)',
  assistant: ' (only on the user’s command line)',
};

type Equivalent = Omit<LabOption, 'help'>;

interface Command {
  /** The MCP tool, and its parameter for the command's operands. */
  readonly tool: string;
  readonly operands?: string;
  readonly inEditor?: string;
  readonly options: Readonly<Record<string, Equivalent>>;
}

const files = { value: 'FILE', repeatable: true, parameter: 'files' };
const commands: Readonly<Record<string, Command>> = {
  race: { tool: 'race', operands: 'files', options: { ...labOptions.race, files } },
  drill: { tool: 'drill', operands: 'files', options: { ...labOptions.drill, files } },
  verify: { tool: 'verify', operands: 'files', inEditor: '“Verify my fix”', options: { ...labOptions.verify, files } },
  check: {
    tool: 'check',
    options: { 'changed-since': { value: 'REF', parameter: 'since' }, 'apply-suggestion': { inEditor: 'the light bulb' } },
  },
  explain: { tool: 'explain_rule', operands: 'rule', options: { rule: { value: 'ID', parameter: 'rule' } } },
  review: { tool: 'review_cluster', options: { evidence: { parameter: 'evidence' } } },
  decide: {
    tool: 'decide',
    options: { kind: { value: 'KIND', parameter: 'kind' }, option: { value: 'ID', parameter: 'option' }, full: { parameter: 'full' } },
  },
  doctor: { tool: 'doctor', inEditor: '“Netsplit: Doctor”', options: { probe: { parameter: 'probe', inEditor: '“Copy the probe”' } } },
};

/** Groups the words of a command line by option. Words before the first flag belong to `operands`. */
function usesIn(words: readonly string[], operands: string): Uses {
  const uses = new Map<string, string[]>();
  let id = operands;
  for (const word of words) {
    if (word.startsWith('--')) id = word.slice(2);
    getOrCreate(uses, id, () => []).push(...(word.startsWith('--') ? [] : [word]));
  }
  return uses;
}

const optionOf = (name: string, id: string): Equivalent | undefined =>
  Object.hasOwn(commands[name]?.options ?? {}, id) ? commands[name]?.options[id] : undefined;

function wordCommand([name = '', ...words]: readonly string[], { frontEnd }: Audience): string | undefined {
  if (frontEnd === 'terminal' || !Object.hasOwn(commands, name)) return undefined;
  const { tool, operands = '', inEditor } = commands[name] as Command;
  const uses = usesIn(words, operands);
  if (frontEnd === 'assistant') {
    const parameters = asParameters(uses, name);
    return uses.size === 0 ? `\`${tool}\`` : parameters && `\`${tool}\` with ${parameters}`;
  }
  const [kind, design] = [uses.get('kind'), uses.get('option')];
  if (name === 'decide' && kind) return design ? `in the wizard, the option “${design}” for ${kind}` : `ask the wizard about the ${kind}`;
  return uses.size === 0 ? inEditor : [...uses.keys()].map((id) => optionOf(name, id)?.inEditor).findLast(Boolean);
}

/** Returns undefined in a terminal, and if one of the options has no equivalent. `verify` passes on the advice of its races and drills. */
function wordOptions(uses: Uses, { frontEnd, command: name, isFromTests }: Audience): string | undefined {
  if (frontEnd === 'terminal') return undefined;
  const inner: readonly LabTool[] = name === 'verify' ? ['drill', 'race'] : [];
  if (frontEnd === 'editor') return [...inner, name].map((each) => inEditorTerms(uses, each, isFromTests)).find(Boolean);
  const elsewhere = inner.map((tool) => asParameters(uses, tool) && `\`${tool}\` with ${asParameters(uses, tool)}`);
  return asParameters(uses, name) ?? elsewhere.find(Boolean);
}

/** Returns e.g. `nodes: 2, offline: true`, in backticks. */
function asParameters(uses: Uses, name: string): string | undefined {
  const pairs = [...uses].map(([id, values]) => {
    const { parameter, value, repeatable, takesOne, isList, isInverted } = optionOf(name, id) ?? {};
    if (!parameter || (values.length === 0 && !isInverted && (uses.size === 1 || value))) return parameter;
    const given = values.flatMap((each) => (isList ? each.split(',') : each)).map((each) => (/^\d+$/.test(each) ? Number(each) : each));
    return `${parameter}: ${JSON.stringify((repeatable && !takesOne) || isList ? given : (given[0] ?? !isInverted))}`;
  });
  return pairs.every(Boolean) ? `\`${pairs.join(', ')}\`` : undefined;
}

/** Prefers a keyword of the race or drill file to a setting, and that to a button. */
function inEditorTerms(uses: Uses, name: string, isFromTests = false): string | undefined {
  const byPlace = new Map<string, string[]>();
  for (const [id, given] of uses) {
    const { keyword, setting, inEditor } = optionOf(name, id) ?? {};
    const isWritten = keyword !== undefined && !(isFromTests && setting);
    const place = isWritten ? `a ${name} file` : setting ? `the setting \`netsplit.${setting}\`` : inEditor;
    if (place === undefined) return undefined;
    // A placeholder such as NAME is no value.
    const values = given.filter((value) => !/^[A-Z@]*$/.test(value));
    getOrCreate(byPlace, place, () => []).push(...(isWritten ? [lineOfFile(keyword, values[0])] : setting ? values : []));
  }
  return joinWithAnd(
    [...byPlace].map(([place, items]) => (items.length > 0 ? `${joinWithAnd(items.map((item) => `\`${item}\``))} in ${place}` : place)),
  );
}

/** Returns a line of a race or drill file, such as `nodes 3`. Keeps the value only if it is a number or a scenario. */
function lineOfFile(keyword: string, value = ''): string {
  if (keyword === 'scenarios' && value) return `scenarios [:${value.replaceAll('-', '_')}]`;
  return /^\d+$/.test(value) ? `${keyword} ${value}` : keyword;
}
