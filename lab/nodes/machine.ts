/** The CPU and memory that limit how many nodes run at a time. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { availableParallelism, freemem, totalmem } from 'node:os';
import path from 'node:path';
import { tryOrUndefined } from '../../core/text/attempt';
import { selfAndAncestors } from '../../host/paths';

export interface Machine {
  readonly cores: number;
  readonly bytes: number;
}

export interface MachineNow extends Machine {
  /** The memory that new processes can take without swapping. It includes caches that the system would give up. */
  readonly freeBytes: number;
}

export function thisMachine(): MachineNow {
  const limits = cgroupLimits();
  return {
    cores: Math.min(availableParallelism(), limits.cores),
    bytes: Math.min(totalmem(), process.constrainedMemory() || Infinity),
    freeBytes: Math.min(process.platform === 'darwin' ? freeBytesOnMacOs() : freemem(), limits.freeBytes),
  };
}

/** On macOS `freemem` counts only unused pages, of which the file cache leaves few. The kernel knows the available percentage. */
function freeBytesOnMacOs(): number {
  try {
    const percent = Number(execFileSync('/usr/sbin/sysctl', ['-n', 'kern.memorystatus_level'], { encoding: 'utf8', stdio: 'pipe' }));
    return (totalmem() * (percent || 50)) / 100;
  } catch {
    return totalmem() / 2;
  }
}

/** The tightest limits of this process's control groups (version 1 or 2) and their ancestors. `Infinity` where there is none. */
export function cgroupLimits(root = '/'): Pick<MachineNow, 'cores' | 'freeBytes'> {
  const [cores, free]: [number[], number[]] = [[], []];
  for (const [, controllers = '', group = ''] of textOf(root, 'proc/self/cgroup').matchAll(/^\d+:([^:\n]*):(\/.*)$/gm)) {
    for (const directory of selfAndAncestors(group)) {
      const read = (name: string) => textOf(root, 'sys/fs/cgroup', controllers, directory, name);
      const [quota, period] = controllers ? [read('cpu.cfs_quota_us'), read('cpu.cfs_period_us')] : read('cpu.max').split(' ');
      if (Number(quota) > 0 && Number(period) > 0) cores.push(Math.ceil(Number(quota) / Number(period)));

      const limit = Number(read(controllers ? 'memory.limit_in_bytes' : 'memory.max'));
      if (!limit) continue;
      const used = Number(read(controllers ? 'memory.usage_in_bytes' : 'memory.current'));
      const caches = read('memory.stat').matchAll(controllers ? /^total_(?:in)?active_file (\d+)/gm : /^(?:in)?active_file (\d+)/gm);
      free.push([...caches].reduce((sum, [, bytes]) => sum + Number(bytes), limit - used));
    }
  }
  return { cores: Math.min(...cores), freeBytes: Math.max(0, Math.min(...free)) };
}

function textOf(...parts: readonly string[]): string {
  return tryOrUndefined(() => readFileSync(path.join(...parts), 'utf8')) ?? '';
}
