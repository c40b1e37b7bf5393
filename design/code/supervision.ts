/** Reads which children a project's supervision tree starts, and adds children to it. */
import { applyEdits, indentationAt, type Range } from '../../core/text/positions';
import {
  asList,
  isKeyword,
  type List,
  listAt,
  maskLiterals,
  slice,
  splitTopLevel,
  statementFrom,
  withItems,
  withoutAliases,
} from './source';

/** Libraries that an application starts once, under whatever name and options. */
const singletonLibraries = ['Oban', 'Cluster.Supervisor'];

const webServer = /(?:Endpoint|\bBandit|\bPlug\.Cowboy)\b(?!\.(?!child_spec))/;

/** Identifies a child spec by its `name:` or config key, or else by its module. `singletonLibraries` are always identified by module. */
function identityOf(child: string): string {
  const module = /[A-Z][\w.]*/.exec(child)?.[0] ?? child;
  const library = singletonLibraries.find((one) => one === module || child.includes(`{${one},`));
  return library ?? /(?:\bname:|_env!?\(:\w+,) ([A-Z][\w.]*)/.exec(child)?.[1] ?? module;
}

function mentionsModule(code: string, module: string): boolean {
  return new RegExp(`(?<![\\w.]|defmodule )${module.replaceAll('.', '\\.')}(?:\\.child_spec\\b|(?![\\w.]))`).test(code);
}

/** Whether the source of any of these supervisors mentions the child, directly or through an alias. */
export function isStarted(supervisors: readonly string[], child: string): boolean {
  return supervisors.some((text) => mentionsModule(withoutAliases(maskLiterals(text)), identityOf(child)));
}

/** The name of the `Phoenix.PubSub` that a supervisor starts. */
export function pubsubIn(text: string): string | undefined {
  return /\bPhoenix\.PubSub\b[^{}]*?\bname:\s*([A-Z][\w.]*|:\w+)/.exec(withoutAliases(maskLiterals(text)))?.[1];
}

/**
 * Adds children to an application module's source: after the children in `after` if it has any, otherwise before the web server or at the
 * end. Returns undefined if the list of children is not found.
 */
export function withChildren(text: string, children: readonly string[], after: readonly string[]): string | undefined {
  const code = maskLiterals(text);
  const { value, assignment, variable } = childrenIn(code) ?? {};
  if (!value) return undefined;

  const expanded = (range: Range) => withoutAliases(slice(code, range), code);
  const isNeeded = (range: Range) => after.some((child) => mentionsModule(expanded(range), identityOf(child)));
  const isServer = (range: Range) => webServer.test(expanded(range));
  const lists = operandsOf(code, value).flatMap((operand) => leadingListOf(code, operand) ?? []);
  const list = lists.filter(({ items }) => items.some(isNeeded)).at(-1) ?? lists.find(isServer) ?? lists.at(-1);
  // A prerequisite child may be added by a function, or be in a tail. Then only the end of the whole list is certain to come after it.
  const isElsewhere = (child: string) =>
    isStarted([text], child) && !lists.some(({ items }) => items.some((item) => mentionsModule(expanded(item), identityOf(child))));
  if (list && !after.some(isElsewhere)) {
    const needed = list.items.map(isNeeded).lastIndexOf(true);
    const server = list.items.findIndex(isServer);
    return withItems(text, list, children, needed >= 0 ? needed + 1 : server >= 0 ? server : list.items.length);
  }
  const added = `[${children.join(', ')}]`;
  if (!assignment) return applyEdits(text, [{ range: value, newText: `Enum.concat(${slice(text, value)}, ${added})` }]);
  const indentation = indentationAt(text, assignment.index + assignment[0].length);
  const lines = [
    `${variable} =`,
    `  ${variable} ++`,
    '    [',
    children.map((child) => `      ${child}`).join(`,\n${indentation}`),
    '    ]',
  ];
  return withLinesAfter(text, value, indentation, lines);
}

/** Adds a child that starts before all others, and so stops after them. Returns undefined if the list of children is not found. */
export function withFirstChild(text: string, child: string): string | undefined {
  const code = maskLiterals(text);
  const { value, assignment, variable } = childrenIn(code) ?? {};
  if (!value) return undefined;
  const [first] = operandsOf(code, value);
  const list = first && leadingListOf(code, first);
  if (list) return withItems(text, list, [child], 0);
  if (!assignment) return applyEdits(text, [{ range: value, newText: `Enum.concat([${child}], ${slice(text, value)})` }]);
  return withLinesAfter(text, value, indentationAt(text, assignment.index + assignment[0].length), [
    `${variable} = [${child} | ${variable}]`,
  ]);
}

/** Whether the supervisor's children are an empty list, as `mix new` writes it. */
export function hasNoChildren(text: string): boolean {
  const code = maskLiterals(text);
  const value = childrenIn(code)?.value;
  return value !== undefined && asList(code, value)?.items.length === 0;
}

function withLinesAfter(text: string, statement: Range, indentation: string, lines: readonly string[]): string {
  const end = statement.end + (/^[^\n]*/.exec(text.slice(statement.end))?.[0].length ?? 0);
  return applyEdits(text, [{ range: { start: end, end }, newText: `\n${lines.map((line) => `\n${indentation}${line}`).join('')}` }]);
}

/** The expression that gives the supervisor its children, and its assignment if it has one. */
function childrenIn(code: string) {
  const calls = [...code.matchAll(/(\s*\|>\s*)?\bSupervisor\.start_link\(\s*/g)];
  // Beside another call, one without children is the branch that turns the application off.
  const start = calls.find(({ index, 0: head }) => !code.startsWith('[],', index + head.length)) ?? calls[0];
  const [argument] = !start
    ? []
    : start[1]
      ? pipedInto(code, start.index)
      : splitTopLevel(code, statementFrom(code, start.index + start[0].length));
  if (start && !argument) return undefined;
  // `Supervisor.start_link(Module, argument)` takes its children from that module's `init/1`.
  if (argument && /^(?:__MODULE__|[A-Z]\w*)(?:\.[A-Z]\w*)*$/.test(slice(code, argument))) return undefined;
  const variable = argument ? /^[a-z]\w*$/.exec(slice(code, argument))?.[0] : 'children';
  const assignments = [...code.slice(0, start?.index).matchAll(new RegExp(`^[ \\t]*${variable}[ \\t]*=(?![=~>])`, 'gm'))];
  const assignment = variable === undefined ? undefined : assignments.at(-1);
  const value = assignment ? statementFrom(code, assignment.index + assignment[0].length) : argument;
  return { value, assignment, variable };
}

export function startsServer(supervisor: string): boolean {
  return webServer.test(withoutAliases(maskLiterals(supervisor)));
}

interface Order {
  /** The children to follow where possible. */
  readonly after: readonly string[];
  /** The repo and the PubSub, which every node starts. */
  readonly shared: readonly string[];
  /** The running children that the new ones cannot start without. */
  readonly required: readonly string[];
  /** The source of the supervisors below the application. */
  readonly supervisors: readonly string[];
}

/** Adds children before the web server. Returns undefined if there is none, or if the source shows no safe place. */
export function withChildrenBeforeServer(
  text: string,
  children: readonly string[],
  { after, shared, required, supervisors }: Order,
): string | undefined {
  const code = maskLiterals(text);
  const value = childrenIn(code)?.value;
  if (!value) return undefined;
  const below = supervisors.map((one) => withoutAliases(maskLiterals(one)));
  const sourceOf = (range: Range) => {
    const own = withoutAliases(
      reachedFrom(code, range)
        .map((one) => slice(code, one))
        .join('\n'),
      code,
    );
    return [own, ...below.filter((one) => mentionsModule(own, /\bdefmodule\s+([\w.]+)/.exec(one)?.[1] ?? 'defmodule'))].join('\n');
  };
  const has = (range: Range, wanted: readonly string[]) => wanted.some((child) => mentionsModule(sourceOf(range), identityOf(child)));
  const isServer = (range: Range) => webServer.test(sourceOf(range));
  const areIn = (ranges: readonly Range[]) => required.every((child) => ranges.some((range) => has(range, [child])));
  const into = (list: List, earlier: readonly Range[]) => {
    const parts = list.tail ? [...list.items, list.tail] : list.items;
    const leading = parts.slice(0, Math.max(parts.findIndex(isServer), 0));
    const index = leading.map((item) => has(item, after)).lastIndexOf(true) + 1 || leading.length;
    return areIn([...earlier, ...leading]) ? withItems(text, list, children, index) : undefined;
  };

  const operands = operandsOf(code, value);
  const server = operands.find(isServer);
  if (!server) return undefined;
  const earlier = operands.slice(0, operands.indexOf(server));
  const own = leadingListOf(code, server);
  if (own) return into(own, earlier);
  const previous = earlier.flatMap((operand) => asList(code, operand) ?? []).at(-1);
  const later = previous?.tail ? [previous.tail, server] : [server];
  if (previous && !later.some((range) => has(range, after)) && areIn(earlier.filter(({ start }) => start <= previous.start)))
    return withItems(text, previous, children, previous.items.length);
  // A list elsewhere may be for some nodes only, unless it is the only one with the repo and the PubSub.
  const reached = reachedFrom(code, value);
  const lists = [...code.matchAll(/\[/g)]
    .flatMap(({ index }) => (reached.some(({ start, end }) => start <= index && index < end) && listAt(code, index)) || [])
    .filter((list) => has(list, shared));
  const [base, ...others] = lists.filter((list) => !lists.some(({ start, end }) => start < list.start && list.end <= end));
  const isOptions = base?.items.some((item) => isKeyword(slice(code, item)));
  return base && !isOptions && others.length === 0 && isServer(base) ? into(base, earlier) : undefined;
}

/** An expression, and the definitions of the variables, attributes and local functions that it uses. */
function reachedFrom(code: string, expression: Range): readonly Range[] {
  const reached = new Map([[expression.start, expression]]);
  for (const range of reached.values())
    for (const name of new Set(slice(code, range).match(/(?<![\w.:])@?[a-z]\w*\b(?!:)/g))) {
      const assignment = new RegExp(`^[ \\t]*${name}${name.startsWith('@') ? ' ' : ' *=(?![=~>])'}`, 'gm');
      const values = [...code.matchAll(assignment)].map(({ index, 0: head }) => statementFrom(code, index + head.length));
      const clauses = [...code.matchAll(new RegExp(`^( *)defp? ${name}\\b.*(?:\\n(?:\\1 .*)?$)*`, 'gm'))];
      for (const found of values.filter(({ end }) => end <= range.start)) reached.set(found.start, found);
      for (const { index, 0: clause } of clauses) reached.set(index, { start: index, end: index + clause.length });
    }
  return [...reached.values()];
}

/** The list or variable that is piped into the call at an offset; none for a longer pipeline. */
function pipedInto(code: string, end: number): readonly Range[] {
  const starts = [...code.slice(0, end).matchAll(/^[ \t]*(?=\[|[a-z]\w*$)/gm)].map(({ index, 0: space }) => index + space.length);
  const ranges = starts.map((start) => ({ start, end }));
  return ranges.filter((range) => asList(code, range) ?? /^\w+$/.test(slice(code, range)));
}

/** A step of a pipeline that keeps every child spec as it is, such as `Enum.reject(&is_nil/1)`. */
const keepsChildren =
  /^Enum\.(?:concat\b|uniq\b(?!_)|(?:filter|reject)\((?:[\s&()!=]|1|\/1|is_nil|nil|false|not|fn (\w+) -> (?:is_nil\(\1\)|\1(?: [!=]= nil)?) end)*$)/;

/** The operands of `++`. None if `Enum` goes on to transform or select the items, since they need not be child specs then. */
function operandsOf(code: string, value: Range): readonly Range[] {
  const steps = splitTopLevel(code, value, '|>')
    .slice(1)
    .map((step) => slice(code, step));
  return steps.some((step) => step.startsWith('Enum.') && !keepsChildren.test(step)) ? [] : splitTopLevel(code, value, '++');
}

/** Returns the operand as a list literal, even if it is piped into a filter such as `Enum.reject(&is_nil/1)`. */
function leadingListOf(code: string, operand: Range): List | undefined {
  const pipe = /\]\s*\|>\s*(?:Enum\.(?:reject|filter)|List\.flatten)\b/.exec(slice(code, operand));
  return asList(code, operand) ?? (pipe ? asList(code, { start: operand.start, end: operand.start + pipe.index + 1 }) : undefined);
}

/** An application module for a project that has none. */
export function applicationModule(module: string): string {
  return `defmodule ${module}.Application do
  @moduledoc false

  use Application

  @impl true
  def start(_type, _args) do
    children = []

    Supervisor.start_link(children, strategy: :one_for_one, name: ${module}.Supervisor)
  end
end
`;
}
