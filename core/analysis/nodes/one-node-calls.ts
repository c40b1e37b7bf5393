/** Calls of the distribution modules that are no sign of a cluster. */

import { type FileFacts, moduleOf, parentOf } from '../../elixir/facts';
import { type Call, calledName, isAlias, isAtom, tupleItems } from '../../elixir/ir';
import { isLocalLock } from '../values/lock-arguments';
import { isClusterRegistry } from './cluster-registry';

/**
 * Whether the call is a local lock, or only reads what one node has too: the `:global` names of the form `{scope, key}`, or whether a pid
 * is alive. A cluster registry's calls count too, since a project may get that module before anything connects its nodes.
 */
export function worksOnOneNode(file: FileFacts, call: Call): boolean {
  if (isClusterRegistry(file, moduleOf(file, call))) return true;
  const [first, module, name] = call.args;
  switch (calledName(call)) {
    case ':global.registered_names': {
      const generator = parentOf(file, call);
      return generator?.kind === 'arrow' && tupleItems(generator.pattern, 2).length > 0;
    }
    case ':global.whereis_name':
      return tupleItems(first, 2).length > 0;
    case ':rpc.call':
      return calledName(first) === 'Kernel.node' && isAlias(module, 'Process') && isAtom(name, 'alive?');
    default:
      return isLocalLock(file, call);
  }
}
