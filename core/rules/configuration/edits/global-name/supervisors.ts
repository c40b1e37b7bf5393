/** Finds the calls that address the servers' supervisors, and sends each `terminate_child` to the node of its child. */

import { roleOf } from '../../../../analysis/sources/file-role';
import type { Code } from '../../../../analysis/summaries/project-code';
import { constantOf } from '../../../../analysis/values/evaluation/evaluate';
import { callsTo } from '../../../../elixir/facts';
import type { Call, Expr } from '../../../../elixir/ir';
import { type At, Obstacle } from './obstacle';
import { type Rewrite, rewrite } from './rewrite';
import type { Start } from './starts';

const functions = ['Supervisor', 'DynamicSupervisor'].flatMap((module) =>
  ['terminate_child/2', 'which_children/1', 'count_children/1'].map((name) => `${module}.${name}`),
);

export function callsToSupervisors(code: Code, starts: readonly Start[]): readonly At<Call>[] {
  const files = code.filesWith([/\b(?:terminate_child|which_children|count_children)\b/]);
  return files
    .flatMap(({ path }) => (roleOf(path) === 'production' && code.factsAt(path)) || [])
    .flatMap((file) => callsTo(file, functions).map((e) => ({ file, e })))
    .filter((call) => {
      const name = constantOf(call.file, call.e.args[0]);
      if (name === undefined && call.e.module === 'DynamicSupervisor')
        throw new Obstacle(call, 'The code does not show which supervisor this is. It may be that of these processes.');
      return starts.some(({ supervisor }) => supervisor === name);
    });
}

/** Whether the expression can be evaluated twice. */
export const isPlainValue = (e: Expr): boolean => e.kind === 'variable' || (e.kind === 'field' && isPlainValue(e.subject));

export function terminationRewrites(calls: readonly At<Call>[]): readonly Rewrite[] {
  return calls.flatMap((call) => {
    const { e } = call;
    if (e.name !== 'terminate_child') return [];
    const [supervisor, pid] = e.args as readonly [Expr, Expr];
    if (!isPlainValue(pid) || e.applied) throw new Obstacle(call, 'This child may run on another node. Bind its pid to a variable first.');
    return rewrite(call, (codeAt) => `${codeAt({ range: e.callee })}({${codeAt(supervisor)}, node(${codeAt(pid)})}, ${codeAt(pid)})`);
  });
}
