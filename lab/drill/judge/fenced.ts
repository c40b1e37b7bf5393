/** Adjusts a scenario's result after the fence has blocked an outside access. */
import type { DrillEvent } from '../../history/drill';
import { blockedAccessText } from '../../history/fence';

interface Outcome {
  readonly doubt: string | undefined;
  readonly failures: readonly unknown[];
  readonly notes: readonly string[];
}

/**
 * Adjusts a run that lasted from `from` to `to`. If it failed and the fence had blocked anything in this cluster by `to`, it becomes
 * inconclusive: a blocked access can crash a process or lose state, even in a later scenario.
 * A run without failures gets a note on the accesses blocked during it, or is inconclusive if one may have come from a user-written call.
 */
export function discountFenceFailures<Run extends Outcome>(events: readonly DrillEvent[], from: number, to: number, run: Run): Run {
  const met = events.flatMap((event) => (event.type === 'fence' && event.at <= to ? [event] : []));
  const own = met.filter(({ at }) => at >= from);
  const text = (these: typeof met) => `T${blockedAccessText(these.map(({ target }) => target)).slice(1)}.`;
  const advice = met.some(({ blocksCalls }) => blocksCalls)
    ? 'Stub that in this Mix environment, or run without --offline.'
    : 'Stub that in this Mix environment, or leave out the function with --explore-without.';
  if (met.length > 0 && run.failures.length > 0)
    return { ...run, failures: [], doubt: `${text(met)} What went wrong afterwards may follow from that. ${advice}` };
  if (own.some(({ blocksCalls }) => blocksCalls)) return { ...run, doubt: `${text(own)} ${advice}` };
  return own.length > 0 ? { ...run, notes: [...run.notes, text(own)] } : run;
}
