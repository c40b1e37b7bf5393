import type { Check } from './result';

/** Whether a check ran to its end without a failure. */
export const hasHeld = (check: Pick<Check, 'status'> | undefined): boolean => check?.status === 'passed' || check?.status === 'survived';
