/** Processes that a supervisor starts on demand: the children of `start_child`. */

import { bindingOf } from '../analysis/bindings';
import { type Code, codeAround } from '../analysis/code';
import { definitionOf, resultsOf } from '../analysis/values';
import { callsTo, type FileFacts, functionClauseOf, groupBy, onceFor } from '../elixir/facts';
import type { Call, Expr } from '../elixir/ir';
import { keywordValue } from '../elixir/ir';
import { functionsThat } from '../libraries/functions';
import type { ProjectFacts } from './project';

export interface StartedChild {
  /** Full name of the module that is started. */
  readonly module: string;
  /** What `start_link` is given, where it is written. */
  readonly argument?: Expr;
  /** Of the specification, where it says so: `temporary`. */
  readonly restart?: string;
  /** The file in which the specification stands. */
  readonly file: FileFacts;
  /** The call of `start_child`, or of the function around it that is given the specification. */
  readonly call: Call;
  /** Whether `Horde` starts it, and starts it again on another node. */
  readonly horde: boolean;
}

const starts = functionsThat('starts child').map((name) => `${name}/2`);

/** What is started on demand, by the name of its module: in the whole project, or in the file where that is all there is. */
export function startedOnDemand(file: FileFacts, project: ProjectFacts | undefined): ReadonlyMap<string, readonly StartedChild[]> {
  return startedIn(codeAround(file, project));
}

const startedIn = onceFor((code: Code) => {
  const children = code.factsWith(['start_child']).flatMap((file) => callsTo(file, starts).flatMap((call) => childrenOf(file, call, code)));
  return groupBy(children, (child) => child.module);
});

function childrenOf(file: FileFacts, call: Call, code: Code): readonly StartedChild[] {
  const [, spec] = call.args;
  if (!spec) return [];
  const horde = call.module?.startsWith('Horde.') ?? false;
  const given = definitionOf(file, spec);
  const source = given.kind === 'variable' ? bindingOf(file, given)?.source : undefined;
  if (source?.from !== 'parameter' || source.path.length > 0) {
    return resultsOf(given).flatMap((result) => {
      const child = childOf(file, result);
      return child ? [{ ...child, file, call, horde }] : [];
    });
  }
  // A function of a supervisor of the project's own, which is given the specification.
  const { def } = source.clause;
  const callers = (other: FileFacts): readonly StartedChild[] =>
    callsTo(other, [`${def.module.name}.${def.name}/${def.arity}`]).flatMap((by) => {
      const passed = by.args[source.index];
      const child = passed && functionClauseOf(other, by)?.def !== def ? childOf(other, definitionOf(other, passed)) : undefined;
      return child ? [{ ...child, file: other, call: by, horde }] : [];
    });
  return code.factsCalling(`${def.module.name}.${def.name}`).flatMap(callers);
}

/** What a child specification starts: `Module`, `{Module, argument}`, a map, or one that is made of another. */
function childOf(file: FileFacts, spec: Expr): Pick<StartedChild, 'module' | 'argument' | 'restart'> | undefined {
  if (spec.kind === 'alias') return { module: spec.name };
  if (spec.kind === 'tuple') {
    const [module, argument] = spec.items;
    return module?.kind === 'alias' && argument && spec.items.length === 2 ? { module: module.name, argument } : undefined;
  }
  if (spec.kind === 'map') {
    const start = keywordValue(spec, 'start');
    const [module, , given] = start?.kind === 'tuple' ? start.items : [];
    const argument = given?.kind === 'list' ? given.items[0] : undefined;
    return module?.kind === 'alias' ? { module: module.name, ...(argument && { argument }), ...restartIn(spec) } : undefined;
  }
  const [first, second] = spec.kind === 'call' ? spec.args : [];
  if (spec.kind !== 'call' || !first) return undefined;
  if (spec.module === 'Supervisor' && spec.name === 'child_spec') {
    const child = childOf(file, definitionOf(file, first));
    return child && { ...child, ...restartIn(second) };
  }
  if (spec.name === 'child_spec' && spec.module !== undefined) return { module: spec.module, argument: first };
  return undefined;
}

/** `restart: :temporary` of a specification or of what `use GenServer` is given. */
export function restartIn(options: Expr | undefined): { readonly restart?: string } {
  const restart = keywordValue(options, 'restart');
  return restart?.kind === 'atom' ? { restart: restart.value } : {};
}
