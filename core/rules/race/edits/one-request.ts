/** Merges a get, a computation and a set into a single request to the GenServer or Agent that owns the state. */

import { isPureCall, storageKindsOf } from '../../../analysis/stores/backing';
import type { LostUpdate } from '../../../analysis/stores/lost-updates';
import { bindingsUsedIn } from '../../../analysis/values/bindings';
import { branchesOf } from '../../../analysis/values/data-flow';
import { clockOf } from '../../../analysis/values/known-functions';
import { statementConsistsOf } from '../../../analysis/values/result-branches';
import { type FileFacts, functionClauseOf, textOf } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { insertAt } from '../../../lint/edits/basic';
import { assignmentCode, codeOf, elixir, fnCode, indented, modulePrefixOf, replaceCode, withEditPath } from '../../../lint/edits/code';
import { deferEffects } from '../../../lint/edits/deferred';
import { removeUnusedHelpers } from '../../../lint/edits/leftovers';
import { exportsTupleCode, exprsOf, withResultStatement } from '../../../lint/edits/sections';
import type { SuggestedEdit, Suggestion } from '../../../lint/rule';
import { contains } from '../../../text/positions';
import {
  type CallbackScope,
  callbackBodyOf,
  codeForModule,
  createCallbackScope,
  fillRequestTemplate,
  handlerCodeOf,
  mentionsVariable,
  replyTupleCode,
  untranslatableMarker,
} from './state-callback';
import { type InsertionPoint, type Request, requestOf, serverOf } from './state-requests';
import { type LostUpdateContext, updateFunctionSuggestion } from './update-function';

/** Suggests replacing the section with one request. `updates` are its lost updates; a transfer has two. */
export function oneRequestSuggestion(subject: LostUpdateContext, updates: readonly LostUpdate[]): Suggestion | undefined {
  const { code, file, update, section: given } = subject;
  const section = branchesOf(given.statements.at(-1) as Expr)[0] ? given : withResultStatement(file, given);
  const requests = exprsOf(section).flatMap((e) => (e.kind === 'call' && requestOf(code, file, e)) || []);
  const write = requests.find(({ call }) => call === update.write.call);
  const [, other] = updates;
  if (!write) return undefined;
  const targetOf = (request: Request) =>
    fillRequestTemplate(request, request.target, (e) => codeOf(file, e.range))?.replaceAll('__MODULE__', request.front);
  const isSameOwner = (request: Request): boolean =>
    request.home === write.home &&
    (targetOf(request) === targetOf(write) || (!other && request.call === update.read.call && request.front !== write.front));
  if (!requests.every(isSameOwner)) return undefined;
  const generic = () => (other ? undefined : getAndUpdateSuggestion({ ...subject, section }, requests, write));
  // For a generic key-value store, prefer passing a function over moving the caller's logic into the store.
  const isGeneric =
    /^(?:put|set|write|store|save)$/.test(write.call.name) && section.statements.some((e) => statementConsistsOf(e, write.call));
  return (isGeneric ? generic() : undefined) ?? moveIntoProcessSuggestion({ ...subject, section }, updates, requests, write) ?? generic();
}

const block = (head: string, body: string): string => `${head} do\n  ${indented(body, '  ')}\nend`;

/** The code to run in the owning process. `isUpdate` means that it returns only the new state, with no reply. */
type Callback = { readonly scope: CallbackScope; readonly body: string; readonly isUpdate?: boolean };

const parameterFor = (name: string, body: string): string => (mentionsVariable(body, name) ? name : `_${name}`);

function requestCode({ kind }: Request, target: string, message: string, { scope, body, isUpdate }: Callback, timeout?: string): string {
  const name = kind === 'Agent' ? `Agent.${isUpdate ? 'update' : 'get_and_update'}` : 'GenServer.call';
  return `${name}(${[target, kind === 'Agent' ? fnCode(parameterFor(scope.state, body), body) : message, timeout ?? []].flat().join(', ')})`;
}

/**
 * Returns edits that add the `client` function and the `handle_call` clause, or undefined if there is nowhere to insert the clause. The
 * first of `requests` must be the write.
 */
