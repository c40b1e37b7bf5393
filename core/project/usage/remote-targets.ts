/** Whether a process that is called may be on another node. */

import { type Flow, traceBack } from '../../analysis/values/flow/backward';
import { each } from '../../analysis/values/flow/parts';
import { originsOf } from '../../analysis/values/origins';
import { ancestorsOf, type FileFacts, functionClauseOf } from '../../elixir/facts';
import { type Expr, isAtom, isVariable, tupleItems, type Variable } from '../../elixir/ir';
import { clusterNameOf } from './cluster-names';

/** How certain it is that a target is a process of another node: `server` is only certain where what is called takes a server. */
export type Remoteness = 'node' | 'server' | undefined;

/**
 * `{name, node}` with a node that is one of the visible ones or is named so, or a name of the whole cluster: `node`; any other pair: `server`. Also
 * for a parameter to which some call of the file passes such a target.
 */
export const remotenessOf = (file: FileFacts, e: Expr): Remoteness => traceBack(file, targets, [[e, []]]).sources[0]?.found;

const targets: Flow<'node' | 'server'> = {
  limit: 100,
  from(file, e, path) {
    if (path.length > 0) return undefined;
    const [name, node] = tupleItems(e, 2);
    return clusterNameOf(file, e)
      ? 'node'
      : name && node && !functionClauseOf(file, e)?.clause.patterns.includes(e) && remotenessOfPair(file, name, node);
  },
  beyond: (file, { at: { e, path } }) => (e.kind === 'variable' && !functionClauseOf(file, e) ? each(passedAs(file, e), path) : undefined),
};

function remotenessOfPair(file: FileFacts, name: Expr, node: Expr): Remoteness {
  if (isAtom(name, 'local')) return undefined;
  const origins = originsOf(file, node);
  if (origins.some((o) => o.kind === 'this-node')) return undefined;
  if (origins.some((o) => o.kind === 'nodes')) return 'node';
  if (node.kind === 'atom' && node.value.includes('@')) return 'node';
  const written = node.kind === 'variable' || node.kind === 'field' ? node.name : '';
  return /(?:^|_)node$/.test(written) ? 'node' : 'server';
}

/** What the calls of the file pass for a parameter of a function that a macro such as `defun` defines. */
function passedAs(file: FileFacts, parameter: Variable): readonly (Expr | undefined)[] {
  const macro = [...ancestorsOf(file, parameter)].find((e) => e.kind === 'call' && e.blocks && e.name.startsWith('def'));
  const head = macro?.kind === 'call' && macro.args[0] ? plain(macro.args[0]) : undefined;
  if (head?.kind !== 'call') return [];
  const index = head.args.findIndex((each) => isVariable(plain(each), parameter.name));
  const calls = [...file.calls].flatMap(([name, all]) => (name.endsWith(`.${head.name}`) ? all : []));
  return calls.flatMap(({ args }) => (args.length === head.args.length ? [args[index]] : []));
}

/** Without the type in `name :: type`, the guard and the default. */
function plain(e: Expr): Expr {
  return e.kind === 'binary' && /^(?:::|when|\\\\)$/.test(e.operator) ? plain(e.left) : e;
}
