/** Stops an epmd that a local cluster started. It listens on loopback only, so later nodes could not find each other by host name. */
import { type ChildProcess, spawn } from 'node:child_process';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { epmdPort, stopEpmd } from './ports.node';

/** Its input ends when the extension is gone, even if that was killed. epmd refuses to stop while any node is registered. */
const stopAfterExtension = `read -r line
for try in 1 2 3 4 5 6 7 8 9 10; do
  case $("$1" -port "$2" -kill) in *'not allowed'*) sleep 1 ;; *) exit ;; esac
done`;

export class OwnEpmd {
  /** Whether one of our nodes started the epmd that runs. */
  isOurs = false;
  private guard: ChildProcess | undefined;

  /** Makes sure that it does not outlive the extension. */
  stopWithExtension(binFolder: string): void {
    if (!this.isOurs || this.guard) return;
    const args = ['-c', stopAfterExtension, 'sh', path.join(binFolder, 'epmd'), String(epmdPort)];
    this.guard = spawn('/bin/sh', args, { cwd: '/', detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
    this.guard.on('error', () => (this.guard = undefined));
  }

  /** Tries for a few seconds, because a node takes a moment to exit after its terminal has closed. */
  async stopWhile(isIdle: () => boolean): Promise<void> {
    for (let tries = 0; tries < 20 && this.isOurs && isIdle(); tries++) {
      if (await stopEpmd()) {
        this.isOurs = false;
        this.guard?.kill();
        this.guard = undefined;
      } else await delay(250);
    }
  }
}
