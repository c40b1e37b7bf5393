// Asks Linux to switch less often between the threads of Erlang nodes.
import { spawnSync } from 'node:child_process';
import type { Command } from './cpu-time';

const canBatch = spawnSync('chrt', ['--batch', '0', 'true']).status === 0;

/**
 * Wraps a command so that its threads, and those of its children, do not interrupt a running thread when they wake. A node that loads code
 * wakes its threads thousands of times, and on busy cores these switches take a tenth of the CPU time.
 */
export function asBatch(command: Command): Command {
  return canBatch ? ['chrt', '--batch', '0', ...command] : command;
}
