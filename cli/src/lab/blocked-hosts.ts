/** Recognises a run that the fence made inconclusive, and advises on it. */

/** Whether a reason ends with the flags that allow or ignore a blocked host. */
export const namesHostFlags = (reason = ''): boolean => reason.includes('--allow-host ');

export const blockedHostAdvice = 'Run it again with the `--allow-host` or `--ignore-host` above, or stub that client.';
