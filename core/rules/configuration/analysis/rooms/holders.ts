/** Follows values forwards, across files, to the code that uses them. */

import { moduleWithFile } from '../../../../analysis/calls/callees';
import { referencesTo } from '../../../../analysis/calls/references';
import { hasClusterRegistryName } from '../../../../analysis/nodes/cluster-registry';
import type { Code } from '../../../../analysis/summaries/project-code';
import { parameterPatternsAt } from '../../../../analysis/values/flow/backward';
import { type TracedUse, traceForward } from '../../../../analysis/values/flow/forward';
import type { Selectors } from '../../../../analysis/values/flow/parts';
import { type FileFacts, findFunction, functionClauseOf } from '../../../../elixir/facts';
import type { Expr } from '../../../../elixir/ir';
import type { At } from './tie';

/** An expression that holds the value at `path`. */
export type Holder = At & { readonly path: Selectors };

/** `by` uses the value, and is no function of the project. It is undefined if the value has too many uses to follow. */
type FinalUse = Holder & { readonly by: Expr | undefined };

export function* finalUsesOf(code: Code, start: readonly Holder[], stopAt = (_file: FileFacts, _by: Expr) => false): Generator<FinalUse> {
  const [holders, seen] = [[...start], new Set<string>()];
  for (const holder of holders) {
    const { file, e, path } = holder;
    const key = `${file.path} ${e.id} ${path}`;
    if (seen.has(key)) continue;
    seen.add(key);
    const { open, isCut } = traceForward(file, { stopAt, to: () => undefined }, [[e, path]]);
    if (isCut) yield { ...holder, by: undefined };
    for (const use of open) {
      const next = holdersAfter(code, file, use);
      if (next) holders.push(...next);
      else if (use.kind === 'operand') yield { file, e: use.e, path: use.path, by: use.by };
    }
  }
}

function holdersAfter(code: Code, file: FileFacts, { kind, by, e, path }: TracedUse): readonly Holder[] | undefined {
  if (kind === 'returned') {
    const def = functionClauseOf(file, by)?.def;
    return def && referencesTo(code, file, def).map(([e, file]) => ({ file, e, path: e.kind === 'call' ? path : ['result', ...path] }));
  }
  if (kind !== 'operand' || by.kind !== 'call' || hasClusterRegistryName(by.module)) return undefined;
  const home = moduleWithFile(code, file, by.module);
  const callee = home && findFunction(home.module, by.name, by.args.length);
  const parameters = callee && parameterPatternsAt(callee, by.args.indexOf(e), by.args.length);
  return home && parameters?.map((parameter) => ({ file: home.file, e: parameter, path }));
}
