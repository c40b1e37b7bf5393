/** Finds `:ra` member lists that hold node names instead of `{name, node}` server ids. */

import { defineFlow } from '../../../analysis/solver/flow';
import { definitionOf } from '../../../analysis/values/data-flow';
import { isOwnNodeCall, settingReaders } from '../../../analysis/values/known-functions';
import { callsTo, type FileFacts } from '../../../elixir/facts';
import { calledName, type Expr, keywordValue, tupleItems } from '../../../elixir/ir';
import { argumentOf, hasAnyEffect } from '../../../libraries/functions';
import type { ProjectFacts } from '../../../project/project';
import { isMachineConfig } from './known-mistakes';

export interface BareMembers {
  readonly members: Expr;
  /** The name of the started server, or else of the cluster. */
  readonly name: Expr | undefined;
  /** Whether `members` is one node, and not a list. */
  readonly isSingle?: boolean;
}

const starts = [':ra.start_cluster/4', ':ra.start_or_restart_cluster/4', ':ra.start_or_restart_cluster/5', ':ra.start_server'];

/** Both of their first two arguments are server ids. */
const memberChanges = [':ra.add_member', ':ra.remove_member'];

export const callsWithServerId = [...memberChanges, ':ra.process_command', ':ra.members'];

export function* bareMembersIn(file: FileFacts, project: ProjectFacts | undefined): Iterable<BareMembers> {
  for (const call of callsTo(file, starts)) {
    const [, second, third] = call.args;
    if (!second || isMachineConfig(file, second)) continue;
    const config = definitionOf(file, second);
    const members = argumentOf(call, 'members') ?? keywordValue(config, 'initial_members');
    if (!members || !holdsOnlyNodeNames(file, members, project, ['item'])) continue;
    const id = third ?? keywordValue(config, 'id');
    yield { members, name: call.name === 'start_server' ? tupleItems(id && definitionOf(file, id), 2)[0] : second };
  }
  for (const call of callsTo(file, callsWithServerId)) {
    const ids = call.args.slice(0, memberChanges.includes(calledName(call)) ? 2 : 1);
    const [name] = ids.flatMap((id) => tupleItems(definitionOf(file, id), 2));
    for (const id of ids) if (holdsOnlyNodeNames(file, id, project, [])) yield { members: id, name, isSingle: true };
  }
}

const isNodeName = (e: Expr): boolean => (e.kind === 'atom' && e.value.includes('@')) || (e.kind === 'call' && isOwnNodeCall(e));

const memberFlow = defineFlow<'node' | 'server id' | { readonly app: string; readonly key: string }>('members of :ra', {
  crosses: ['result', 'caller', 'argument'],
  from(_file, e, path) {
    if (path.length === 0) return isNodeName(e) ? 'node' : (e.kind === 'tuple' || e.kind === 'pair') && 'server id';
    if (e.kind !== 'call' || path.join() !== 'item') return undefined;
    if (hasAnyEffect(e, 'lists nodes')) return 'node';
    const [app, key] = settingReaders.has(calledName(e)) ? e.args : [];
    return app?.kind === 'atom' && key?.kind === 'atom' && { app: app.value, key: key.value };
  },
});

function holdsOnlyNodeNames(file: FileFacts, members: Expr, project: ProjectFacts | undefined, path: readonly 'item'[]): boolean {
  const { sources, ends, isPartial } = memberFlow.into(file, members, project?.code, path);
  if (sources.length === 0 || isPartial || [...ends].some((end) => end !== 'literal')) return false;
  return sources.every(({ found }) => {
    if (typeof found === 'string') return found === 'node';
    const values = project?.config.filter(({ app, keys }) => app === found.app && keys.join() === found.key) ?? [];
    const items = values.flatMap(({ value }) => (value.kind === 'list' ? value.items : value));
    return items.length > 0 && items.every(isNodeName);
  });
}
