/** Finds which modules a call starts as a process. */

import { type CallSite, stepAt } from '../../../../analysis/calls/call-graph';
import { namesakeOf } from '../../../../analysis/nodes/cluster-registry';
import { serverModules } from '../../../../analysis/servers/servers';
import { defineFlow } from '../../../../analysis/solver/flow';
import type { Code } from '../../../../analysis/summaries/project-code';
import { constantOf } from '../../../../analysis/values/evaluation/evaluate';
import { withPath } from '../../../../analysis/values/flow/parts';
import { calledName, keywordValue } from '../../../../elixir/ir';
import { splitName } from '../../../../libraries/functions';
import { callAt } from './tie';

const childModules = defineFlow<string>('modules of children', {
  from(file, e, path) {
    if (e.kind === 'capture' && e.name === 'child_spec') return e.module;
    if (path.length > 0) return undefined;
    if (e.kind === 'alias') return constantOf(file, e);
    return e.kind === 'call' && e.name === 'child_spec' && e.args.length === 1 && e.module;
  },
  through(_, e, path) {
    if (path.length > 0) return undefined;
    if (e.kind === 'map') return withPath([keywordValue(e, 'start') ?? e.base], []);
    if (e.kind === 'tuple')
      return withPath([e.items[0], e.items[2]?.kind === 'list' ? e.items[2].items.find(({ kind }) => kind === 'alias') : undefined], []);
    return e.kind === 'call' && /^(?:Supervisor\.child_spec|Map\.(?:put|merge))$/.test(calledName(e))
      ? withPath([e.args[0]], [])
      : undefined;
  },
});

/** Returns the modules in the list that a call of `Supervisor.start_link` or `init` gets, as far as the code shows them. */
export function modulesListedAt(code: Code, site: CallSite): readonly string[] {
  const { file, e } = (/^Supervisor\.(?:start_link|init)$/.test(stepAt(site).calls) && callAt(code, site)) || {};
  return file && e?.args[0] ? childModules.into(file, e.args[0], code, ['item']).sources.map(({ found }) => found) : [];
}

export const startsChild = (site: CallSite): boolean => /^(?:Dynamic)?Supervisor\.start_child$/.test(namesakeOf(stepAt(site).calls));

/** Returns the callback modules that the call may start. Empty if it starts none, or if the code does not show which. */
export function modulesStartedAt(code: Code, site: CallSite): readonly string[] {
  const { calls, args } = stepAt(site);
  if (startsChild(site)) {
    const { file, e } = callAt(code, site) ?? {};
    return file && e?.args[1] ? childModules.into(file, e.args[1], code).sources.map(({ found }) => found) : [];
  }
  const { module, name } = splitName(calls);
  if (!/^start(?:_link)?$/.test(name) || !serverModules.includes(module)) return [];
  if (module === 'Agent') return [site.function.module];
  return args
    .slice(0, 2)
    .flatMap(({ constant = '' }) => (code.defines(constant) ? constant : []))
    .slice(0, 1);
}

/** Whether the call starts one of the modules, or calls its `start_link`. A child specification with options is no such call. */
export const startsOneOf = (code: Code, site: CallSite, modules: readonly string[]): boolean =>
  (modules.some((each) => stepAt(site).calls === `${each}.start_link`) && callAt(code, site) !== undefined) ||
  modulesStartedAt(code, site).some((each) => modules.includes(each));
