/** Recognises a table whose entries belong to the process that writes them, so that no other node holds a copy. */

import { knownBehaviours } from '../../libraries/functions';
import type { CallSite, ConditionEvidence } from '../calls/call-graph';
import { entryPointsOf, runsConcurrently } from '../processes/entry-points';
import { instancesOf } from '../processes/instances';
import { findOnEveryCallPath, findOnSomeCallPath } from '../solver/call-paths';
import { type Code, onceForName } from '../summaries/project-code';
import { cacheContentsOf } from './local-caches';

/** Holds if only the callbacks of one owning server make this change, and all the fills. */
export function isChangedByOwner(code: Code, name: string, change: CallSite): ConditionEvidence {
  const at = findOnEveryCallPath(code, change, ({ function: fn }) =>
    fn.behaviour === undefined ? undefined : fn.module === ownerMemo(code, name, () => ownerOf(code, name)),
  );
  return at
    ? { holds: true, because: 'Only the process that owns an entry writes it, so other nodes have no copy.', at }
    : { holds: false };
}

const ownerMemo = onceForName<string | undefined>();

/**
 * Returns the server that makes every fill, if it owns its entries: it runs once in the cluster for each key, or it is not one for each
 * node and removes its entry when it ends.
 */
function ownerOf(code: Code, name: string): string | undefined {
  const { touches } = cacheContentsOf(code, name);
  const fills = touches.filter(({ does }) => does === 'fills cache');
  const [first] = fills;
  const server = first && findOnEveryCallPath(code, first, ({ function: fn }) => fn.behaviour !== undefined || undefined)?.function;
  if (!server || !knownBehaviours.get(server.behaviour ?? '')?.isProcess || knownBehaviours.get(server.behaviour ?? '')?.per)
    return undefined;
  const inServer = ({ function: fn }: CallSite) => (fn.behaviour === undefined ? undefined : fn.module === server.module);
  if (!fills.every((fill) => findOnEveryCallPath(code, fill, inServer))) return undefined;
  // A request or a job reads the table of its own node, which may not be the owner's.
  if (touches.some((touch) => touch.does === 'reads cache' && entryPointsOf(code, touch).some(runsConcurrently))) return undefined;
  const instances = instancesOf(code, server.module);
  if (instances?.per === 'cluster') return server.module;
  const atEnd = (site: CallSite) => (site.function.name === 'terminate' ? inServer(site) : undefined);
  const endsWithProcess = touches.some((touch) => touch.does === 'clears cache' && findOnSomeCallPath(code, touch, atEnd));
  return endsWithProcess && instances?.isKeyed !== false ? server.module : undefined;
}
