/** Finds the other calls in a project that access the same store and key, by comparing constant arguments. */

import { collect, enclosing, type FileFacts, fullNameOf, functionClauseOf } from '../../elixir/facts';
import { libraryFunctionOf, splitName } from '../../libraries/functions';
import { type CallSite, callSitesInFunction, libraryEntryOf, stepAt } from '../calls/call-graph';
import { lastPart } from '../sources/project-sources';
import type { Code } from '../summaries/project-code';
import type { ValueSummary } from '../summaries/summary';
import { nounOfWrite } from './operations';

/** Returns the constant that identifies a table or a kind of key: `:users`, `:user` for `{:user, id}`, `user:` for `"user:#{id}"`. */
function tagOf(term: ValueSummary | undefined): string | undefined {
  const tag = term?.constant ?? term?.template?.replace(/[{*].*/, '');
  return !tag || /^(?::nil|:true|:false|-?[\d.]+)$/.test(tag) ? undefined : tag;
}

/** Returns the tags of a call's store and key. Skips a server message, whose tag is only a verb, and the value argument of a write. */
function storeAndKeyTagsOf(site: CallSite): readonly (string | undefined)[] {
  const { calls, args } = stepAt(site);
  const isRow = args.at(-1)?.size !== undefined && calls.startsWith(':');
  const place = calls.startsWith('GenServer.') ? args.slice(0, 1) : isWrite(site) && !isRow ? args.slice(0, -1) : args;
  return [tagOf(place[0]), tagOf(place[1])];
}

export function isWrite(site: CallSite): boolean {
  const { calls, args } = stepAt(site);
  const verb = calls.startsWith('GenServer.') ? (args[1]?.constant?.slice(1) ?? '') : lastPart(calls);
  return verb !== 'update_counter' && nounOfWrite(verb.replace(/^dirty_|!$/, '')) !== undefined;
}

/** Returns the calls into the same module that may access the same store and key, including this call. Empty for an Ecto repository. */
export function accessesOfSameKey(code: Code, call: CallSite): readonly CallSite[] {
  const { module, name } = splitName(stepAt(call).calls);
  if (module === '' || libraryFunctionOf({ module, name })?.does.endsWith('rows')) return [];
  const tags = storeAndKeyTagsOf(call);
  const isOwn = code.defines(module);
  // If a library's table or server has no constant name, only the calling module is searched.
  const store = tags[0]?.replace(/^:/, '');
  const files = isOwn ? code.filesNaming(module) : store === undefined ? undefined : code.filesWith([lastPart(store), lastPart(module)]);
  return (files?.flatMap(({ functions }) => functions) ?? code.functionsOf(call.function.module))
    .flatMap(callSitesInFunction)
    .filter((other) => {
      const step = stepAt(other);
      if (splitName(step.calls).module !== module || libraryEntryOf(code, step)?.does.match(/^(?:starts|creates)/)) return false;
      const found = storeAndKeyTagsOf(other);
      if (!isOwn && found[0] === undefined && other.function.path !== call.function.path) return false;
      return tags.every((tag, at) => tag === undefined || found[at] === undefined || tag === found[at]);
    });
}

/** Whether both calls have the same store and key tags. If they have no tags, they must also be in the same module. */
export function hasSameStoreAndKey(a: CallSite, b: CallSite): boolean {
  const [ours, theirs] = [storeAndKeyTagsOf(a), storeAndKeyTagsOf(b)];
  const isNamed = ours.some((tag) => tag !== undefined);
  return ours.every((tag, at) => tag === theirs[at]) && (isNamed || a.function.module === b.function.module);
}

export const writesOfSameKey = (code: Code, write: CallSite): readonly CallSite[] =>
  accessesOfSameKey(code, write).filter((other) => isWrite(other) && hasSameStoreAndKey(write, other));

/** Returns one call site in each function that passes this field to a changeset or an update. */
export const writesOfField = (code: Code, field: string): readonly CallSite[] =>
  code
    .gather([`${field}:`], changedFieldsIn)
    .filter(({ name }) => name === field)
    .flatMap(({ within }) => code.functionsNamed(within).flatMap((fn) => callSitesInFunction(fn).slice(0, 1)));

const changedFieldsIn = (file: FileFacts) =>
  collect(file.exprs, (e) => {
    if (e.kind !== 'pair' || e.key.kind !== 'atom') return [];
    const def = /change|update/.test(enclosing(file, e, 'call')?.name ?? '') ? functionClauseOf(file, e)?.def : undefined;
    return def ? [{ name: e.key.value, within: fullNameOf(def) }] : [];
  });
