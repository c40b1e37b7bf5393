/** What runs while a node or a process starts. */

import { callersOf } from '../../analysis/values';
import { type FileFacts, type FunctionDef, functionClauseOf, parentOf } from '../../elixir/facts';
import type { Expr } from '../../elixir/ir';
import type { ProjectContext } from '../project';

const booting = /^Application\.start\/2$|\.(?:init\/1|handle_continue\/2)$/;
const hopLimit = 3;

/** Whether the code is reached from `start/2` of an application, from `init/1` or `handle_continue/2`, through a few calls, also of other files. */
export function runsAtStartup(file: FileFacts, e: Expr, context: ProjectContext): boolean {
  return startCallbackOf(file, e, context) !== undefined;
}

/** The callback of those that reaches the code. */
export function startCallbackOf(file: FileFacts, e: Expr, context: ProjectContext): FunctionDef | undefined {
  const def = functionClauseOf(file, e)?.def;
  return def && reaching(file, def, context, hopLimit);
}

function reaching(file: FileFacts, def: FunctionDef, context: ProjectContext, hops: number): FunctionDef | undefined {
  if (def.callback !== undefined) return booting.test(def.callback) ? def : undefined;
  if (hops === 0) return undefined;
  for (const use of [...callersOf(file, def), ...tasksOf(file, def)]) {
    const caller = functionClauseOf(file, use)?.def;
    const found = caller && caller !== def ? reaching(file, caller, context, hops - 1) : undefined;
    if (found) return found;
  }
  const places = def.kind === 'def' ? (context.project?.code.callsTo(`${def.module.name}.${def.name}`) ?? []) : [];
  for (const { path, range } of places) {
    const other = path === file.path ? undefined : context.project?.code.factsAt(path);
    const call = other?.calls.get(`${def.module.name}.${def.name}`)?.find(({ callee }) => callee.start === range.start);
    const caller = other && call && functionClauseOf(other, call)?.def;
    const found = other && caller && reaching(other, caller, context, hops - 1);
    if (found) return found;
  }
  return undefined;
}

/** `&fun/0` of `{Task, &fun/0}` and `Task.start(&fun/0)`. */
function tasksOf(file: FileFacts, def: FunctionDef): readonly Expr[] {
  return (file.captures.get(`${def.module.name}.${def.name}`) ?? []).filter((capture) => {
    const holder = parentOf(file, capture);
    const module = holder?.kind === 'tuple' ? holder.items[0] : undefined;
    return (
      capture.arity === 0 && ((module?.kind === 'alias' && module.name === 'Task') || (holder?.kind === 'call' && holder.module === 'Task'))
    );
  });
}
