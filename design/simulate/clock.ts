/** A node's clocks and timers. Drift changes the rate of all of them; a jump moves only the wall clock. */

export interface Clock {
  /** Milliseconds since the VM started, as this node counts them. */
  monotonic(): number;
  wall(): number;
  rate(): number;
  jump(milliseconds: number): void;
  /** Timers that are already running speed up or slow down too. */
  setRate(rate: number): void;
  /** Calls back after `delay` milliseconds on this clock. */
  after(delay: number, act: () => void): void;
  /** Simulates a VM restart: resets the monotonic clock to zero. */
  restart(): void;
}

interface Timer {
  readonly due: number;
  readonly act: () => void;
}

/** `now` and `schedule` use the simulation's global time, unaffected by drift. */
export function createClock(now: () => number, schedule: (delay: number, act: () => void) => void, uptime: number): Clock {
  const timers = new Set<Timer>();
  let pace = { rate: 1, since: 0, elapsed: 0 };
  let bootedAt = -uptime;
  let jumps = 0;

  const elapsed = (): number => pace.elapsed + (now() - pace.since) * pace.rate;

  function arm(timer: Timer): void {
    const armedWith = pace;
    schedule(Math.max(0, (timer.due - elapsed()) / pace.rate), () => {
      if (pace === armedWith && timers.delete(timer)) timer.act();
    });
  }

  return {
    monotonic: () => elapsed() - bootedAt,
    wall: () => elapsed() + jumps,
    rate: () => pace.rate,
    jump(milliseconds) {
      jumps += milliseconds;
    },
    setRate(rate) {
      pace = { rate, since: now(), elapsed: elapsed() };
      for (const timer of timers) arm(timer);
    },
    after(delay, act) {
      const timer = { due: elapsed() + delay, act };
      timers.add(timer);
      arm(timer);
    },
    restart() {
      bootedAt = elapsed();
    },
  };
}
