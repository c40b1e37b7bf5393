/** V8's defaults suit a server that runs for days. Its flags are no stable interface: they are only set in the versions of Node known to have them. */
import { setFlagsFromString } from 'node:v8';

const node = Number.parseInt(process.versions.node, 10);

export function tuneForCommands(): void {
  if (node > 24) return;
  // The grammar's largest functions take V8 longer to optimise than a small run takes as a whole, and the process would wait for it at its end:
  // only what runs for long is worth it. A call takes up to the length of its function from the budget.
  setFlagsFromString('--wasm-tiering-budget=500000000');
  // Left alone, V8 lets the heap grow to four times what is alive.
  setFlagsFromString('--heap-growing-percent=20');
}

/** A check spreads its time over thousands of functions. Optimising all that are warm, each with those that it calls, costs more than the check. */
export function tuneForCheck(): void {
  if (node > 24) return;
  tuneForCommands();
  setFlagsFromString('--no-turbo-inlining');
  // Most of what survives is IR that is kept to the end, so a full collection frees little.
  setFlagsFromString('--heap-growing-percent=100');
  setFlagsFromString(node < 21 ? '--interrupt-budget=1000000' : '--invocation-count-for-turbofan=30000');
}
