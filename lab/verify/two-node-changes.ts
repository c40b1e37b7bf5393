/** Compares what the tests did on two nodes in the two versions. */
import { describeTestToWrite } from '../../core/lab/two-nodes';
import { countWithNoun } from '../../core/text/words';
import type { Check, Comparison, Failure, VerdictReason } from './result';

export interface TwoNodeChanges {
  /** The tests of the working tree that reproduced the bug at the commit, and no longer do. */
  readonly fixed: readonly Check[];
  readonly reasons: readonly VerdictReason[];
  /** Which test to write, as a sentence. Only if no test reproduced anything. */
  readonly advice?: string | undefined;
}

/** Identifies a failure in both versions, whose lines differ. */
const subjectOf = (failure: Failure): string =>
  `${failure.rule} ${'test' in failure && failure.store ? failure.store.name : failure.place.path}`;

export function twoNodeChanges({ ref, before, after, problems, open }: Comparison, silenced: ReadonlySet<Failure>): TwoNodeChanges {
  if (!after.twoNodes) return { fixed: [], reasons: [] };
  const testsOf = (checks: readonly Check[]) => new Map(checks.flatMap((check) => (check.kind === 'test' ? [[check.id, check]] : [])));
  const [former, present] = [testsOf(before.checks), testsOf(after.checks)];
  const silencedBefore = new Set(
    [...former.values()].flatMap(({ failures }) => failures.filter((each) => silenced.has(each)).map(subjectOf)),
  );
  const reproduces = (old: Check | undefined) =>
    old?.status === 'failed' && (old.unexplained !== undefined || old.failures.some((failure) => !silenced.has(failure)));
  const fixed: Check[] = [];

  function reasonFor(old: Check | undefined, now: Check | undefined): Omit<VerdictReason, 'place'> | undefined {
    const failed = `it failed on two nodes at ${ref}`;
    if (now?.status !== 'failed') {
      if (reproduces(old) && now?.status === 'passed') return void fixed.push(now);
      if (reproduces(old))
        return {
          kind: now?.failsAlone ? 'not-fixed' : 'unknown',
          message: `${failed}, and has not passed there: ${now?.reason ?? 'it did not run.'}`,
        };
      if (now?.status !== 'inconclusive') return undefined;
      return old?.status === 'passed'
        ? { kind: 'unknown', message: `it passed on two nodes at ${ref}, and now proves nothing: ${now.reason}` }
        : { kind: 'note', isAsBefore: true, message: `it proves nothing on two nodes: ${now.reason}` };
    }
    // A failure of severity `info` may not happen in production. It counts only where the test failed more gravely before.
    const wasGrave = old?.unexplained !== undefined || old?.failures.some((each) => each.severity !== 'info' && !silenced.has(each));
    const isExcused = (each: Failure) =>
      (silenced.has(each) && silencedBefore.has(subjectOf(each))) || (each.severity === 'info' && !wasGrave);
    const failure = now.failures.find((each) => !isExcused(each));
    if (!failure && !now.unexplained) {
      if (wasGrave && now.reason) return { kind: 'unknown', message: `${failed}, and has not passed there: ${now.reason}` };
      if (wasGrave) fixed.push(now);
      const why = now.failures.every((each) => silenced.has(each)) ? `that is silenced as it was at ${ref}` : 'of severity `info`';
      return { kind: 'note', isAsBefore: true, message: `it has a failure on two nodes ${why}: ${now.failures[0]?.message}` };
    }
    const message = failure?.message ?? now.reason;
    if (failure && silenced.has(failure))
      return { kind: 'not-fixed', message: `a comment, a baseline or a setting now silences ${failure.rule}: ${message}` };
    if (old?.status === 'passed') return { kind: 'worse', message: `it passed on two nodes at ${ref}, and now fails there: ${message}` };
    return { kind: failure || reproduces(old) ? 'not-fixed' : 'unknown', message: `it fails on two nodes: ${message}` };
  }

  const reproducing = [...former.values()].filter(reproduces);
  const reasons = [...new Set([...reproducing.map(({ id }) => id), ...present.keys()])].flatMap((id): readonly VerdictReason[] => {
    const [old, now] = [former.get(id), present.get(id)];
    const reason = reasonFor(old, now);
    const test = now ?? old;
    return reason && test ? [{ ...reason, message: `${test.name}: ${reason.message}`, place: test.place, check: id }] : [];
  });
  if (reproducing.length > 0 || problems.length > 0) return { fixed, reasons };
  const store = before.twoNodes?.stores.find(({ status }) => status === 'not-crossed') ?? open?.[0];
  const advice = `No test reproduces the bug on two nodes: write ${describeTestToWrite(store?.name)}.`;
  return { fixed, reasons: [...reasons, ...whyNotReproduced(before, after, ref)], advice };
}

function whyNotReproduced({ checks, twoNodes }: Comparison['before'], after: Comparison['after'], ref: string): readonly VerdictReason[] {
  const passing = new Set(after.tests?.results.flatMap(({ id, passed }) => (passed ? `test:${id}` : [])));
  const [first, ...others] = checks.filter(({ id, failsAlone }) => failsAlone && passing.has(id));
  const more = others.length > 0 ? ` So do ${countWithNoun(others.length, 'more test')}.` : '';
  const messages = [
    ...(twoNodes?.error ? [`your tests do not run at ${ref}: ${twoNodes.error}`] : []),
    ...(twoNodes?.leftOut ?? []).map((file) => `${file} does not compile at ${ref}, so it reproduces nothing.`),
    ...(first
      ? [
          `${first.name}: it reproduces nothing, since at ${ref} ${first.reason}${more}\nUse functions and dependencies that both versions have.`,
        ]
      : []),
  ];
  return messages.map((message) => ({ kind: 'note', message }));
}
