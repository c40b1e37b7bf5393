/** Finds calls through which values leave the VM: to other nodes, disks, databases or external systems. */

import { mayComeFrom } from '../../analysis/values/origins';
import type { FileFacts } from '../../elixir/facts';
import { type Call, descendants, type Expr, isAtom } from '../../elixir/ir';
import { type IsVersionBefore, libraryFunctionOf } from '../../libraries/functions';
import { parseNameTuple } from './cluster-names';

export interface Sink {
  readonly call: Call;
  /** A phrase for messages, such as "is written to Mnesia". */
  readonly what: string;
  /** The arguments that leave the VM. */
  readonly data: readonly Expr[];
}

/** A call on a receiver that is named after a store: `storage().insert(…)`. */
const storeWritePattern = /^(?:storage|repo)\.insert$/;

/** Returns the file's recognised calls through which values leave the VM, in source order. */
export function sinksIn(file: FileFacts, versions?: IsVersionBefore): readonly Sink[] {
  const sinks = [...file.calls.values()].flat().flatMap((call) => sinkOf(file, call, versions) ?? []);
  return sinks.filter(({ data }) => data.length > 0).sort((a, b) => a.call.range.start - b.call.range.start);
}

function sinkOf(file: FileFacts, call: Call, versions: IsVersionBefore | undefined): Sink | undefined {
  if (call.module === undefined) {
    const receiver = call.receiver;
    const named = receiver && 'name' in receiver && typeof receiver.name === 'string' ? receiver.name : '';
    return storeWritePattern.test(`${named}.${call.name}`) ? { call, what: 'is written to storage', data: call.args } : undefined;
  }
  const known = libraryFunctionOf(call, versions);
  if (!known) return undefined;
  const { does, leaves, key, value, runs, node } = known;
  const data = call.args.slice(key ?? value);
  if (leaves) return { call, what: leaves, data: known.onlyValue ? data.slice(0, 1) : data };
  if (does === 'tells all nodes') return { call, what: 'is broadcast to other nodes', data };
  if (does === 'runs on other nodes' && (runs ?? value) !== undefined) {
    const what = node === undefined ? 'is sent to other nodes' : 'is sent to another node';
    // `:rpc.multicall` may omit its node list, which shifts the arguments, so include every list literal too.
    return { call, what, data: runs === undefined ? data : call.args.filter((arg, at) => at === runs + 2 || arg.kind === 'list') };
  }
  const isSent = (does === 'sends' || does === 'calls a server') && isRemoteTarget(file, call.args[0]);
  return isSent ? { call, what: 'is sent to another node', data: call.args.slice(1, 2) } : undefined;
}

/**
 * Whether the expression is a tuple that may address another node: a `:via` tuple of a cluster-wide registry, a `{:global, name}` without
 * `self()` or a reference, or any other pair except `{:local, name}`.
 */
export function isRemoteTarget(file: FileFacts, e: Expr | undefined): boolean {
  if (e?.kind !== 'tuple') return false;
  const [first, second] = e.items;
  if (e.items.length === 3) return parseNameTuple(e) !== undefined;
  if (e.items.length !== 2 || !first || !second || isAtom(first, 'local')) return false;
  return !isAtom(first, 'global') || ![...descendants(second)].some((part) => mayComeFrom(file, part, 'self', 'reference'));
}
