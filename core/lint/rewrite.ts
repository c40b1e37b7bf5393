/**
 * Building blocks of suggestions. Code is written from column 0 with `\n`; these functions indent it to its place. Long lines, blank lines and
 * `do:` that has to become `do … end` are left to the layout.
 */

import { bindingOf, usesOf } from '../analysis/bindings';
import { mayMatch, type Shape } from '../analysis/patterns';
import { resultsOf } from '../analysis/values';
import {
  ancestorsOf,
  exprsIn,
  type FileFacts,
  type FunctionDef,
  findFunction,
  functionClauseOf,
  type ModuleDef,
  moduleOf,
  onceFor,
  type Part,
  parentOf,
  textOf,
} from '../elixir/facts';
import { atomOrTagOf, type Call, type Case, descendants, type Expr, tagOf } from '../elixir/ir';
import type { ProjectFacts } from '../project/project';
import { applyEdits, contains, dedent, indentationAt, overlaps, type Range, type TextEdit } from '../text/positions';
import { insertAt, replace } from './fix';
import type { SuggestedEdit, Suggestion } from './rule';
import { tabStop, withLiteralBreaks } from './suggestion';

const indented = (text: string, indentation: string): string => text.replace(/\n(?=[^\r\n])/g, `\n${indentation}`);

/** A template of Elixir: dedented, and each value that spans lines is indented like the line that it stands in. */
export function elixir(parts: TemplateStringsArray, ...values: readonly string[]): string {
  const [first = '', ...rest] = dedent(parts.join('\0')).split('\0');
  let indentation = /^ */.exec(first.slice(first.lastIndexOf('\n') + 1))?.[0] ?? '';
  return rest.reduce((text, part, index) => {
    const value = indented(values[index] ?? '', indentation);
    if (part.includes('\n')) indentation = /^ */.exec(part.slice(part.lastIndexOf('\n') + 1))?.[0] ?? '';
    return text + value + part;
  }, first);
}

