/** Makes a get, a computation and a set one request to the GenServer or the Agent that owns the state. */

import { backingOf, isPureCall } from '../../../analysis/stores/backing';
import type { LostUpdate } from '../../../analysis/stores/lost-updates';
import type { Code } from '../../../analysis/summaries/project-code';
import { bindingAt, bindingsUsedIn } from '../../../analysis/values/bindings';
import { branchesOf, calledFunction } from '../../../analysis/values/data-flow';
import { clockOf } from '../../../analysis/values/known-functions';
import { isWholeOf, statementOf } from '../../../analysis/values/result-branches';
import { asOperand, filled, slotsIn } from '../../../analysis/values/templates';
import { type FileFacts, functionClauseOf, parentOf, textOf } from '../../../elixir/facts';
import { type Call, children, descendants, type Expr, hasPart, isAtom, statementsOf } from '../../../elixir/ir';
import { insertAt, replace } from '../../../lint/edits/basic';
import { assigned, codeOf, codeRangeOf, elixir, indented, placedIn, prefixOf, replaceCode } from '../../../lint/edits/code';
import { type Deferral, deferEffects } from '../../../lint/edits/deferred';
import type { SuggestedEdit, Suggestion } from '../../../lint/rule';
import type { Label } from '../../../text/labels';
import { contains, type TextEdit } from '../../../text/positions';
import { exportsOf, exprsOf, type Section, withoutHelpers, withResult } from './critical-section';
import { type Opening, type Request, requestOf, serverOf } from './state-requests';
import { updateFunctionSuggestion } from './update-function';

/** `updates` are those of the section: a transfer has two. */
export function oneRequestSuggestion(code: Code, file: FileFacts, updates: readonly LostUpdate[], given: Section): Suggestion | undefined {
  const section = withResult(file, given);
  const requests = exprsOf(section).flatMap((e) => (e.kind === 'call' && requestOf(code, file, e)) || []);
  const write = requests.find(({ call }) => call === updates[0]?.write.call);
  const [update, other] = updates;
  if (!write || !update) return undefined;
  const targetOf = (request: Request) => fill(file, request, request.target)?.replaceAll('__MODULE__', request.front);
  const isSameOwner = (request: Request): boolean =>
    request.home === write.home &&
    (targetOf(request) === targetOf(write) || (!other && request.call === update.read.call && request.front !== write.front));
  if (!requests.every(isSameOwner)) return undefined;
  const generic = () => (other ? undefined : withFunction(code, file, update, section, requests, write));
  // A store for any value gets none of its callers' logic.
  const isGeneric = /^(?:put|set|write|store|save)$/.test(write.call.name) && section.statements.some((e) => isWholeOf(e, write.call));
  return (isGeneric ? generic() : undefined) ?? moved(code, file, updates, section, requests, write) ?? generic();
}

/** A template of the request, with the code of its call. */
function fill(
  file: FileFacts,
  { given }: Request,
  template: string,
  render = (e: Expr) => codeOf(file, e.range),
  reply?: string,
): string | undefined {
  return filled(template, (name) => {
    const value = name === 'reply' ? reply : given[+name];
    return typeof value === 'object' ? render(value) : value;
  });
}

/** The variables of the code that is written. */
interface Scope {
  readonly state: string;
  readonly from: string;
  fresh(wanted: string): string;
}

function scopeOf(taken: Set<string>, state: string | undefined, isStateTaken = false): Scope {
  const fresh = (wanted: string): string => {
    let name = wanted;
    for (let count = 1; taken.has(name); count++) name = count === 1 ? `new_${wanted}` : `${wanted}${count}`;
    taken.add(name);
    return name;
  };
  return { state: isStateTaken && state ? state : fresh(state && !taken.has(state) ? state : 'state'), from: fresh('from'), fresh };
}

interface Handled {
  readonly before: readonly string[];
  readonly reply: string;
  readonly state: string;
}

