/** Records the outcome for the findings whose edits have passed all checks. */
import type { Draft, ProofState } from './state';

const joinAsSentence = (clauses: readonly string[]) => `${clauses.join('; ').replace(/^./, (letter) => letter.toUpperCase())}.`;

export const countProven = <Target>({ attempts }: ProofState<Target>): number =>
  attempts.filter(({ fix }) => fix?.status === 'proven').length;

/** `own` has the proof phrases for the edit's own finding. */
export function recordProof<Target>({ attempt, edit, reach }: Draft<Target>, own: readonly string[], state: ProofState<Target>): void {
  const { verdict, ran } = state.tests.describe(reach.tests);
  const proof = `${verdict}: ${[...own, ran, state.judge.describeOthers(attempt.target, reach)].join('; ')}.`;
  attempt.fix = { status: 'proven', edit, proof, turn: countProven(state), tried: attempt.tried };
}

/** Marks the other findings that these proven edits have fixed too. The last edit that a finding runs through gets the credit. */
export async function recordCures<Target>(proven: readonly Draft<Target>[], { attempts, judge }: ProofState<Target>): Promise<void> {
  for (const other of attempts.filter(({ fix }) => !fix)) {
    const ran = await judge.proofIfAlreadyFixed(other.target);
    const by = proven.filter(({ reach }) => judge.mayBeFixedBy(other.target, reach)).at(-1) ?? proven.at(-1);
    if (ran && by) other.fix = { status: 'cured', by: by.attempt.index, proof: joinAsSentence(ran), tried: other.tried };
  }
}
