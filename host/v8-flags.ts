/**
 * Tunes V8 for short spells of work; its defaults suit busy servers. The flags are not a stable interface, so they are set only on Node
 * versions known to have them.
 */
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

const nodeMajorVersion = Number.parseInt(process.versions.node, 10);

function setFlag(flag: string): void {
  if (nodeMajorVersion <= 26) setFlagsFromString(flag);
}

export function tuneForCommands(): void {
  // Optimise WebAssembly only in long runs: the grammar's largest functions take longer to optimise than a whole small run, and the process
  // would wait for that at exit. Each call deducts at most the called function's size from this budget.
  setFlag('--wasm-tiering-budget=500000000');
  // Limit heap growth: by default V8 lets the heap grow to four times the size of the live objects.
  setFlag('--heap-growing-percent=20');
}

/** V8 frees the bytecode of functions that ran only at the start. The bytecode cache, which is written at the exit, needs them most. */
export function keepBytecode(): void {
  setFlag('--no-flush-bytecode');
}

/**
 * Makes the JIT less eager. `check` spreads its time over thousands of functions, and optimising all warm ones with inlining costs more
 * than the check itself.
 */
function tuneForAnalysis(): void {
  tuneForCommands();
  setFlag('--no-turbo-inlining');
  // Collect less often: most surviving objects are IR that lives until exit, so a full garbage collection frees little.
  setFlag('--heap-growing-percent=300');
  setFlag('--invocation-count-for-turbofan=30000');
}

/** Most functions that are merely warm do not repay even the quick compiler before a command ends. */
export function tuneForCheck(): void {
  tuneForAnalysis();
  setFlag('--invocation-count-for-maglev=5000');
}

/** The language server runs the same code as `check`, but for hours, so it keeps its heap small. */
export function tuneForServer(): void {
  tuneForAnalysis();
  limitYoungGeneration();
  setFlag('--heap-growing-percent=20');
}

/** A semi-space doubles in size, so it stops growing at 8 MB. */
const fullSemiSpaceBytes = 6_000_000;
let semiSpaceGrowth = 2;

/**
 * Keeps the young generation small: from Node 23 on, it can take up to 128 MB. Its maximum is fixed before a script starts, and editors start the server
 * in many ways, so this switches its growth off and on. Call it often, because V8 shrinks the space when the process is idle.
 */
export function limitYoungGeneration(): void {
  if (nodeMajorVersion < 23) return;
  const space = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space');
  const growth = space && space.space_used_size + space.space_available_size > fullSemiSpaceBytes ? 1 : 2;
  if (growth !== semiSpaceGrowth) setFlag(`--semi-space-growth-factor=${growth}`);
  semiSpaceGrowth = growth;
}