function clientAndHandlerEdits(file: FileFacts, requests: readonly Request[], message: string, { scope, body }: Callback, client?: string) {
  const { kind, afterClient } = requests[0] as Request;
  const added = ({ path, at, indentation }: InsertionPoint, code: string) =>
    withEditPath(file, path, insertAt(at, indented(`\n\n${code}`, indentation)));
  const edits = client && afterClient ? [added(afterClient, client)] : [];
  const opening = requests.find(({ afterHandler }) => afterHandler)?.afterHandler;
  const head = `def handle_call(${message}, ${mentionsVariable(body, scope.from) ? scope.from : '_from'}, ${parameterFor(scope.state, body)})`;
  return kind === 'Agent' ? edits : opening && [...edits, added(opening, block(head, body))];
}

const suggestionOf = (request: string, edits: readonly SuggestedEdit[]): Suggestion => ({
  title: `Read and write in one ${/^Agent\.\w+/.exec(request)?.[0] ?? 'call to the server'}`,
  caveat: 'The computation then runs in that process, so an exception in it stops the process.',
  class: 'fix',
  edits,
});

/** Suggests moving the section's code into the process that owns the state. */
function moveIntoProcessSuggestion(
  { code, file, section }: LostUpdateContext,
  updates: readonly LostUpdate[],
  requests: readonly Request[],
  write: Request,
) {
  const own = functionClauseOf(file, write.call)?.def;
  const last = section.statements.at(-1) as Expr;
  // The section may end in `result = if … do write end`.
  const bound = last.kind === 'match' && last.pattern.kind === 'variable' && branchesOf(last.value)[0] ? last : undefined;
  if (!own || (bound && section.exports.some((name) => name !== textOf(file, bound.pattern.range)))) return undefined;
  // Moving the caller's struct into the store would give the store a compile-time dependency on the caller.
  const hasOwnStruct = exprsOf(section).some((e) => e.kind === 'map' && e.struct?.kind === 'alias' && e.struct.name === own.module.name);
  if (hasOwnStruct && write.home !== own.module.name) return undefined;
  const statements = bound ? [...section.statements.slice(0, -1), bound.value] : section.statements;
  const reads = updates.map(({ read }) => read.call);
  const calls = requests.map(({ call }) => call);
  // The server can read its own table.
  const isOwnTable = (call: Call): boolean =>
    call.module === write.front &&
    [...storageKindsOf(code, { calls: `${call.module}.${call.name}`, arity: call.args.length })].join() === 'table';
  const isPartOf = (call: Call, e: Expr): boolean =>
    call.module === 'Agent' ? contains(call.range, e.range) : call === e || (call.module === 'GenServer' && call.args[0] === e);
  const isForeign = (e: Expr): boolean => {
    if (e.kind !== 'call') return e.kind === 'apply' || e.kind === 'receive';
    if (calls.some((call) => isPartOf(call, e)) || (reads.includes(e) && isOwnTable(e))) return false;
    return /^(?:raise|throw|exit|self|node)$/.test(e.name) || (e.local && e.name.endsWith('!')) || !(isPureCall(code, e) || clockOf(e));
  };
  const deferral = deferEffects(file, statements, [...reads, ...calls], write.call, isForeign);
  const exports = section.exports.length > 0 && !bound ? exportsTupleCode(section) : undefined;
  if (!deferral || (deferral.tails.length > 0 && (exports || bound))) return undefined;

  const writes = new Set([...updates.map((each) => each.write), ...requests.filter(({ handling }) => handling.state)].map((e) => e.call));
  const moving = { file, requests, writes, tails: deferral.tails, exports, from: own.module.name, attributes: new Map<string, string>() };
  const first = callbackBodyOf(moving, statements, write, false);
  const made = first?.repliesOk && write.kind === 'Agent' ? callbackBodyOf(moving, statements, write, true) : first;
  const isLocal = write.front === own.module.name;
  const [target, timeout] = [write.target, write.timeout].map(
    (each) => each && fillRequestTemplate(write, each, (e) => codeForModule(moving, e, write.front)),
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
  const sent = variables.filter((name) => mentionsVariable(made.body, name));
  const messageOf = (names: readonly string[]): string => (names.length > 0 ? `{:${tag}, ${names.join(', ')}}` : `:${tag}`);
  const call = requestCode(write, target, messageOf(isLocal ? sent.map(outside) : sent), made, timeout);
  const parameters = variables.filter((each) => mentionsVariable(call, each));
  const client = isLocal ? undefined : block(`def ${tag}${parameters[0] ? `(${parameters.join(', ')})` : ''}`, call);
  const added = clientAndHandlerEdits(file, [write, ...requests], messageOf(sent), made, client);
  if (!tag || !added || variables.some((each) => each.startsWith('&'))) return undefined;

  const asked = isLocal ? call : `${modulePrefixOf(file, write.call)}${tag}(${parameters.map(outside).join(', ')})`;
  const result = deferral.after(asked, made.scope.fresh('result'));
  const pattern = bound ? codeOf(file, bound.pattern.range) : exports;
  const logs = write.home !== own.module.name && /\bLogger\./.test(made.body);
  const logging = logs ? (server?.logging ?? []).map((edit) => withEditPath(file, added.at(-1)?.path ?? file.path, edit)) : [];
  const edits = [replaceCode(file, section.range, pattern ? assignmentCode(pattern, result) : result), ...added, ...logging];
  return suggestionOf(call, [...edits, ...removeUnusedHelpers(file, calls, edits)]);
}

/** Suggests adding a `get_and_update` to a store in another module, and passing it the section as a function. */
function getAndUpdateSuggestion(subject: LostUpdateContext, requests: readonly Request[], write: Request): Suggestion | undefined {
  const { code, file, update, section } = subject;
  const read = requests.find(({ call }) => call === update.read.call);
  const place = write.call.args.slice(0, -1);
  const isFree =
    code.functionsNamed(`${write.front}.get_and_update`).length === 0 &&
    write.front !== functionClauseOf(file, write.call)?.def.module.name;
  if (!read || !isFree || !write.afterClient || requests.length > 2 || write.call.args.at(-1) !== update.write.value) return undefined;
  if (read.call.args.length !== place.length || write.parameters.includes(undefined) || read.front !== write.front) return undefined;
  const nameOf = (e: Expr): string => write.parameters[write.given.indexOf(e)] ?? untranslatableMarker;
  const names = place.map(nameOf);
  const scope = createCallbackScope(new Set([...names, 'fun', 'result', 'value']), read.handling.stateName);
  const readName = (e: Expr): string => names[read.call.args.indexOf(e)] ?? untranslatableMarker;
  const [got, put] = [
    handlerCodeOf(read, readName, scope),
    handlerCodeOf(write, (e) => (e === update.write.value ? 'value' : nameOf(e)), scope),
  ];
  const current = got && fillRequestTemplate(read, read.result, readName, got.reply);
  const target = fillRequestTemplate(write, write.target, nameOf);
  if (!got || !put || !current || !target || put.reply !== ':ok') return undefined;
  // A branch without a write would store the old value again, so that must be a no-op.
  const isAlways = section.statements.some((e) => statementConsistsOf(e, write.call));
  if (!isAlways && (put.before.length > 0 || /fetch\(|\{:/.test(current))) return undefined;
  const body = [...got.before, `{result, value} = fun.(${current})`, ...put.before, replyTupleCode(write.kind, 'result', put.state)].join(
    '\n',
  );
  const message = `{:get_and_update, ${[...names.filter((name) => mentionsVariable(body, name)), 'fun'].join(', ')}}`;
  const call = requestCode(write, target, message, { scope, body });
  const client = updateFunctionSuggestion(subject, { place, getAndUpdate: `${modulePrefixOf(file, write.call)}get_and_update` });
  const definition = elixir`
    @doc "Reads and writes in one step. The function returns a result and the new value."
    ${block(`def get_and_update(${[...names, 'fun'].join(', ')})`, call)}`;
  const added = clientAndHandlerEdits(file, [write, read], message, { scope, body }, definition);
  return client && added && suggestionOf(call, [...client.edits, ...added]);
}
