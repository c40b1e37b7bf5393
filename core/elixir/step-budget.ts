/**
 * Limits analysis work by counting steps: queries on facts call `countSteps`. Unlike a timeout, a step budget stops a rule at the same
 * point on every machine.
 */

/** Thrown by `countSteps` when the budget is exceeded. */
export class OutOfSteps extends Error {
  constructor() {
    super('the file is too complex for it');
  }
}

let stepsTaken = 0;
let stepLimit = Number.POSITIVE_INFINITY;

export function countSteps(count = 1): void {
  stepsTaken += count;
  if (stepsTaken > stepLimit) throw new OutOfSteps();
}

/** Runs `work` with a limit of `steps`, and returns the steps taken. They are also added to the caller's count. */
export function withBudget(steps: number, work: () => void): number {
  const outer = { taken: stepsTaken, limit: stepLimit };
  stepsTaken = 0;
  stepLimit = steps;
  try {
    work();
    return stepsTaken;
  } finally {
    stepsTaken += outer.taken;
    stepLimit = outer.limit;
  }
}

/** The budget for one call of `withSeparateBudget`. */
const separateBudgetSteps = 2_000_000;

/**
 * Runs work whose result is cached and shared. It gets its own budget and is not charged to the caller, so results do not depend on which
 * caller came first. If the caller has no limit, the work has none either, and its steps are added to the caller's count.
 */
export function withSeparateBudget<Answer>(work: () => Answer): Answer {
  const outer = { taken: stepsTaken, limit: stepLimit };
  if (stepLimit < Number.POSITIVE_INFINITY) stepLimit = stepsTaken + separateBudgetSteps;
  try {
    return work();
  } finally {
    if (outer.limit < Number.POSITIVE_INFINITY) ({ taken: stepsTaken, limit: stepLimit } = outer);
  }
}

/** Like `withSeparateBudget`, but returns undefined if the work exceeds that budget. */
export function unlessTooComplex<Answer>(work: () => Answer): Answer | undefined {
  try {
    return withSeparateBudget(work);
  } catch (error) {
    if (error instanceof OutOfSteps) return undefined;
    throw error;
  }
}
