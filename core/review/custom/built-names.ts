/** Finds cluster-wide names built by helpers, such as `name: Names.dock(id)`, across clauses, branches and modules. */

import { defineForwardFlow } from '../../analysis/solver/flow-onward';
import { type Code, nameSegmentsOf } from '../../analysis/summaries/project-code';
import { type ForwardFlow, traceForward } from '../../analysis/values/flow/forward';
import { type FileFacts, fullNameOf, functionClauseOf, moduleOf, textOf } from '../../elixir/facts';
import { type Expr, isAtom } from '../../elixir/ir';
import { clusterRegistryModules } from '../../libraries/functions';
import { kindsWithDerivedPatterns } from '../../libraries/kinds';
import { parseNameTuple } from '../../project/usage/cluster-names';
import { backtickedName as quoted } from '../../text/markdown';
import type { CustomComponent } from './component';

/** Returns the `:global` and `:via` tuples whose value flows into a process name. */
export function builtNamesOf(code: Code): readonly CustomComponent[] {
  const words = new RegExp(
    [String.raw`\{\s*:(?:global|via)\b`, ...clusterRegistryModules.map((registry) => `${nameSegmentsOf(registry)[0]},`)].join('|'),
  );
  const namesProcess = (helper: string): boolean => code.callsTo(helper).some((call) => usesAsName(code, call).sinks.length > 0);
  return code.gather([words], nameTuplesIn).flatMap(({ registry, isGiven, returnedBy, ...tuple }) => {
    const kind = kindsWithDerivedPatterns.find(({ found }) => found?.some((trace) => trace.registry === registry));
    return kind && (isGiven || returnedBy.some(namesProcess)) ? { kind, ...tuple } : [];
  });
}

const flowToProcessName: ForwardFlow<true> = {
  stopAt: (_file, by, { e, path }) => path.length === 0 && givenName(by) === e,
  to(file, { kind, by, e, path }) {
    if (kind === 'returned') return undefined;
    if (by.kind === 'attribute-write')
      return file.exprs.flatMap((read) => (read.kind === 'attribute' && read.name === by.name ? [[read, path] as const] : []));
    return by.kind === 'binary' && by.operator === '||' ? [[by, path]] : (path.length === 0 && givenName(by) === e) || [];
  },
};
const usesAsName = defineForwardFlow('uses as a process name', flowToProcessName);

const nameTuplesIn = (file: FileFacts) =>
  file.exprs.flatMap((e) => {
    const { term, registry } = (e.kind === 'tuple' && parseNameTuple(e)) || {};
    if (!term) return [];
    const { sinks, open } = traceForward(file, flowToProcessName, [[e, []]]);
    const returnedBy = open.flatMap(({ by }) => functionClauseOf(file, by)?.def ?? []).map(fullNameOf);
    const shown = term.kind === 'alias' ? term.name : textOf(file, term.range).replace(/\s+/g, ' ').slice(0, 60);
    const name = `${quoted(shown)} in ${quoted(moduleOf(file, e)?.name ?? file.path)}`;
    return { registry, isGiven: sinks.length > 0, returnedBy, name, path: file.path, range: e.range };
  });

const nameOptions = /^(?:(?:registered_|process_|server_)?name|register(?:_as)?|via)$/;

/**
 * Returns the process name in `name: …`, `register: …`, `Keyword.put(options, :name, …)` or the first argument of
 * `:gen_server.start_link/4`.
 */
function givenName(e: Expr): Expr | undefined {
  if (e.kind === 'pair') return e.key.kind === 'atom' && nameOptions.test(e.key.value) ? e.value : undefined;
  if (e.kind !== 'call') return undefined;
  if (e.module === 'Keyword') return isAtom(e.args[1], 'name') ? e.args[2] : undefined;
  return /^:(?:gen_\w+|supervisor)$/.test(e.module ?? '') && e.name.startsWith('start') ? e.args[0] : undefined;
}
