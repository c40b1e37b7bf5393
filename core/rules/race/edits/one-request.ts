/** Makes a get, a computation and a set one request to the GenServer or the Agent that owns the state. */

import { backingOf, isPureCall } from '../../../analysis/stores/backing';
import type { LostUpdate } from '../../../analysis/stores/lost-updates';
import type { Code } from '../../../analysis/summaries/project-code';
import { bindingsUsedIn } from '../../../analysis/values/bindings';
import { branchesOf } from '../../../analysis/values/data-flow';
import { clockOf } from '../../../analysis/values/known-functions';
import { isWholeOf } from '../../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf, textOf } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { insertAt } from '../../../lint/edits/basic';
import { assigned, codeOf, elixir, fnOf, indented, placedIn, prefixOf, replaceCode } from '../../../lint/edits/code';
import { deferEffects } from '../../../lint/edits/deferred';
import { withoutHelpers } from '../../../lint/edits/leftovers';
import { exportsOf, exprsOf, type Section, withResult } from '../../../lint/edits/sections';
import type { SuggestedEdit, Suggestion } from '../../../lint/rule';
import type { Label } from '../../../text/labels';
import { contains } from '../../../text/positions';
import { bodyOf, fill, handled, hasWord, impossible, portable, replying, type Scope, scopeOf } from './state-callback';
import { type Opening, type Request, requestOf, serverOf } from './state-requests';
import { updateFunctionSuggestion } from './update-function';

/** `updates` are those of the section: a transfer has two. */
export function oneRequestSuggestion(code: Code, file: FileFacts, updates: readonly LostUpdate[], given: Section): Suggestion | undefined {
  const section = branchesOf(given.statements.at(-1) as Expr)[0] ? given : withResult(file, given);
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

const added = (file: FileFacts, { path, at, indentation }: Opening, code: string): SuggestedEdit =>
  placedIn(file, path, insertAt(at, indented(`\n\n${code}`, indentation)));

const block = (head: string, body: string): string => `${head} do\n  ${indented(body, '  ')}\nend`;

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
  const name = kind === 'GenServer' ? 'GenServer.call' : isUpdate ? 'Agent.update' : 'Agent.get_and_update';
  const call = `${name}(${[target, kind === 'Agent' ? fnOf(state, body) : message, timeout ?? []].flat().join(', ')})`;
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
  // A store that is given its caller's struct would depend on that module at compile time.
  const hasOwnStruct = exprsOf(section).some((e) => e.kind === 'map' && e.struct?.kind === 'alias' && e.struct.name === own.module.name);
  if (hasOwnStruct && write.home !== own.module.name) return undefined;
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
        (/^(?:raise|throw|exit|self|node)$/.test(e.name) || (e.local && e.name.endsWith('!')) || !(isPureCall(code, e) || clockOf(e)))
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
  const edits = [
    replaceCode(file, section.range, pattern ? assigned(pattern, result) : result),
    ...(isLocal || !write.afterClient
      ? []
      : [added(file, write.afterClient, block(`def ${tag}${parameters[0] ? `(${parameters.join(', ')})` : ''}`, call))]),
    ...(handler && opening ? [added(file, opening, handler)] : []),
    ...(logs ? (server?.logging ?? []).map((edit) => placedIn(file, path, edit)) : []),
  ];
  const calls = requests.map((each) => each.call);
  return { ...labelFor(write, name), class: 'fix', edits: [...edits, ...withoutHelpers(file, calls, edits)] };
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
    class: 'fix',
    edits: [...client.edits, added(file, write.afterClient, definition), ...(handler && opening ? [added(file, opening, handler)] : [])],
  };
}
