/** Explains why the application's start on a node failed. */
import { consoleLabel, type Label } from '../../history/drill';
import { bootingTimeoutMs } from '../../nodes/boot-stall';
import { isPortTaken, missingNodesError, missingVariableAdvice, startError, startTimeoutError } from '../../nodes/explain';
import { listUnknownNodes, startTimeoutMs } from '../../nodes/node';
import { AgentCrash, AgentError, TimeoutError } from '../../nodes/vm';
import { locateHoldup } from './agent';
import type { ExitCause, Member } from './member';

/** Throws if the application on one of these nodes has tried to reach a node that is not among `names`. */
export async function checkNoUnknownNodes(members: readonly Member[], names: ReadonlyMap<Label, string>): Promise<void> {
  const missing = (await Promise.all(members.map(({ node }) => node.call(listUnknownNodes, {}, bootingTimeoutMs).catch(() => [])))).flat();
  const own = [...names].flatMap(([label, name]) => (label === consoleLabel ? [] : [name]));
  if (missing.length > 0) throw missingNodesError([...new Set(missing)].sort(), own);
}

/**
 * Classifies a failed boot, and sets `member.bootError`. Throws if the cause is a taken port, a missing environment variable or an unknown
 * node, since those are not findings.
 */
export async function explainFailedBoot(
  member: Member,
  failure: Error,
  { names, mixEnv }: { readonly names: ReadonlyMap<Label, string>; readonly mixEnv: string },
): Promise<{ readonly state: 'boot-hung' | 'boot-failed'; readonly cause: ExitCause }> {
  if (failure instanceof AgentCrash) throw failure;
  const { node } = member;
  const log = node.vm.output();
  const isHung = failure instanceof TimeoutError;
  await checkNoUnknownNodes([member], names);
  const isInput = isPortTaken(failure.message) || missingVariableAdvice(failure.message) !== undefined;
  member.bootError = isHung
    ? startTimeoutError(log, node.label, startTimeoutMs)
    : startError(failure.message, log, node.label, !isInput, mixEnv);
  if (isInput) throw member.bootError;
  if (!isHung)
    return { state: 'boot-failed', cause: member.exit ?? { reason: failure instanceof AgentError ? failure.message : 'its VM ended' } };
  const place = await node.call(locateHoldup, {}, bootingTimeoutMs).catch(() => null);
  return { state: 'boot-hung', cause: { reason: `it did not start within ${startTimeoutMs / 1000} s`, ...(place && { place }) } };
}
