/** Orders scenarios so that a run that ends early has tried as many functions and routes as possible. */
import type { Scenario } from './scenario';

/**
 * Gives each subject its first scenario before any gets its second, and so on. Within a round, the order stays. A scenario with two
 * subjects takes the turn of the one that has had fewer.
 */
export function inRounds(scenarios: readonly Scenario[]): readonly Scenario[] {
  const turns = new Map<string, number>();
  const turnsOf = (subject: string) => turns.get(subject) ?? 0;
  const rounds: Scenario[][] = [];
  for (const scenario of scenarios) {
    const [subject] = [...(scenario.subjects ?? [])].sort((x, y) => turnsOf(x) - turnsOf(y));
    const round = subject === undefined ? 0 : turnsOf(subject);
    if (subject !== undefined) turns.set(subject, round + 1);
    if (!rounds[round]?.push(scenario)) rounds[round] = [scenario];
  }
  return rounds.flat();
}
