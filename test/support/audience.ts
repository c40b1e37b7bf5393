import { type FrontEnd, setAudience } from '../../core/lab/advice';

/** Returns what `describe` says to one front end. */
export function saidTo<T>(frontEnd: FrontEnd, command: string, describe: () => T, isFromTests = false): T {
  setAudience({ frontEnd, command, isFromTests });
  try {
    return describe();
  } finally {
    setAudience();
  }
}
