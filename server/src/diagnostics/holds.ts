/** The reasons for a background scan to wait, so that open files come first. */

export interface Holds {
  /** Holds back the scan until `work` has ended, and returns its result. */
  yieldTo<Result>(work: Promise<Result>): Promise<Result>;
  /** Holds back the scan for a number of milliseconds. */
  pause(ms: number): void;
  isHeld(): boolean;
  /** Cancels the timers. */
  stop(): void;
}

/** `onRelease` is called whenever a hold has ended. */
export function createHolds(onRelease: () => void): Holds {
  const requests = new Set<Promise<unknown>>();
  const timers = new Set<ReturnType<typeof setTimeout>>();
  return {
    yieldTo(work) {
      requests.add(work);
      return work.finally(() => {
        requests.delete(work);
        onRelease();
      });
    },
    pause(ms) {
      const timer = setTimeout(() => {
        timers.delete(timer);
        onRelease();
      }, ms);
      timers.add(timer);
    },
    isHeld: () => requests.size + timers.size > 0,
    stop() {
      for (const timer of timers) clearTimeout(timer);
    },
  };
}
