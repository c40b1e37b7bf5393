/** The application's `net_ticktime`, which bounds when its nodes notice a silent cut. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import type { LabNode } from '../../nodes/node';
import { type NoArgument, request } from '../../nodes/protocol';

export const defaultTickMs = 60_000;

const tickTime = request<NoArgument, number | null>('Netsplit.Cluster', 'tick_time');

/** Returns the `net_ticktime` in milliseconds, if the node's code or configuration has changed it from the default. */
export async function tickMsOn(node: LabNode): Promise<number | undefined> {
  const seconds = await node.call(tickTime, {}, 20_000).catch(() => null);
  return seconds ? seconds * 1000 : undefined;
}

const launchFilePattern = /^(?:vm\.args|env\.sh|Dockerfile|Procfile|fly\.toml|(?:docker-)?compose\b|prod\.exs|sys\.config)/;

/** Returns the largest literal `net_ticktime` in the release's launch files, which the lab's own nodes do not load. */
export function releaseTickMs(root: string): number | undefined {
  const files = ['.', 'rel', 'rel/overlays', 'config']
    .map((name) => path.join(root, name))
    .filter((directory) => existsSync(directory) && statSync(directory).isDirectory())
    .flatMap((directory) => readdirSync(directory).flatMap((name) => (launchFilePattern.test(name) ? path.join(directory, name) : [])))
    .filter((file) => existsSync(file) && statSync(file).isFile());
  const seconds = files.flatMap((file) => {
    const text = readFileSync(file, 'utf8').replace(/(?:#|%%).*/g, '');
    return [...text.matchAll(/\bnet_ticktime[:,]?[ \t]+([1-9]\d{0,4})\b/g)].map(([, value]) => Number(value));
  });
  return seconds.length > 0 ? Math.max(...seconds) * 1000 : undefined;
}
