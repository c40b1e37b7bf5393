/** Finds the nodes that any window has started by a flag on their command line, to tell them from a stranger with the same name. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { epmdPort } from './ports.node';

export interface StartedNode {
  /** The VM, and the shell that keeps its terminal open. */
  readonly pids: readonly number[];
  readonly ownsEpmd: boolean;
}

/** The flag for `erl`, which ignores it. */
export const markOf = (node: string, ownsEpmd: boolean): string => `-netsplit_node ${node} ${epmdPort} ${ownsEpmd ? 'own' : 'shared'}_epmd`;

/** Looks among the user's own processes. Returns undefined if `ps` fails. */
export async function findStartedNode(node: string): Promise<StartedNode | undefined> {
  const listed = await promisify(execFile)('ps', ['xww', '-o', 'pid=', '-o', 'ppid=', '-o', 'args='], { maxBuffer: 2 ** 26 }).catch(
    () => undefined,
  );
  const marked = [...(listed?.stdout ?? '').matchAll(/^ *(\d+) +(\d+) (.*)$/gm)]
    .map(([, pid, parent, args = '']) => ({ pid: Number(pid), parent: Number(parent), args }))
    .filter(({ args }) => args.includes(markOf(node, true)) || args.includes(markOf(node, false)));
  const vm = marked.find(({ args }) => /\bbeam(?:\.\w+)* .*-root /.test(args));
  if (!vm) return undefined;
  const pids = marked.filter(({ pid }) => pid === vm.pid || pid === vm.parent).map(({ pid }) => pid);
  return { pids, ownsEpmd: vm.args.includes(markOf(node, true)) };
}

/** A node that outlived its extension does not respond, so it gets SIGKILL. */
export function killStartedNode({ pids }: StartedNode): void {
  for (const pid of pids) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  }
}
