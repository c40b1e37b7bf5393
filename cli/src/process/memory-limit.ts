/**
 * Works around `ulimit -v`. Unless Node starts with `noTrapHandlerFlag`, V8 reserves 10 GB of address space for each WebAssembly memory,
 * which can exceed the limit.
 */
import { readFileSync } from 'node:fs';
import { tryOrUndefined } from '../../../core/text/attempt';
import { relayDescriptors } from './relayed-input';

const noTrapHandlerFlag = '--disable-wasm-trap-handler';
const restartedEnvVar = 'NETSPLIT_RESTARTED';

/** Returns the `ulimit -v` limit in bytes, or undefined if there is none. Only Linux enforces it. */
function addressLimit(): number | undefined {
  const limits = process.platform === 'linux' ? tryOrUndefined(() => readFileSync('/proc/self/limits', 'utf8')) : undefined;
  const limit = /^Max address space +(\d+)/m.exec(limits ?? '')?.[1];
  return limit ? Number(limit) : undefined;
}

/**
 * Under `ulimit -v`, reruns this command in a child process with `noTrapHandlerFlag`, if that is needed and possible. Returns whether it
 * did. When either process ends, so does the other.
 */
export function restartUnderLimit(): boolean {
  if (process.env[restartedEnvVar]) {
    delete process.env[restartedEnvVar];
    // Exit when the parent disconnects, unless the lab also listens: it then shuts down cleanly by itself.
    process.once('disconnect', () => process.listenerCount('disconnect') === 0 && process.kill(process.pid, 'SIGTERM'));
    process.channel?.unref();
    return false;
  }
  if (addressLimit() === undefined || !process.allowedNodeEnvironmentFlags.has(noTrapHandlerFlag)) return false;
  // `--node-ipc` rules out a restart, because the IPC channel to the editor cannot be passed to a child.
  if (process.execArgv.includes(noTrapHandlerFlag) || process.argv.includes('--node-ipc')) return false;

  const { spawn }: typeof import('node:child_process') = require('node:child_process');
  const child = spawn(process.execPath, [noTrapHandlerFlag, ...process.execArgv, ...process.argv.slice(1)], {
    stdio: ['inherit', 'inherit', 'inherit', ...relayDescriptors(), 'ipc'],
    env: { ...process.env, [restartedEnvVar]: '1' },
  });
  // Disconnect instead of forwarding the signal: Ctrl-C reaches both processes, so the child would get it twice.
  const stop = () => (child.connected ? child.disconnect() : child.kill());
  process.on('SIGINT', stop).on('SIGTERM', stop).once('disconnect', stop);
  child.once('error', (error) => {
    process.stderr.write(`netsplit: ${memoryLimitMessage(error) ?? error.message}\n`);
    process.exit(2);
  });
  child.once('exit', (status, signal) => {
    if (signal) process.off('SIGINT', stop).off('SIGTERM', stop).kill(process.pid, signal);
    else process.exit(status ?? 2);
  });
  return true;
}

/** Returns advice if the error is an allocation failure and `ulimit -v` is set, otherwise undefined. */
export function memoryLimitMessage(error: unknown): string | undefined {
  if (!/WebAssembly.*(?:allocate|[Oo]ut of memory)|ENOMEM/.test(String(error))) return undefined;
  const limit = addressLimit();
  if (limit === undefined) return undefined;
  const advice = process.allowedNodeEnvironmentFlags.has(noTrapHandlerFlag) ? '' : ', or use Node 20.15 or later';
  return `the limit on virtual memory (\`ulimit -v\`, ${(limit / 2 ** 30).toFixed(1)} GB) leaves no room for WebAssembly: lift it with \`ulimit -v unlimited\`${advice}.`;
}
