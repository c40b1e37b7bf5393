/**
 * The main oracle of `netsplit race`: checks that an interleaving has the same outcome as running the calls one after the other, in either
 * order.
 */
import { joinWithAnd, truncateLine } from '../../../core/text/words';
import type { History, Run, Side } from '../../history/race';
import { isFailure, reportsRejection } from '../../history/result';
import { changesOf, isValueChange, rowChangesIn } from './changes';
import { type Comparison, differenceLines, observedText } from './differences';
import { describeDamage, describeException } from './effect';
import { harmOf, harmWeights } from './harm';
import { haveSameResultTags, type Outcome, outcomeNormalizerOf, sides } from './outcome';
import { isOnlyMail } from './outside';
import { createSecretMasker } from './secrets';
import { doubleSuccessOf } from './successes';
import type { FailureKind, Verdict } from './verdict';
import { createChangeWeigher, type WeightedChange } from './weigh';

const otherSide = { a: 'b', b: 'a' } as const;

export function serializable(history: History, run: Run): Verdict {
  const outcomes = outcomeNormalizerOf(history);
  const runsIn = (order: Run['order']) => history.runs.filter((one) => one.nodes === run.nodes && one.order === order);
  const inOrder = (order: Run['order']) => runsIn(order).map(outcomes.of);
  const [[abRun], [baRun]] = [runsIn('ab'), runsIn('ba')];
  if (!abRun || !baRun) return { status: 'unknown', reason: 'the serial orders have not run', needs: ['ab', 'ba'] };
  const serial = [...inOrder('ab'), ...inOrder('ba')];
  const asFirst = { a: outcomes.of(abRun).resultTags.a, b: outcomes.of(baRun).resultTags.b };
  const actual = outcomes.of(run);
  const sameState = serial.filter(({ state }) => state === actual.state);
  const equal = sameState.filter((outcome) => haveSameResultTags(outcome, actual));
  if (equal.length > 0) {
    const isExact = equal.some(({ answers }) => sides.every((side) => answers[side] === actual.answers[side]));
    return { status: 'pass', because: isExact ? 'equal' : 'details' };
  }

  const alone = { '': inOrder('')[0], a: inOrder('a')[0], b: inOrder('b')[0] };
  const isAsFirst = ({ resultTags }: Outcome, side: Side) => resultTags[side] === asFirst[side];
  // Count an unexpected `nil` as a rejection too: a call that consumes a one-time token, for example, returns `nil` the second time.
  const isRefused = (outcome: Outcome, side: Side) =>
    !isAsFirst(outcome, side) && (reportsRejection(outcome.classes[side]) || outcome.classes[side]?.kind === 'nothing');
  const refusals = serial.map((outcome) => sides.flatMap((side) => (isRefused(outcome, side) ? [outcome.answers[side]] : [])));
  const succeeds = (side: Side) => isAsFirst(actual, side) && !isFailure(actual.classes[side]);
  const bothSucceed = sides.every(succeeds) && refusals.every(({ length }) => length > 0);
  const isNewAnswer = (side: Side) => serial.every(({ resultTags }) => resultTags[side] !== actual.resultTags[side]);
  const raises = (side: Side) => 'raised' in (run.answers[side] ?? {}) && isNewAnswer(side);
  const [exception] = sides.filter(raises).flatMap((side) => describeException(run.answers[side]) ?? []);

  const fail = (kind: FailureKind): Verdict => {
    if (!outcomes.isStable) return { status: 'unknown', reason: 'the same serial order gave different outcomes' };
    const hide = createSecretMasker([run, ...history.runs]);
    const weigh = createChangeWeigher(history, run);
    const compared = (sameState.length > 0 ? sameState : serial).map((expected) => {
      const weighed = weigh(changesOf(actual.tables, expected.tables, history.keys));
      const changes = weighed.map(({ change }) => change);
      const harm = harmOf(
        kind,
        [...weighed.map(({ weight }) => weight), exception ? weightOfException(weighed) : 0],
        observedText(actual) !== observedText(expected),
        bothSucceed,
      );
      const size = changes.length + sides.filter((side) => actual.resultTags[side] !== expected.resultTags[side]).length;
      return { actual, expected, changes, weighed, hide, harm, size };
    });
    const [nearest, ...others] = compared.sort((x, y) => x.harm - y.harm || x.size - y.size) as [(typeof compared)[0], ...Comparison[]];
    const observesSame = observedText(actual) === observedText(nearest.expected);
    const harmful = nearest.weighed.filter(({ excuse }) => !excuse);
    const [worst] = nearest.weighed;
    const isMail = isOnlyMail(nearest.changes) && observesSame;
    // A fresh value that both calls store, such as a password hash, is masked. One of them is still lost.
    const storesFreshValue = () =>
      rowChangesIn(run, history).some((change) => isValueChange(change) && outcomes.masked.includes(`${change.table}.${change.column}`));
    const isLog =
      observesSame &&
      sides.every(succeeds) &&
      nearest.weighed.some((each) => each.isLog) &&
      harmful.every((each) => each.isLog) &&
      !storesFreshValue();
    const isSubject = isMail && kind === 'state' && !bothSucceed && nearest.changes.every(({ column }) => column === 'subject');
    return {
      status: 'fail',
      kind,
      run,
      differences: differenceLines(nearest, 'in a serial order'),
      harm: nearest.harm,
      differing: [...new Set(nearest.changes.map(({ table }) => table))],
      ...(isLog && { isOnlyLog: true as const }),
      ...(isMail && { isOnlyMail: true as const }),
      ...(isSubject && { isOnlySubject: true as const }),
      ...(kind === 'state' &&
        describeDamage({ comparisons: [nearest, ...others], alone, keys: history.keys, weight: worst?.weight ?? 0 }, exception)),
      ...(worst?.weight === harmWeights.lostAmount && { lostIn: worst.change.table }),
      ...(kind === 'state' && observesSame && harmful.length === 0 && worst?.excuse && { excuse: worst.excuse }),
      written: [run, ...history.runs.filter(({ order }) => order?.length === 2).slice(-2)].flatMap((one) => rowChangesIn(one, history)),
      ...(kind === 'raises' &&
        sameState.length === 0 &&
        refusals.flat().length === 0 &&
        everyOrderChangesRows(serial, history) && { losesRequest: true }),
      ...(bothSucceed && { bothSucceed: doubleSuccessOf(history, run, [abRun, baRun], refusals.flat()) }),
    };
  };
  if (sides.some((side) => 'timeout' in (run.answers[side] ?? {}))) return fail('hangs');

  const losers = sides.filter((side) => !isAsFirst(actual, side) && reportsRejection(actual.classes[side]));
  const [loser] = losers;
  if (loser === undefined) return fail(sameState.length > 0 ? 'answers' : 'state');

  // A rejection, as by a unique constraint or an optimistic lock, is acceptable if the rejected call changed nothing. Checking that needs
  // the state after the setup and after each call alone.
  const needs = (['', 'a', 'b'] as const).filter((order) => !alone[order]);
  if (needs.length > 0) return { status: 'unknown', reason: 'the calls have not run alone', needs };
  const winner = losers.length === 2 ? '' : otherSide[loser];
  const leftNoTrace = alone[winner]?.state === actual.state && (winner === '' || isAsFirst(actual, winner));
  if (!leftNoTrace && sameState.length === 0) return fail('state');
  if (sides.some(raises)) return fail('raises');
  // Accept a rejection only from a call that changes the state when run alone. From a read-only call, `{:error, :not_found}` is simply a
  // wrong result.
  const areWriters = losers.every((side) => alone[side]?.state !== alone['']?.state);
  if (!leftNoTrace || !areWriters) return fail('answers');
  const acceptsBoth = serial.every(({ classes }) => sides.every((side) => !isFailure(classes[side])));
  const noted = acceptsBoth ? losers.filter(isNewAnswer) : [];
  return {
    status: 'pass',
    because: 'refused',
    ...(noted.length > 0 && { refusal: describeRefusal(noted, actual, [run, ...history.runs]) }),
  };
}

/** A call that raises before it has written all its rows counts as a wrong row count, however minor the missing rows are. */
const weightOfException = (weighed: readonly WeightedChange[]): number =>
  harmWeights.raises | (weighed.some(({ weight }) => weight === harmWeights.minorLoss) ? harmWeights.rows : 0);

function describeRefusal(losers: readonly Side[], { answers }: Outcome, runs: readonly Run[]): string {
  const hide = createSecretMasker(runs);
  const refused = joinWithAnd(losers.map((side) => `call ${side} returned \`${truncateLine(hide(answers[side]), 160)}\``));
  return `When the calls overlapped, ${refused}, which happens in no serial order. If both calls must succeed, match on that in a race file, as in \`a {:ok, _} = …\`.`;
}

/** Whether every serial order changes the rows. False for a toggle that runs twice, for example. */
const everyOrderChangesRows = (serial: readonly Outcome[], { keys }: History): boolean =>
  serial.every(({ tables, before }) => changesOf(tables, before, keys).length > 0);
