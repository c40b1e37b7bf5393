/** Adjusts a scenario's result after the fence has blocked an outside access. */
import { option } from '../../../core/lab/advice';
import { capitalize } from '../../../core/text/words';
import type { DrillEvent } from '../../history/drill';
import { allowFlagOf, blockedAccessText, fenceAdvice } from '../../history/fence';

const exploreAdvice = (): string => `Stub that in this Mix environment, or leave out the function with ${option('explore-without')}.`;

interface Outcome {
  readonly doubt: string | undefined;
  readonly failures: readonly unknown[];
  readonly notes: readonly string[];
}

/**
 * Adjusts a run that lasted from `from` to `to`. If it failed and the fence had blocked anything in this cluster by `to`, it becomes
 * inconclusive: a blocked access can crash a process or lose state, even in a later scenario.
 * A run without failures is inconclusive too if one of those accesses may have been needed by a user-written call. Otherwise it gets a note
 * on the accesses blocked during it.
 */
export function discountFenceFailures<Run extends Outcome>(events: readonly DrillEvent[], from: number, to: number, run: Run): Run {
  const met = events.flatMap((event) => (event.type === 'fence' && event.at <= to ? [event] : []));
  const text = (these: typeof met) => `${capitalize(blockedAccessText(these))}.`;
  const blocksCalls = met.some((event) => event.blocksCalls);
  const advice = fenceAdvice(met, blocksCalls ? undefined : exploreAdvice());
  if (met.length > 0 && run.failures.length > 0)
    return { ...run, failures: [], doubt: `${text(met)} What went wrong afterwards may follow from that. ${advice}` };
  if (blocksCalls) return { ...run, doubt: `${text(met)} ${advice}` };
  // What was blocked in an earlier scenario may still be missed in this one.
  const noted = met.filter((event) => event.at >= from || allowFlagOf(event));
  return noted.length > 0 ? { ...run, notes: [...run.notes, `${text(noted)} ${fenceAdvice(noted, '')}`.trim()] } : run;
}
