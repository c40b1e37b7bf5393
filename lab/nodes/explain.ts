/** Turns configuration, startup and disk errors into messages with a cause and advice. */
import { option, options } from '../../core/lab/advice';
import { excerpt, LabError } from '../error';

/** Returns advice if the output reports a missing environment variable, as `System.fetch_env!/1` and Phoenix's `runtime.exs` do. */
export function missingVariableAdvice(output: string): string | undefined {
  const [, fetched, missing] = /could not fetch environment variable "(\w+)"|variable (\w+) is (?:missing|not set)/.exec(output) ?? [];
  const name = fetched ?? missing;
  return name && `the application needs the environment variable ${name}. Set it and run the command again.`;
}

export function configurationError(reason: string): LabError {
  const cause =
    missingVariableAdvice(reason) ?? 'the configuration cannot be loaded. Fix it, or set the environment variables that it reads.';
  return new LabError(`${cause}${excerpt(reason)}`);
}

export const isPortTaken = (output: string) => /eaddrinuse|already in use/.test(output);

/** Explains a failed application start. `isAlone` selects the advice for a single node, rather than for a conflict between nodes. */
export function startError(reason: string, log: string, node: string, isAlone: boolean, mixEnv: string): LabError {
  const explain = () => {
    if (isPortTaken(reason + log))
      return (
        `the application listens on a fixed port, which ${isAlone ? 'another program uses' : 'two nodes cannot share'}. ` +
        `In the ${mixEnv} environment, turn the listener off or use port 0. The lab sets PORT=0.`
      );
    if (isAlone) return `the application does not start on one node. Fix it so that \`MIX_ENV=${mixEnv} mix run\` succeeds.`;
    return `the application starts on one node, but not on node ${node} beside it. Check for a global name or a file that only one node can hold.`;
  };
  return new LabError(`${missingVariableAdvice(reason) ?? explain()}${excerpt(reason)}`);
}

export function startTimeoutError(log: string, node: string, timeoutMs: number): LabError {
  return new LabError(
    `the application did not start on node ${node} within ${timeoutMs / 1000} s. ` +
      `Check whether it waits for a service or for other nodes.${excerpt(log)}`,
  );
}

export function nodeNamesError(names: readonly string[]): LabError {
  return new LabError(
    `the application contacts ${names.join(', ')} by name, and the lab has no such node. ` +
      `Name the lab's nodes with ${option('node-name', names)}, or take the names from Node.list/0.`,
  );
}

/** Like `nodeNamesError`, but for drills, where `--nodes` sets the cluster size. `own` are the names of the cluster's nodes, in order. */
export function missingNodesError(names: readonly string[], own: readonly string[]): LabError {
  const host = own[0]?.split('@')[1];
  const defaults = [...'abcdefghi'].map((label) => `${label}@${host}`);
  const given = own.filter((name, index) => name !== defaults[index]);
  const all = [...new Set([...given, ...names])];
  const flags = all.every((name) => defaults.includes(name))
    ? option('nodes', Math.max(...all.map((name) => defaults.indexOf(name))) + 1)
    : options({ 'node-name': all, ...(all.length > 1 && { nodes: all.length }) });
  return new LabError(
    `the application contacts ${names.join(', ')} by name, and the lab has no such node. ` +
      `Run the drill with ${flags}, or take the names from Node.list/0.`,
  );
}

/** Converts a file system error, such as a full or read-only disk, to a `LabError` with advice. Returns other errors unchanged. */
export function diskError(error: unknown): unknown {
  const { code = '', message = '' } = (error ?? {}) as Partial<NodeJS.ErrnoException>;
  if (!['ENOSPC', 'EDQUOT', 'EROFS', 'EACCES', 'ENOTDIR'].includes(code)) return error;
  return cannotWriteError(message);
}

/** Returns an error if the compiler's output reports a full disk. */
export function fullDiskIn(output: string): LabError | undefined {
  const [cause] = /no space left on device|dis[ck] quota exceeded|\b(?:enospc|edquot)\b/i.exec(output) ?? [];
  return cause === undefined ? undefined : cannotWriteError(cause);
}

const cannotWriteError = (cause: string): LabError =>
  new LabError(`the lab cannot write its files (${cause}). Set TMPDIR and XDG_CACHE_HOME to writable directories with free space.`);
