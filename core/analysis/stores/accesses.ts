/** The other calls of a project that read or write the same store, as far as constants tell. */

import { collect, enclosing, type FileFacts, fullNameOf, functionClauseOf } from '../../elixir/facts';
import { libraryFunctionOf, splitName } from '../../libraries/functions';
import { libraryOf, type Spot, spotsOf, stepAt } from '../calls/call-graph';
import { lastPart } from '../sources/project-sources';
import type { Code } from '../summaries/project-code';
import type { Term } from '../summaries/summary';
import { nounOfWrite } from './operations';

/** What names a table or a kind of key: `:users`, `:user` of `{:user, id}`, `user:` of `"user:#{id}"`. */
function tagOf(term: Term | undefined): string | undefined {
  const tag = term?.constant ?? term?.template?.replace(/[{*].*/, '');
  return !tag || /^(?::nil|:true|:false|-?[\d.]+)$/.test(tag) ? undefined : tag;
}

/** Of the store and the key. A message to a server begins with its verb, and a write ends with its value. */
export function tagsOf(spot: Spot): readonly (string | undefined)[] {
  const { calls, args } = stepAt(spot);
  const isRow = args.at(-1)?.size !== undefined && calls.startsWith(':');
  const place = calls.startsWith('GenServer.') ? args.slice(0, 1) : isWrite(spot) && !isRow ? args.slice(0, -1) : args;
  return [tagOf(place[0]), tagOf(place[1])];
}

export function isWrite(spot: Spot): boolean {
  const { calls, args } = stepAt(spot);
  const verb = calls.startsWith('GenServer.') ? (args[1]?.constant?.slice(1) ?? '') : lastPart(calls);
  return verb !== 'update_counter' && nounOfWrite(verb.replace(/^dirty_|!$/, '')) !== undefined;
}

/** The calls of the same module that may be about the same store and key, and the call itself. Of an Ecto repository there are none. */
export function accessesLike(code: Code, call: Spot): readonly Spot[] {
  const { module, name } = splitName(stepAt(call).calls);
  if (module === '' || libraryFunctionOf({ module, name })?.does.endsWith('rows')) return [];
  const tags = tagsOf(call);
  const isOwn = code.defines(module);
  // Without a name, a table or a server of a library is that of one file.
  const store = tags[0]?.replace(/^:/, '');
  const files = isOwn ? code.filesNaming(module) : store === undefined ? undefined : code.filesWith([lastPart(store), lastPart(module)]);
  return (files?.flatMap(({ functions }) => functions) ?? code.functionsOf(call.by.module)).flatMap(spotsOf).filter((other) => {
    const step = stepAt(other);
    if (splitName(step.calls).module !== module || libraryOf(code, step)?.does.match(/^(?:starts|creates)/)) return false;
    const found = tagsOf(other);
    if (!isOwn && found[0] === undefined && other.by.path !== call.by.path) return false;
    return tags.every((tag, at) => tag === undefined || found[at] === undefined || tag === found[at]);
  });
}

/** Whether both name the same store and key; where those are computed, whether they also stand in one module. */
export function isSamePlace(a: Spot, b: Spot): boolean {
  const [ours, theirs] = [tagsOf(a), tagsOf(b)];
  const isNamed = ours.some((tag) => tag !== undefined);
  return ours.every((tag, at) => tag === theirs[at]) && (isNamed || a.by.module === b.by.module);
}

export const writesLike = (code: Code, write: Spot): readonly Spot[] =>
  accessesLike(code, write).filter((other) => isWrite(other) && isSamePlace(write, other));

/** A call of each function that gives a field of that name to a changeset or an update. */
export const writesOfField = (code: Code, field: string): readonly Spot[] =>
  code
    .gather([`${field}:`], changedFieldsIn)
    .filter(({ name }) => name === field)
    .flatMap(({ within }) => code.functionsNamed(within).flatMap((by) => spotsOf(by).slice(0, 1)));

const changedFieldsIn = (file: FileFacts) =>
  collect(file.exprs, (e) => {
    if (e.kind !== 'pair' || e.key.kind !== 'atom') return [];
    const def = /change|update/.test(enclosing(file, e, 'call')?.name ?? '') ? functionClauseOf(file, e)?.def : undefined;
    return def ? [{ name: e.key.value, within: fullNameOf(def) }] : [];
  });
