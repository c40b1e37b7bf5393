/** The limit on virtual memory, `ulimit -v`. V8 reserves far more address space than it uses, for WebAssembly and for each thread. */
import { readFileSync } from 'node:fs';
import { tryOrUndefined } from '../../../core/text/attempt';

/** Returns the `ulimit -v` limit in bytes, or undefined if there is none. Only Linux enforces it. */
export function addressLimit(): number | undefined {
  const limits = process.platform === 'linux' ? tryOrUndefined(() => readFileSync('/proc/self/limits', 'utf8')) : undefined;
  const limit = /^Max address space +(\d+)/m.exec(limits ?? '')?.[1];
  return limit ? Number(limit) : undefined;
}

/** Returns advice if the error is an allocation failure and `ulimit -v` is set, otherwise undefined. */
export function memoryLimitMessage(error: unknown): string | undefined {
  if (!/WebAssembly.*(?:allocate|[Oo]ut of memory)|ENOMEM/.test(String(error))) return undefined;
  const limit = addressLimit();
  if (limit === undefined) return undefined;
  return `the limit on virtual memory (\`ulimit -v\`, ${(limit / 2 ** 30).toFixed(1)} GB) leaves no room for WebAssembly: lift it with \`ulimit -v unlimited\`.`;
}