/** What the process does for a request with these arguments. One that is needed twice is bound first. */
function handled({ handling }: Request, args: readonly (string | undefined)[], scope: Scope): Handled | undefined {
  const templates = [...handling.before, handling.reply, handling.state ?? ''];
  const uses = templates.flatMap(slotsIn);
  const before: string[] = [];
  const values = new Map<string, string | undefined>([['from', scope.from]]);
  for (const [at, arg] of args.entries()) {
    const isRepeated = arg && /[( ]/.test(arg) && (uses.filter((name) => name === `${at}`).length > 1 || arg.includes('\n'));
    const name = isRepeated ? scope.fresh(handling.names?.[at] ?? 'value') : arg;
    if (isRepeated && name) before.push(assigned(name, arg));
    values.set(`${at}`, name);
  }
  for (const name of new Set(uses)) {
    if (name.startsWith('state')) values.set(name, name.replace('state', scope.state));
    else if (name.startsWith('='))
      values.set(name, handling.state && name === `=${handling.stateName}` ? scope.state : scope.fresh(name.slice(1)));
  }
  const codes = templates.map((each) => filled(each, (name) => values.get(name)));
  const [reply, state] = codes.slice(-2);
  if (reply === undefined || codes.includes(undefined)) return undefined;
  return { before: [...before, ...codes.slice(0, -2).flatMap((each) => each ?? [])], reply, state: state || scope.state };
}

const added = (file: FileFacts, { path, at, indentation }: Opening, code: string): SuggestedEdit =>
  placedIn(file, path, insertAt(at, indented(`\n\n${code}`, indentation)));

const replying = (kind: Request['kind'], reply: string, state: string): string =>
  kind === 'Agent' ? `{${reply}, ${state}}` : `{:reply, ${reply}, ${state}}`;

const block = (head: string, body: string): string => `${head} do\n  ${indented(body, '  ')}\nend`;

const hasWord = (code: string, word: string): boolean =>
  new RegExp(String.raw`(?<![\w.:@])${word.replace('?', '\\?')}(?![\w?!:(])`).test(code);

/** The request for a body, and the clause of the server that has it. */
function sending(
  { kind }: Request,
  target: string,
  timeout: string | undefined,
  message: string,
  scope: Scope,
  body: string,
  isUpdate = false,
) {
  const state = hasWord(body, scope.state) ? scope.state : `_${scope.state}`;
  const fun = body.includes('\n') ? `fn ${state} ->\n  ${indented(body, '  ')}\nend` : `fn ${state} -> ${body} end`;
  const name = kind === 'GenServer' ? 'GenServer.call' : isUpdate ? 'Agent.update' : 'Agent.get_and_update';
  const call = `${name}(${[target, kind === 'Agent' ? fun : message, timeout ?? []].flat().join(', ')})`;
  const from = hasWord(body, scope.from) ? scope.from : '_from';
  return { name, call, handler: kind === 'Agent' ? undefined : block(`def handle_call(${message}, ${from}, ${state})`, body) };
}

const labelFor = ({ kind }: Request, name: string): Label => ({
  title: `Read and write in one ${kind === 'Agent' ? name : 'call to the server'}`,
  caveat: 'The computation then runs in that process, so an exception in it stops the process.',
});

/** The section itself runs in the process. */
function moved(
  code: Code,
  file: FileFacts,
  updates: readonly LostUpdate[],
  section: Section,
  requests: readonly Request[],
  write: Request,
): Suggestion | undefined {
  const own = functionClauseOf(file, write.call)?.def;
  const last = section.statements.at(-1) as Expr;
  // `result = if … do write end`
  const bound = last.kind === 'match' && last.pattern.kind === 'variable' && branchesOf(last.value)[0] ? last : undefined;
  if (!own || (bound && section.exports.some((name) => name !== textOf(file, bound.pattern.range)))) return undefined;
  const statements = bound ? [...section.statements.slice(0, -1), bound.value] : section.statements;
  const reads = updates.map(({ read }) => read.call);
  // The server can read its own table.
  const isOwnTable = (call: Call): boolean =>
    call.module === write.front &&
    [...backingOf(code, { calls: `${call.module}.${call.name}`, arity: call.args.length })].join() === 'table';
  const isForeign = (e: Expr): boolean =>
    e.kind === 'call'
      ? !requests.some(
          ({ call }) =>
            call === e ||
            (call.module === 'Agent' && contains(call.range, e.range)) ||
            (call.args[0] === e && !call.local && call.module === 'GenServer'),
        ) &&
        !(reads.includes(e) && isOwnTable(e)) &&
        (/^(?:raise|throw|exit|self|node)$/.test(e.name) || !(isPureCall(code, e) || clockOf(e)))
      : e.kind === 'apply' || e.kind === 'receive';
  const deferral = deferEffects(file, statements, [...reads, ...requests.map(({ call }) => call)], write.call, isForeign);
  const exports = section.exports.length > 0 && !bound ? exportsOf(section) : undefined;
  if (!deferral || (deferral.tails.length > 0 && (exports || bound))) return undefined;

  const writes = new Set([
    ...updates.map((each) => each.write.call),
    ...requests.flatMap(({ call, handling }) => (handling.state ? call : [])),
  ]);
  const moving = {
    file,
    requests,
    writes,
    deferral,
    exports,
    from: own.module.name,
    home: write.home,
    attributes: new Map<string, string>(),
  };
  const first = bodyOf(moving, statements, write, false);
  const made = first?.isUpdate && write.kind === 'Agent' ? bodyOf(moving, statements, write, true) : first;
  const isLocal = write.front === own.module.name;
  const [target, timeout] = [write.target, write.timeout].map(
    (each) => each && fill(file, write, each, isLocal ? undefined : (e) => portable(moving, e, write.front)),
  );
  if (!made || !target) return undefined;

  const outer = exprsOf(section)
    .flatMap((e) => (e.kind === 'variable' ? bindingsUsedIn(file, e) : []))
    .filter(({ at }) => !contains(section.range, at.range));
  const variables = [...new Set([...outer.sort((a, b) => a.at.id - b.at.id).map(({ name }) => name), ...moving.attributes.keys()])];
  const server = serverOf(code, file, write.home);
  const isTaken = (name: string): boolean =>
    server?.handlers.some(({ message }) => message.split(' ')[1] === name) === true ||
    (!isLocal && code.functionsNamed(`${write.front}.${name}`).length > 0);
  const wanted = own.callback || /^(?:handle_\w+|perform|call|run)$/.test(own.name) ? 'update' : own.name.replace(/^do_|[?!]$/g, '');
  const tag = [wanted, `atomic_${wanted}`, `atomic_${wanted}2`].find((name) => !isTaken(name));
  const outside = (name: string): string => moving.attributes.get(name) ?? name;
  const sent = variables.filter((name) => hasWord(made.body, name));
  const messageOf = (names: readonly string[]): string => (names.length > 0 ? `{:${tag}, ${names.join(', ')}}` : `:${tag}`);
  const { handler } = sending(write, target, timeout, messageOf(sent), made.scope, made.body);
  const { name, call } = sending(
    write,
    target,
    timeout,
    messageOf(isLocal ? sent.map(outside) : sent),
    made.scope,
    made.body,
    made.isUpdate,
  );
  const opening = write.afterHandler ?? requests.find(({ afterHandler }) => afterHandler)?.afterHandler;
  if (!tag || (handler && !opening) || variables.some((each) => each.startsWith('&'))) return undefined;

  const parameters = variables.filter((each) => hasWord(call, each));
  const asked = isLocal ? call : `${prefixOf(file, write.call)}${tag}(${parameters.map(outside).join(', ')})`;
  const result = deferral.after(asked, made.scope.fresh('result'));
  const pattern = bound ? codeOf(file, bound.pattern.range) : exports;
  const path = (opening ?? write.afterClient)?.path ?? file.path;
  const logs = write.home !== own.module.name && /\bLogger\./.test(made.body);
  return {
    ...labelFor(write, name),
    edits: [
      replaceCode(file, section.range, pattern ? assigned(pattern, result) : result),
      ...(isLocal || !write.afterClient
        ? []
        : [added(file, write.afterClient, block(`def ${tag}${parameters[0] ? `(${parameters.join(', ')})` : ''}`, call))]),
      ...(handler && opening ? [added(file, opening, handler)] : []),
      ...(logs ? (server?.logging ?? []).map((edit) => placedIn(file, path, edit)) : []),
      ...withoutHelpers(
        file,
        requests.map((each) => each.call),
      ),
    ],
  };
}

interface Moving {
  readonly file: FileFacts;
  readonly requests: readonly Request[];
  readonly writes: ReadonlySet<Expr>;
  readonly deferral: Deferral;
  /** The reply, where later code needs variables of the section. */
  readonly exports: string | undefined;
  /** The module of the section, and the one that it moves to. */
  readonly from: string;
  readonly home: string;
  /** The attributes that it uses, by the variable that takes their value along. */
  readonly attributes: Map<string, string>;
}

/** Stands for code that cannot be written. */
const impossible = '\0';

/** The edits that make a name mean the same in another module. */
function requalified({ file, from, attributes }: Moving, e: Expr, to: string): readonly TextEdit[] {
  if (from === to) return [];
  if (e.kind === 'alias') return [replace(e.range, e.name)];
  if (e.kind === 'capture') return [replace(e.range, impossible)];
  if (e.kind === 'attribute') {
    attributes.set(e.name, `@${e.name}`);
    return [replace(e.range, e.name)];
  }
  if (e.kind !== 'call' || e.receiver || (e.local && e.module === 'Kernel')) return [];
  return [replace(e.callee, calledFunction(file, e)?.kind === 'defp' ? impossible : e.module === to ? e.name : `${e.module}.${e.name}`)];
}

const portable = (moving: Moving, e: Expr, to: string): string =>
  codeOf(
    moving.file,
    e.range,
    [...descendants(e)].flatMap((part) => requalified(moving, part, to)),
  );

/** The statements as the body of a callback: requests become what the process does for them, and each way out returns the state too. */
function bodyOf(moving: Moving, all: readonly Expr[], write: Request, isUpdate: boolean) {
  const { file, requests, writes, deferral, exports } = moving;
  const names = all.flatMap((e) => [...descendants(e)]).flatMap((e) => (e.kind === 'variable' && !isOfAgent(e) ? e.name : []));
  const [reads, next] = all;
  const reading =
    reads?.kind === 'match' && reads.pattern.kind === 'variable' && next ? requests.find(({ call }) => call === reads.value) : undefined;
  // `n = Agent.get(agent, & &1)` names the state.
  const isWhole =
    reading?.handling.before.length === 0 &&
    filled(reading.handling.reply, (name) => name) === 'state' &&
    slotsIn(reading.result)[0] === 'reply' &&
    !reading.result.includes(' ');
  const named = isWhole && reads?.kind === 'match' && writes.size === 1 ? textOf(file, reads.pattern.range) : undefined;
  const isBoundOnce =
    all.flatMap((e) => [...descendants(e)]).filter((e) => bindingAt(file, e)?.name === named && !isOfAgent(e)).length === 1;
  const isNamed = named !== undefined && isBoundOnce && !write.handling.before[0];
  const scope = scopeOf(new Set(names), isNamed ? named : requests.map(({ handling }) => handling.stateName).find(Boolean), isNamed);
  const replies: string[] = [];
  const hoisted = new Map<Expr, string[]>();

  function isOfAgent(variable: Expr): boolean {
    const at = (bindingAt(file, variable) ?? bindingsUsedIn(file, variable)[0])?.at;
    return at !== undefined && requests.some(({ call }) => contains(call.range, at.range));
  }
  const holdsWrite = (e: Expr): boolean => [...writes].some(({ range }) => contains(e.range, range));
  const render = (e: Expr): string => codeOf(file, e.range, editsIn(e));
  function run(request: Request): Handled {
    const isPortable =
      request.front === request.home || ![request.result, ...request.args].some((each) => /@|(?<![\w.])[a-z_]\w*\(/.test(each));
    const done =
      isPortable &&
      handled(
        request,
        request.args.map((each) => fill(file, request, each, render)),
        scope,
      );
    const reply = done && fill(file, request, request.result, render, request.result.includes(' ') ? asOperand(done.reply) : done.reply);
    return done && reply ? { ...done, reply } : { before: [], reply: impossible, state: impossible };
  }
  /** Of a part that is not the last of its way. */
  function editsIn(e: Expr): readonly TextEdit[] {
    const request = requests.find(({ call }) => call === e);
    if (!request) return [...requalified(moving, e, moving.home), ...children(e).flatMap(editsIn)];
    const { before, reply, state } = run(request);
    const [statement, parent] = [statementOf(file, e), parentOf(file, e)];
    const changes = state === scope.state ? [] : [assigned(scope.state, state)];
    const isFirst = isWholeOf(statement, e) || (parent === statement && parent.kind === 'case');
    const isKnown = !bindingsUsedIn(file, e).some(({ at }) => contains(statement.range, at.range) && !contains(e.range, at.range));
    if (changes[0] ? !isFirst || hasWord(reply, scope.state) : before[0] && !(isFirst || isKnown)) return [replace(e.range, impossible)];
    hoisted.set(statement, [...(hoisted.get(statement) ?? []), ...before, ...changes]);
    const isOperand =
      /^(?:binary|unary|field|access)$/.test(parent?.kind ?? '') || (parent?.kind === 'call' && parent.piped && parent.args[0] === e);
    return [replaceCode(file, e.range, isOperand ? asOperand(reply) : reply)];
  }
  function replyWith(value: string, state = scope.state): string {
    replies.push(exports ?? value);
    return isUpdate ? state : replying(write.kind, exports ?? value, state);
  }
  const lines = (statement: Expr, ...code: readonly string[]): string => [...(hoisted.get(statement) ?? []), ...code].join('\n');
  const writeOf = (e: Expr | undefined): Request | undefined => {
    const call = e?.kind === 'match' && (isAtom(e.pattern, 'ok') || textOf(file, e.pattern.range) === '_') ? e.value : e;
    return requests.find((each) => each.call === call && writes.has(each.call));
  };

  function returning(given: readonly Expr[]): string {
    const tail = deferral.tails.find(({ statements }) => given.includes(statements[0] as Expr));
    const statements = tail ? given.slice(0, given.indexOf(tail.statements[0] as Expr) + 1) : given;
    const [start, end] = [statements[0] as Expr, statements.at(-1) as Expr];
    const isLeaf = tail !== undefined || ![...descendants(end)].some((e) => requests.some(({ call }) => call === e));
    const closing = isLeaf && !(exports && hasPart(end, 'call')) ? writeOf(statements.at(-2)) : undefined;
    const leaf = (): string => tail?.marker ?? render(end);
    const edits = statements.slice(0, closing ? -2 : -1).map((e) => {
      const request = writeOf(e);
      if (!request)
        return replaceCode(
          file,
          e.range,
          holdsWrite(e) && !(e.kind === 'match' && writes.has(e.value)) ? impossible : ((code) => lines(e, code))(render(e)),
        );
      const { before, state } = run(request);
      return replaceCode(
        file,
        e.range,
        isNamed ? impossible : lines(e, ...before, ...(state === scope.state ? [] : [assigned(scope.state, state)])),
      );
    });
    const ending = closing ?? (tail ? undefined : writeOf(end));
    const range = { start: (closing ? (statements.at(-2) as Expr) : end).range.start, end: (tail ?? end).range.end };
    if (ending) {
      const { before, reply, state } = run(ending);
      const comments = file.comments.flatMap((each) =>
        closing && contains({ start: range.start, end: end.range.start }, each.range) ? each.text : [],
      );
      edits.push(
        replaceCode(file, range, lines(statementOf(file, ending.call), ...before, ...comments, replyWith(closing ? leaf() : reply, state))),
      );
    } else {
      const code =
        !tail && holdsWrite(end) ? branching(end) : exports && hasPart(end, 'call') ? `${leaf()}\n${replyWith('')}` : replyWith(leaf());
      edits.push(replaceCode(file, range, lines(statementOf(file, end), code)));
    }
    return codeOf(file, { start: start.range.start, end: range.end }, edits);
  }

  function branching(e: Expr): string {
    const branches = branchesOf(e);
    const heads = [...children(e)].flatMap((part) =>
      part.kind === 'clause' ? [...part.patterns, ...(part.guard ? [part.guard] : [])] : branches.includes(part) ? [] : [part],
    );
    // `:ok <- set(…)` as the last step that can fail.
    const step = e.kind === 'with' ? e.steps.filter(({ kind }) => kind === 'arrow').at(-1) : undefined;
    const stepping = step?.kind === 'arrow' && isAtom(step.pattern, 'ok') ? writeOf(step.value) : undefined;
    const done = stepping && run(stepping);
    const edits = [
      ...heads.flatMap((part) =>
        part === step && done
          ? replace(part.range, done.reply === ':ok' && !done.before[0] && !isNamed ? `${scope.state} = ${done.state}` : impossible)
          : editsIn(part),
      ),
      ...branches.map((branch) => replaceCode(file, codeRangeOf(branch), returning(statementsOf(branch)))),
    ];
    const code = branches[0] ? codeOf(file, e.range, edits) : impossible;
    const otherwise =
      e.kind === 'if' && !branches[1]
        ? replyWith('nil')
        : e.kind === 'with' && !e.otherwise[0]
          ? `other -> ${replyWith('other')}`
          : undefined;
    if (!otherwise) return code;
    if (/\bend$/.test(textOf(file, e.range))) return code.replace(/end$/, () => `else\n  ${otherwise}\nend`);
    const [, head, body = ''] = /^(.*?),\s+do:\s+(.*)$/s.exec(code) ?? [];
    return head && !body.startsWith('(') ? `${head} do\n  ${body}\nelse\n  ${otherwise}\nend` : impossible;
  }

  const body = returning(isNamed ? all.slice(1) : all)
    .replace(/^( *)\{:ok, (\w+)\} = \{:ok, (.*)\}$/gm, '$1$2 = $3')
    .replace(/\{:reply, (\w+), \w+\} = /g, (match, reply, _, whole) =>
      hasWord(whole.replace(match, ''), reply) ? match : match.replace(`, ${reply},`, ', _,'),
    );
  return body.includes(impossible)
    ? undefined
    : { body, scope, isUpdate: write.kind === 'Agent' && replies.every((each) => each === ':ok') };
}

/** A store in another module gets a `get_and_update` that takes the section as a function. */
function withFunction(
  code: Code,
  file: FileFacts,
  update: LostUpdate,
  section: Section,
  requests: readonly Request[],
  write: Request,
): Suggestion | undefined {
  const read = requests.find(({ call }) => call === update.read.call);
  const place = write.call.args.slice(0, -1);
  const isFree =
    code.functionsNamed(`${write.front}.get_and_update`).length === 0 &&
    write.front !== functionClauseOf(file, write.call)?.def.module.name;
  if (!read || !isFree || !write.afterClient || requests.length > 2 || write.call.args.at(-1) !== update.write.value) return undefined;
  if (read.call.args.length !== place.length || write.parameters.includes(undefined) || read.front !== write.front) return undefined;
  const nameOf = (e: Expr): string => write.parameters[write.given.indexOf(e)] ?? impossible;
  const names = place.map(nameOf);
  const scope = scopeOf(new Set([...names, 'fun', 'result', 'value']), read.handling.stateName);
  const run = (request: Request, render: (e: Expr) => string) =>
    handled(
      request,
      request.args.map((each) => fill(file, request, each, render)),
      scope,
    );
  const readName = (e: Expr): string => names[read.call.args.indexOf(e)] ?? impossible;
  const [got, put] = [run(read, readName), run(write, (e) => (e === update.write.value ? 'value' : nameOf(e)))];
  const current = got && fill(file, read, read.result, readName, got.reply);
  const target = fill(file, write, write.target, nameOf);
  // A branch that writes nothing stores again what it has read.
  const isAlways = section.statements.some((e) => isWholeOf(e, write.call));
  if (
    !got ||
    !put ||
    !current ||
    !target ||
    put.reply !== ':ok' ||
    !(isAlways || (put.before.length === 0 && !/fetch\(|\{:/.test(current)))
  )
    return undefined;
  const body = [...got.before, `{result, value} = fun.(${current})`, ...put.before, replying(write.kind, 'result', put.state)].join('\n');
  const message = `{:get_and_update, ${[...names.filter((name) => hasWord(body, name)), 'fun'].join(', ')}}`;
  const { name, call, handler } = sending(write, target, undefined, message, scope, body);
  const opening = write.afterHandler ?? read.afterHandler;
  const client = updateFunctionSuggestion(code, file, update, section, {
    place,
    getAndUpdate: `${prefixOf(file, write.call)}get_and_update`,
  });
  const definition = elixir`
    @doc "Reads and writes in one step. The function returns a result and the new value."
    ${block(`def get_and_update(${[...names, 'fun'].join(', ')})`, call)}`;
  if (!client || (handler && !opening)) return undefined;
  return {
    ...labelFor(write, name),
    edits: [...client.edits, added(file, write.afterClient, definition), ...(handler && opening ? [added(file, opening, handler)] : [])],
  };
}
