// Repeats tests under load, for `--repeat`: a fault that needs a rare interleaving shows sooner when processes wait for a core.
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';

/** Runs the rounds while all cores but one are busy, and stops at the first that fails. Returns whether all passed. */
export async function repeatUnderLoad(rounds: number, round: () => Promise<boolean>, print: (text: string) => void): Promise<boolean> {
  // Threads end with this process, however it ends.
  const load = Array.from({ length: Math.max(1, availableParallelism() - 1) }, () => new Worker('for (;;);', { eval: true }));
  try {
    for (let number = 1; number <= rounds; number++) {
      print(`Round ${number} of ${rounds}`);
      if (await round()) continue;
      print(`Round ${number} of ${rounds} failed.`);
      return false;
    }
    print(`Every round passed beside ${load.length === 1 ? 'a busy core' : `${load.length} busy cores`}.`);
    return true;
  } finally {
    await Promise.all(load.map((worker) => worker.terminate()));
  }
}
