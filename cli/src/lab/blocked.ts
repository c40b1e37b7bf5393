/** Recognises a run that the fence made inconclusive, and advises on it. */
export { namesAllowFlag } from '../../../core/lab/allow-flags';

export const blockedAdvice = 'Run it again with one of the flags above, or stub what was blocked.';