/** Strings that span lines and are no heredocs: their indentation is part of their value. */
const multilineLiteralsIn = onceFor((file: FileFacts): readonly Range[] =>
  file.exprs.flatMap(({ kind, range }) => {
    const literal = kind === 'string' || kind === 'charlist' || kind === 'sigil' ? textOf(file, range) : '';
    return literal.includes('\n') && !/^(?:~\w+)?(?:"""|''')/.test(literal) ? range : [];
  }),
);

/** The user's code in a range, after `edits` within it, as if its first line began at column 0. */
export function codeOf(file: FileFacts, { start, end }: Range, edits: readonly TextEdit[] = []): string {
  const all = [...edits];
  if (file.text.slice(start, end).includes('\n')) {
    for (const range of multilineLiteralsIn(file)) {
      if (!contains({ start, end }, range) || all.some((edit) => overlaps(edit.range, range))) continue;
      all.push(replace(range, withLiteralBreaks(textOf(file, range))));
    }
  }
  const moved = all.map(({ range, newText }) => replace({ start: range.start - start, end: range.end - start }, newText));
  const { length } = indentationAt(file.text, start);
  return applyEdits(file.text.slice(start, end), moved).replace(new RegExp(`\\r?\\n[ \\t]{0,${length}}`, 'g'), '\n');
}

/** The code of an argument, for any position in a call or list: a bare keyword list gets its brackets. */
export const argumentCodeOf = (file: FileFacts, e: Expr): string =>
  e.kind === 'list' && e.bare ? `[${codeOf(file, e.range)}]` : codeOf(file, e.range);

/** Whether removing `e` leaves a variable without a use, which the compiler warns of. */
export function leavesUnusedVariable(file: FileFacts, e: Expr): boolean {
  return [...descendants(e)].some((part) => {
    const binding = part.kind === 'variable' ? bindingOf(file, part) : undefined;
    return binding && !contains(e.range, binding.at.range) && usesOf(file, binding).every(({ range }) => contains(e.range, range));
  });
}

/** The OTP application of a file as an atom; a tab stop where it is not known. */
export function appAtomOf(file: FileFacts, project: ProjectFacts | undefined): string {
  const apps = project?.apps.filter(({ root }) => root === '' || file.path.startsWith(`${root}/`)) ?? [];
  const app = apps.find(({ root }) => root !== '') ?? apps[0];
  return app ? `:${app.name}` : tabStop(':my_app');
}

/** Code that reads the nodes of the cluster from the configuration: the project's own setting, or `key`, which the user has to set. */
export function configuredNodes(file: FileFacts, project: ProjectFacts | undefined, key: string): string {
  const app = appAtomOf(file, project);
  const keys = project?.config.filter((entry) => `:${entry.app}` === app && entry.keys.length === 1).flatMap((entry) => entry.keys) ?? [];
  const known = keys.includes(key) ? key : keys.find((name) => /^(?:cluster_)?nodes$/.test(name));
  return `Application.fetch_env!(${app}, ${tabStop(`:${known ?? key}`)})`;
}

/** Replaces a range with code that may span lines: an expression, or in place of statements any number of statements and comments. */
export function replaceCode(file: FileFacts, range: Range, code: string): TextEdit {
  // Behind `do:` a second statement would leave the function, and a `do` block would belong to the `def`.
  const isKeywordValue = /\b(?:do|else):\s*$/.test(file.text.slice(Math.max(0, range.start - 120), range.start));
  const grouped = isKeywordValue && code.includes('\n') ? `(\n  ${indented(code, '  ')}\n)` : code;
  return replace(range, indented(grouped, indentationAt(file.text, range.start)));
}

/** The statement that holds `e`: what stands directly in a block, or is the whole body of a clause or branch. */
export function statementOf(file: FileFacts, e: Expr): Expr {
  let below = e;
  for (const above of ancestorsOf(file, e)) {
    const isBody = 'body' in above && above.body === below;
    if (above.kind === 'block' || isBody || (above.kind === 'if' && above.condition !== below)) return below;
    below = above;
  }
  return below;
}

/** Inserts statements or comments before the statement that holds `e`. Do not combine it with another edit of that statement. */
export function insertBefore(file: FileFacts, e: Expr, code: string): TextEdit {
  const { range } = statementOf(file, e);
  return replaceCode(file, range, `${code}\n${codeOf(file, range)}`);
}

/** Removes a statement with its line; undefined if it is the only one of its block. Comments around it stay. */
export function removeStatement(file: FileFacts, statement: Expr): TextEdit | undefined {
  const block = parentOf(file, statement);
  if (block?.kind !== 'block' || block.body.length < 2) return undefined;
  const { start, end } = statement.range;
  const before = file.text.slice(0, start).trimEnd().length;
  const isFirst = block.body[0] === statement;
  return replace(isFirst ? { start, end: end + file.text.slice(end).search(/\S/) } : { start: before, end }, '');
}

/** The end of the line on which a range ends: behind a trailing comment. */
export function endOfLastLine({ text }: FileFacts, { end }: Range): number {
  const last = text.slice(0, end).trimEnd().length;
  return last + (/^[ \t]*#[^\r\n]*/.exec(text.slice(last, last + 400))?.[0].length ?? 0);
}

function insertAfter(file: FileFacts, range: Range, code: string): TextEdit {
  return insertAt(endOfLastLine(file, range), indented(`\n${code}`, indentationAt(file.text, range.start)));
}

/** Adds a function after the last one of the module around `near`; undefined outside of a function. */
export function addFunction(file: FileFacts, near: Expr, code: string): TextEdit | undefined {
  const own = functionClauseOf(file, near);
  if (!own) return undefined;
  const column = indentationAt(file.text, own.clause.range.start);
  // A function inside `if Mix.env() == :test do` is not always compiled.
  const siblings = own.def.module.functions
    .flatMap(({ clauses }) => clauses.map(({ clause }) => clause.range))
    .filter(({ start }) => indentationAt(file.text, start) === column);
  const last = siblings.reduce((a, b) => (b.end > a.end ? b : a), own.clause.range);
  return insertAfter(file, last, `\n${code}`);
}

/** Adds a clause after the last one of a function. */
export function addFunctionClause(file: FileFacts, def: FunctionDef, code: string): TextEdit | undefined {
  const last = def.clauses.at(-1);
  return last && insertAfter(file, last.clause.range, last.oneLine && !code.includes('\n') ? code : `\n${code}`);
}

/** Adds a clause to a `case`, before the clause at `index` or else at the end. */
export function addCaseClause(file: FileFacts, { clauses }: Case, code: string, index = clauses.length): TextEdit | undefined {
  const [next, last] = [clauses[index], clauses.at(-1)];
  if (!next) return last && insertAfter(file, last.range, code);
  const before = clauses[index - 1];
  if (before) return insertAfter(file, before.range, code);
  return insertAt(
    next.range.start,
    `${indented(code, indentationAt(file.text, next.range.start))}\n${indentationAt(file.text, next.range.start)}`,
  );
}

const functionNamesIn = onceFor((scope: ModuleDef | FileFacts, file: FileFacts) => {
  const called = exprsIn(file, scope).flatMap((e) => (e.kind === 'call' && e.local ? [e.name] : []));
  return new Set([...called, ...('functions' in scope ? scope.functions.map(({ name }) => name) : [])]);
});

const variableNamesIn = onceFor(
  (scope: Part | FileFacts, file: FileFacts) => new Set(exprsIn(file, scope).flatMap((e) => (e.kind === 'variable' ? [e.name] : []))),
);

/** A name that no function of the module around `near` has or calls, and no variable of its function: `quorum?`, else `quorum2?`. */
export function freshName(file: FileFacts, near: Expr, wanted: string): string {
  const [module, clause] = [moduleOf(file, near), functionClauseOf(file, near)];
  const taken = [functionNamesIn(module ?? file, file), variableNamesIn(clause ?? file, file)];
  let name = wanted;
  for (let count = 2; taken.some((names) => names.has(name)); count++) name = wanted.replace(/[?!]?$/, (mark) => `${count}${mark}`);
  return name;
}

/** Whether replacing the range would lose a comment: one that stands in it, outside of the parts that are `kept`. */
export const losesComment = (file: FileFacts, range: Range, kept: readonly Range[] = []): boolean =>
  file.comments.some((comment) => contains(range, comment.range) && !kept.some((part) => contains(part, comment.range)));

/** Replaces `count` arguments from `index` on, counted as in `call.args`. Undefined for `apply/3`, and where a comment outside of `moved` would be lost. */
export function spliceArguments(
  file: FileFacts,
  call: Call,
  index: number,
  count: number,
  added: readonly string[],
  moved?: Range,
): TextEdit | undefined {
  const [first, range] = [call.piped ? 1 : 0, { start: call.callee.start, end: call.range.end }];
  if (call.applied || call.blocks || index < first) return undefined;
  const [before, after] = [call.args.slice(first, index), call.args.slice(index + count)];
  const lost = file.comments.filter((comment) => contains(range, comment.range) && !(moved && contains(moved, comment.range)));
  const codesOf = (args: readonly Expr[]) => args.map((arg) => argumentCodeOf(file, arg));
  // The formatter moves a list that closed the call to a line of its own, where it usually fits.
  const joined = (code: string) =>
    lost.length === 0 && /^\[\n(?: {2}\S.*,\n)* {2}\S.*\n\]$/.test(code) ? code.replace(/,\n */g, ', ').replace(/\n */g, '') : code;
  const last = after.at(-1);
  const args = [...codesOf(before).map(joined), ...added, ...codesOf(after.slice(0, -1)), ...(last ? [codeOf(file, last.range)] : [])];
  if (lost.some((comment) => !args.some((arg) => arg.includes(comment.text)))) return undefined;
  const isBroken = args.some((arg) => arg.includes('\n')) || /^\(\s*\n/.test(file.text.slice(call.callee.end, range.end));
  const list = isBroken ? `\n  ${indented(args.join(',\n'), '  ')}\n` : args.join(', ');
  const code = `${textOf(file, call.callee)}(${list})`;
  // After `|>` the formatter indents from the pipe, which begins the line.
  return replace(range, indented(code, indentationAt(file.text, range.start)));
}

/** The statements that follow a statement in its block. */
export function statementsAfter(file: FileFacts, statement: Expr): readonly Expr[] {
  const block = parentOf(file, statement);
  return block?.kind === 'block' ? block.body.slice(block.body.indexOf(statement) + 1) : [];
}

/** The range from a statement to the end of its block, and the code and comments that follow the statement there; empty if it is the last. */
export function restOfBlock(file: FileFacts, statement: Expr): { readonly range: Range; readonly code: string } {
  const last = statementsAfter(file, statement).at(-1);
  if (!last) return { range: statement.range, code: '' };
  const end = endOfLastLine(file, last.range);
  const start = statement.range.end + file.text.slice(statement.range.end).search(/[^\s;]/);
  return { range: { start: statement.range.start, end }, code: codeOf(file, { start, end }) };
}

/** Whether the block of a statement gives its function's return value. */
export function endsFunction(file: FileFacts, statement: Expr): boolean {
  const body = functionClauseOf(file, statement)?.clause.body;
  const [result] = resultsOf(statementsAfter(file, statement).at(-1) ?? statement);
  return body !== undefined && result !== undefined && resultsOf(body).includes(result);
}

/** A tab stop for a failure at this statement: `{:error, reason}` where the function returns such results, else a `raise` of the message. */
export function failureAt(file: FileFacts, statement: Expr, reason: string, message: string): string {
  const def = functionClauseOf(file, statement)?.def;
  const results = def?.clauses.flatMap(({ clause }) => resultsOf(clause.body)) ?? [];
  const returnsErrors =
    !def?.callback && endsFunction(file, statement) && results.some((e) => tagOf(e) === 'ok' || atomOrTagOf(e) === 'error');
  return tabStop(returnsErrors ? `{:error, ${reason}}` : `raise "${message}"`);
}

/** The edit that lets the module use `Logger` macros; none if it can already, or outside of a module. */
export const requireLogger = (file: FileFacts, module: ModuleDef | undefined): readonly TextEdit[] =>
  addDirective(file, module, 'require Logger');

/** The edit that adds a `require` or an `import` to the top of a module; none if it is there, or outside of a module. */
export function addDirective(file: FileFacts, module: ModuleDef | undefined, directive: string): readonly TextEdit[] {
  if (!module) return [];
  const firstFunction = Math.min(module.range.end, ...module.functions.map(({ nameRange }) => nameRange.start));
  const head = file.text.slice(module.range.start, firstFunction).replace(/"""[\s\S]*?"""/g, (text) => text.replace(/[^\n]/g, '"'));
  if (head.split('\n').some((line) => line.replace(/#.*/, '').trim() === directive)) return [];
  // Functions without a `defmodule`, as in documentation.
  if (!/^def(?:module|impl)\b/.test(head))
    return [insertAt(module.range.start, `${directive}\n\n${indentationAt(file.text, module.range.start)}`)];
  const indentation = `${indentationAt(file.text, module.range.start)}  `;
  // Directives and the documentation, each with the lines that continue it.
  const opening = new RegExp(
    String.raw`^${indentation}(use|import|require|alias|@moduledoc) .*(?:\r?\n(?:${indentation}[ }\])].*|"+))*`,
    'gm',
  );
  const last = [...head.matchAll(opening)].at(-1);
  const end = module.range.start + (last ? last.index + last[0].length : head.search(/\r?\n|$/));
  const at = file.text[end - 1] === '\r' ? end - 1 : end;
  return [
    insertAt(
      at,
      last ? `${directive.startsWith(`${last[1]} `) ? '' : '\n'}\n${indentation}${directive}` : `\n${indentation}${directive}\n`,
    ),
  ];
}

/**
 * Adds a clause for a message to a callback of a `GenServer`, before the first clause that would match it. A new `handle_info/2` replaces the
 * default, which logs unexpected messages, so it gets a clause that does the same.
 */
export function addCallbackClause(
  file: FileFacts,
  module: ModuleDef,
  name: 'handle_call' | 'handle_cast' | 'handle_info',
  message: Shape,
  code: string,
): readonly TextEdit[] {
  const def = findFunction(module, name, name === 'handle_call' ? 3 : 2);
  const taker = def?.clauses.find(({ clause }) => mayMatch(clause.patterns[0], message));
  const previous = def && (taker ? def.clauses[def.clauses.indexOf(taker) - 1] : def.clauses.at(-1));
  if (previous) return [insertAfter(file, previous.clause.range, previous.oneLine && !code.includes('\n') ? code : `\n${code}`)];
  if (taker) {
    // `@impl` stays above the first clause, and a comment with the clause that it describes.
    const { start } = taker.clause.range;
    let at = start;
    for (const { range } of file.comments.filter((comment) => comment.range.end <= start).reverse()) {
      if (file.text.slice(range.end, at).trim() !== '' || !file.text.slice(0, range.start).endsWith(`\n${indentationAt(file.text, start)}`))
        break;
      at = range.start;
    }
    const gap = taker.oneLine && !code.includes('\n') ? '\n' : '\n\n';
    const indentation = indentationAt(file.text, start);
    return [insertAt(at, indented(code, indentation) + gap + indentation)];
  }
  const callbacks = module.functions.filter(({ callback }) => callback !== undefined);
  const last = (callbacks.length > 0 ? callbacks : module.functions).at(-1)?.clauses.at(-1);
  if (!last) return [];
  const impl = /^[ \t]*(@impl (?:true|GenServer))\b/m.exec(textOf(file, module.range))?.[1];
  const added = impl ? `\n${impl}\n${code}` : `\n${code}`;
  if (name !== 'handle_info') return [insertAfter(file, last.clause.range, added)];
  const others =
    'def handle_info(message, state) do\n  Logger.warning("Unexpected message: #{inspect(message)}")\n  {:noreply, state}\nend';
  return [...requireLogger(file, module), insertAfter(file, last.clause.range, `${added}\n\n${others}`)];
}

/** A list of the one suggestion; an empty list if one of its edits could not be built. */
export function suggest(title: string, ...edits: readonly (SuggestedEdit | undefined)[]): readonly Suggestion[] {
  return edits.length > 0 && edits.every((edit) => edit !== undefined) ? [{ title, edits }] : [];
}

/** `case call do … end` for the place of a statement. A call over several lines is bound to a variable first. */
export function caseOn(file: FileFacts, call: Expr, clauses: readonly string[], edits: readonly TextEdit[] = []): string {
  const [code, name] = [codeOf(file, call.range, edits), freshName(file, call, 'result')];
  const body = indented(clauses.join('\n'), '  ');
  if (!code.includes('\n')) return `case ${code} do\n  ${body}\nend`;
  return `${name} =\n  ${indented(code, '  ')}\n\ncase ${name} do\n  ${body}\nend`;
}

/** A clause of `case` or `catch`, with a body of several lines below its head. */
export const clauseOf = (head: string, body: string): string =>
  body.includes('\n') ? `${head} ->\n  ${indented(body, '  ')}` : `${head} -> ${body}`;
