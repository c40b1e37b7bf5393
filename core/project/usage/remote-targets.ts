/** Whether a process that is called may be on another node. */

import { type Flow, traceBack } from '../../analysis/values/flow/backward';
import { withPath } from '../../analysis/values/flow/parts';
import { originsOf } from '../../analysis/values/origins';
import { ancestorsOf, type FileFacts, functionClauseOf } from '../../elixir/facts';
import { type Call, calledName, type Expr, isAtom, isVariable, tupleItems, type Variable } from '../../elixir/ir';
import { libraryFunctionOf } from '../../libraries/functions';
import { isOneOf } from '../../text/one-of';
import { clusterNameOf } from './cluster-names';

/**
 * `node`: the target appears to address another node, or is a cluster-wide name or group member. `server`: the target is some other two-tuple, which means
 * `{name, node}` only if the callee expects a server reference.
 */
export type Remoteness = 'node' | 'server' | undefined;

/**
 * Returns `node` for a cluster-wide name, or for `{name, node}` where the second item comes from the node list or looks like a node.
 * Returns `server` for other pairs that may be remote. Follows parameters to the calls in the file.
 */
export const remotenessOf = (file: FileFacts, e: Expr): Remoteness => traceBack(file, remoteTargetFlow, [[e, []]]).sources[0]?.found;

/** Whether `e` returns the members of a process group on all nodes, as `:pg.get_members/1` does. */
export function listsGroupMembers(e: Expr): boolean {
  const known = e.kind === 'call' ? libraryFunctionOf(e) : undefined;
  return known?.does === 'finds processes' && known.visible !== undefined;
}

const remoteTargetFlow: Flow<'node' | 'server'> = {
  limit: 100,
  from(file, e, path) {
    if (path.length > 0) return path[0] === 'item' && listsGroupMembers(e) && 'node';
    const [name, node] = tupleItems(e, 2);
    return clusterNameOf(file, e)
      ? 'node'
      : name && node && !functionClauseOf(file, e)?.clause.patterns.includes(e) && remotenessOfPair(file, name, node);
  },
  beyond: (file, { at: { e, path } }) =>
    e.kind === 'variable' && !functionClauseOf(file, e) ? withPath(argumentsPassedFor(file, e), path) : undefined,
};

/** Functions whose first argument is a process. A pair there can only be `{name, node}` or a cluster-wide name. */
const messagingFunctionPattern =
  /^(?:(?:GenServer|:gen_server|:gen_statem)\.(?:call|cast)|(?:Kernel|Process)\.send|(?:Agent|Task\.Supervisor)\.\w+|(?:Dynamic)?Supervisor\.\w+_child(?:ren)?)$/;

/** Whether the call sends a message or a task to an address on another node. The members of a group are left to that group's own part. */
export function messagesOtherNode(file: FileFacts, call: Call): boolean {
  const [target] = call.args;
  if (!target || !messagingFunctionPattern.test(calledName(call))) return false;
  return traceBack(file, remoteAddressFlow, [[target, []]]).sources.length > 0;
}

const remoteAddressFlow: Flow<'node' | 'server'> = {
  ...remoteTargetFlow,
  from: (file, e, path) => (isResultTuple(e) || listsGroupMembers(e) ? undefined : remoteTargetFlow.from?.(file, e, path)),
};

/** A lookup may return such a tuple in a branch that never reaches the call. */
function isResultTuple(e: Expr): boolean {
  const [tag] = tupleItems(e, 2);
  return tag?.kind === 'atom' && isOneOf(tag.value, 'ok', 'error');
}

function remotenessOfPair(file: FileFacts, name: Expr, node: Expr): Remoteness {
  if (isAtom(name, 'local')) return undefined;
  const origins = originsOf(file, node);
  if (origins.some((o) => o.kind === 'this-node')) return undefined;
  if (origins.some((o) => o.kind === 'nodes')) return 'node';
  if (node.kind === 'atom' && node.value.includes('@')) return 'node';
  const written = node.kind === 'variable' || node.kind === 'field' ? node.name : '';
  return /(?:^|_)node$/.test(written) ? 'node' : 'server';
}

/** Returns the arguments that the file's calls pass for a parameter of a function defined by a custom macro such as `defun`. */
function argumentsPassedFor(file: FileFacts, parameter: Variable): readonly (Expr | undefined)[] {
  const macro = [...ancestorsOf(file, parameter)].find((e) => e.kind === 'call' && e.blocks && e.name.startsWith('def'));
  const head = macro?.kind === 'call' && macro.args[0] ? stripAnnotations(macro.args[0]) : undefined;
  if (head?.kind !== 'call') return [];
  const index = head.args.findIndex((each) => isVariable(stripAnnotations(each), parameter.name));
  const calls = [...file.calls].flatMap(([name, all]) => (name.endsWith(`.${head.name}`) ? all : []));
  return calls.flatMap(({ args }) => (args.length === head.args.length ? [args[index]] : []));
}

/** Strips `:: type`, `when` guards and `\\` defaults from a function head or parameter. */
function stripAnnotations(e: Expr): Expr {
  return e.kind === 'binary' && /^(?:::|when|\\\\)$/.test(e.operator) ? stripAnnotations(e.left) : e;
}
