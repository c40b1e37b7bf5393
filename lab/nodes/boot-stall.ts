/** Tells a boot that waits for something, such as a quorum, from one that is only slow. */
import { setTimeout as delay } from 'node:timers/promises';
import type { LabNode } from './node';
import { type NoArgument, request } from './protocol';

const loadedModules = request<NoArgument, number>('Netsplit.Node', 'loaded_modules');

/** The timeout of requests to a node that may be busy booting. */
export const bootingTimeoutMs = 20_000;

/** A boot that has loaded no module for this long is assumed to be waiting. */
const stallMs = 2500;
const pollIntervalMs = 250;

/** Resolves to `true` when the boot has stalled, or to `false` as soon as `booted` has settled. */
export async function hasBootStalled(node: LabNode, booted: Promise<unknown> | undefined, signal: AbortSignal): Promise<boolean> {
  const ended = Promise.allSettled([booted]);
  let [modules, unchanged] = [0, 0];
  while (unchanged < stallMs / pollIntervalMs) {
    const hasEnded = await Promise.race([ended, delay(pollIntervalMs)]);
    signal.throwIfAborted();
    if (hasEnded) return false;
    const now = await node.call(loadedModules, {}, bootingTimeoutMs).catch(() => modules);
    [modules, unchanged] = [now, now === modules ? unchanged + 1 : 0];
  }
  return true;
}
