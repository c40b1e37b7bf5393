/** Finds the code that keeps uploaded files on the disk of its own node. */

import { type CallSite, placeOf, stepAt } from '../analysis/calls/call-graph';
import type { RequestPath } from '../analysis/servers/server-calls';
import { defineFlow } from '../analysis/solver/flow';
import type { Code } from '../analysis/summaries/project-code';
import { withPath } from '../analysis/values/flow/parts';
import { callsTo, type FileFacts, groupBy } from '../elixir/facts';
import { calledName, children, isAlias } from '../elixir/ir';
import { fileCopyFunctions } from '../libraries/ets';
import { splitName } from '../libraries/functions';
import { temporaryPathFunctions, uploadConsumers, uploadStruct, waffle } from '../libraries/uploads';
import { effectiveSettingOf } from '../project/config';
import type { ProjectFacts } from '../project/project';
import { isOneOf } from '../text/one-of';
import { callsMatching, type LocalStore, writtenBy } from './local-stores';

/** A copy of a file counts, since an upload arrives as one. Other writes count only in code that takes an upload. */
export function storedUploadsOf({ code }: ProjectFacts): readonly LocalStore[] {
  const writes = callsMatching(code, 'File.', /^File\.(?:cp|copy|rename|write)!?$/);
  return [...groupBy(writes, (site) => site.function.module)].map(([name, own]) => {
    const requests = writtenBy(code, own).requests.filter((path) => {
      const write = path.at(-1) as CallSite;
      return (fileCopyFunctions.includes(stepAt(write).calls) || takesUpload(path)) && !isTemporary(code, write);
    });
    const reached = own.filter((write) => requests.some((path) => path.at(-1) === write));
    return { kind: 'upload', name, declared: undefined, writes: reached, requests };
  });
}

/** Waffle writes the files itself, if production chooses its local storage. */
export function waffleUploadsOf({ code, config }: ProjectFacts): readonly LocalStore[] {
  const storage = effectiveSettingOf(config, waffle.app, ['storage']);
  if (!storage || !isAlias(storage.value, waffle.localStorage)) return [];
  const isDefinition = (module: string) => code.moduleNamed(module)?.uses.some((use) => use.module === waffle.definition);
  const stores = callsMatching(code, '.store', /\.store$/).filter((site) => isDefinition(splitName(stepAt(site).calls).module));
  const writes = [...stores, ...callsMatching(code, 'cast_attachments', /\bcast_attachments$/)];
  return [{ kind: 'upload', name: waffle.name, declared: storage, ...writtenBy(code, writes) }];
}

const takesUpload = (path: RequestPath): boolean =>
  path.some((site) => site.function.names.includes(uploadStruct) || stepAt(site).under.some((name) => uploadConsumers.test(name)));

const temporaryPaths = defineFlow<true>('temporary paths', {
  from(_, e) {
    const text = e.kind === 'string' ? e.parts[0] : undefined;
    return temporaryPathFunctions.test(calledName(e)) || (typeof text === 'string' && /^\/tmp(?:\/|$)/.test(text));
  },
  through: (_, e) =>
    isOneOf(e.kind, 'string', 'binary', 'list') || calledName(e).startsWith('Path.') ? withPath(children(e), []) : undefined,
  crosses: ['result', 'caller', 'argument'],
});

const targetsIn = (file: FileFacts): readonly { readonly start: number; readonly id: number | undefined }[] =>
  callsTo(file, [...fileCopyFunctions, 'File.write', 'File.write!']).map(({ name, callee, args }) => ({
    start: callee.start,
    id: args[name.startsWith('write') ? 0 : 1]?.id,
  }));

function isTemporary(code: Code, write: CallSite): boolean {
  const { path, range } = placeOf(write);
  const id = code.gatherIn(path, targetsIn).find(({ start }) => start === range.start)?.id;
  return id !== undefined && temporaryPaths.at(code, path, id).length > 0;
}
