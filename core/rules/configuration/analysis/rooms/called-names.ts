/** Finds the functions that a call may run, also if its module is a value. */

import { type CallSite, stepAt } from '../../../../analysis/calls/call-graph';
import { hasClusterRegistryName } from '../../../../analysis/nodes/cluster-registry';
import { defineFlow } from '../../../../analysis/solver/flow';
import { lastPart } from '../../../../analysis/sources/project-sources';
import type { Code } from '../../../../analysis/summaries/project-code';
import type { Summary } from '../../../../analysis/summaries/summary';
import { constantOf } from '../../../../analysis/values/evaluation/evaluate';
import { calledName, labelOf } from '../../../../elixir/ir';
import { libraryFunctions, splitName } from '../../../../libraries/functions';
import { callAt } from './tie';

/** Whether the module of the call is a value. */
export const isDynamic = (site: CallSite): boolean => /^[a-z_?]\w*\./.test(stepAt(site).calls);

/** `setting` is the key of the setting whose default the module is. */
const modules = defineFlow<{ readonly module: string | undefined; readonly setting?: string }>('modules of calls', {
  stopAt: (_, e) => calledName(e) === 'Kernel.raise',
  from(file, e) {
    if (e.kind === 'alias') return { module: e.name };
    const [, key, fallback] = e.kind === 'call' && calledName(e) === 'Application.get_env' ? e.args : [];
    return key && { module: key.kind === 'atom' ? constantOf(file, fallback) : undefined, setting: labelOf(key) };
  },
});

const isConfigured = (code: Code, setting: string): boolean =>
  code.filesWith([setting, /\bconfig\b/]).some(({ path }) => /(?:^|\/)config\/(?!test\.exs)/.test(path));

/** For a function of a protocol, returns its implementations in the project. */
function definitionsOf(code: Code, calls: string): readonly Summary[] {
  const own = code.functionsNamed(calls).filter(({ heads }) => heads.length > 0);
  const { module, name } = splitName(calls);
  if (own.length > 0 || !/^[A-Z]/.test(module) || !code.mentions(`defprotocol ${module}`)) return own;
  const functions = code.filesWith(['defimpl', lastPart(module)]).flatMap((file) => file.functions);
  return functions.filter((fn) => fn.name === name && fn.module.startsWith(`${module}.`));
}

/** Returns the call's own name, if the code does not show all modules that it may go to. */
export function namesCalledAt(code: Code, site: CallSite): readonly string[] {
  const { calls, within = '' } = stepAt(site);
  const { module, name } = splitName(calls);
  const call = isDynamic(site) ? callAt(code, site) : undefined;
  if (!call?.e.receiver) {
    const meanings = module === '' ? code.meaningsOf(name, within) : [];
    return meanings.length > 0 ? meanings : [calls];
  }
  const { sources, ends, isPartial } = modules.into(call.file, call.e.receiver, code);
  const isShown = sources.every(({ found }) => found.module && !(found.setting && isConfigured(code, found.setting)));
  const isComplete = sources.length > 0 && [...ends].every((end) => end === 'barrier') && !isPartial;
  return isShown && isComplete ? sources.map(({ found }) => `${found.module}.${name}`) : [calls];
}

/** Returns the project's functions with this name and arity. A stand-in for a library does not count, nor does a cluster registry. */
export const functionsCalled = (code: Code, name: string, arity: number): readonly Summary[] =>
  libraryFunctions.has(name) || hasClusterRegistryName(splitName(name).module)
    ? []
    : definitionsOf(code, name).filter((fn) => fn.minArity <= arity && arity <= fn.arity);

/** Returns the project's functions that a call runs in its own process. */
export const functionsRunAt = (code: Code, site: CallSite): readonly Summary[] =>
  namesCalledAt(code, site).flatMap((name) => functionsCalled(code, name, stepAt(site).arity));
