/** Simulates a realistic partition: the links go silent, then each side detects it at a different time, as with `net_ticktime`. */
import { joinWithAnd } from '../../../core/text/words';
import type { Holder, Label } from '../../history/drill';
import { invariantCovers, isExclusive, isUnanswered, overlapMs } from '../../oracles/drill/invariants';
import { maxDetectionGapMs } from '../../oracles/drill/partitions';
import { allAnswered, liveHolders, nameKey, stateOf } from '../../oracles/drill/state';
import type { Stage } from './stage';

export interface Cut {
  readonly sides: readonly (readonly Label[])[];
  /** The side that `letNodesNoticeCut` delays: that of the most important node with a role or name, or else the smallest. */
  readonly last: readonly Label[];
  /** The roles and long-lived names that the `last` side held when the links went silent, except for Oban leadership. */
  readonly held: readonly Holder[];
  /** Whether this is one of a series of short cuts, which look for wrong answers and do not measure availability. */
  readonly isBrief?: boolean;
}

/** How long a side gets to react to `:nodedown`, where no takeover is expected. */
const nodedownReactionMs = 3000;

/** Ignores Oban's leader: it is elected through the database, so a cut between nodes does not affect it. */
const atStakeOn = (stage: Stage, label: Label): readonly Holder[] => stage.heldBy(label).filter(({ registry }) => registry !== 'oban');

/** Cuts the links between `sides`, without any node noticing. */
export async function silenceLinks(stage: Stage, sides: Cut['sides']): Promise<Cut> {
  const { cluster } = stage;
  const heldBy = (label: Label) => atStakeOn(stage, label);
  const bySize = [...sides].sort((a, b) => a.length - b.length);
  const [holder] = stage.byImportance(bySize.flat()).filter((label) => heldBy(label).length > 0);
  const last = bySize.find((side) => holder === undefined || side.includes(holder)) ?? [];
  const held = last.flatMap(heldBy);
  await cluster.readTickTime();
  const [first = [], ...others] = sides;
  const apart = others.map(joinWithAnd).join(', and from ');
  stage.step(`${joinWithAnd(first)} ${first.length > 1 ? 'are' : 'is'} cut off from ${apart}: the links go silent`);
  cluster.setLinks('silent', sides);
  return { sides, last, held };
}

/** Cuts one node off for a short time, in place of any earlier cut, and leaves its links closed. `onSilent` runs as the cut begins. */
export async function isolateBriefly(stage: Stage, label: Label, onSilent: () => unknown): Promise<void> {
  const last = [label];
  const held = atStakeOn(stage, label);
  const { sides } = await silenceLinks(stage, [last, stage.cluster.up.filter((other) => other !== label)]);
  await onSilent();
  await stage.cluster.sleep(Math.min(1000, 0.75 * stage.cluster.tickMs));
  await letNodesNoticeCut(stage, { sides, last, held, isBrief: true });
}

/** Makes the nodes detect the cut, delaying the `last` side so that the others can take over first. Returns whether all nodes noticed. */
export async function letNodesNoticeCut(stage: Stage, { sides, last, held, isBrief }: Cut): Promise<boolean> {
  const { cluster } = stage;
  const others = sides.flatMap((side) => (side === last ? [] : side));
  const noticing = (labels: readonly Label[]) => `${joinWithAnd(labels)} ${labels.length > 1 ? 'notice' : 'notices'} the cut`;
  stage.step(noticing(others));
  cluster.setLinks('closed', sides, last);
  stage.watch.isPatient = stage.history.drill.invariants.some(({ kind }) => kind !== 'eventually');

  let isClosed = false;
  const close = () => {
    if (isClosed) return;
    isClosed = true;
    stage.step(`${noticing(last)} last: the links close`);
    cluster.setLinks('closed', sides);
  };
  // Close on a timer, so that a slow look cannot delay the last side for longer than `net_ticktime` would allow.
  const timer = setTimeout(close, maxDetectionGapMs(cluster.tickMs));
  try {
    await stage.until(() => haveNoticed(stage, sides, others), stage.takeoverMs, 'soon');
    const takeoverMs = isBrief ? stage.takeoverMs / 2 : stage.takeoverMs;
    await stage.untilTakenOver(held, others, others.length >= last.length ? takeoverMs : nodedownReactionMs);
    if (stage.clients?.readOnlyNodes.length) {
      // The minority must also write before it notices the cut, and often enough to tell whether its writes fail.
      await stage.clients.releaseWrites();
      if (!isBrief) await stage.hold(1000);
    }
    if (!stage.history.drill.invariants.some(isExclusive)) await stage.hold(1000);
    await untilHoldersStable(stage);
  } finally {
    clearTimeout(timer);
  }
  close();

  const isNoticed = await stage.until(() => haveNoticed(stage, sides, sides.flat()), stage.takeoverMs, 'soon');
  // Wait for the nodes within each side to reconnect, since `:global` may drop those connections too. Also give an old holder time to step
  // down: if it does so now, there were two holders only because it noticed the cut late.
  const isSingle = () => exclusiveHolders(stage).every((holders) => holders.length === 1);
  await stage.until(() => sides.every((side) => stage.watch.areConnected(side)) && isSingle(), nodedownReactionMs);
  stage.watch.isPatient = false;
  return isNoticed;
}

/** Waits for the other sides to take over anything that the `last` side released on noticing the cut, such as a database lock. */
export async function untilHandedOver(stage: Stage, cut: Cut): Promise<void> {
  const others = cut.sides.filter((side) => side !== cut.last).flat();
  const kept = new Set(cut.last.flatMap((label) => stage.heldBy(label)).map(nameKey));
  const released = cut.held.filter((holder) => !kept.has(nameKey(holder)));
  if (released.length > 0) await stage.untilTakenOver(released, others, Math.max(nodedownReactionMs, stage.takeoverMs / 4));
}

/**
 * If a role's only holder is outside `side`, cuts the nodes of `side` off from each other to provoke a second holder. They may all have
 * claimed the role at once and then yielded to each other, which would hide an old leader that never steps down.
 */
export async function provokeRivalLeader(stage: Stage, side: readonly Label[]): Promise<void> {
  const state = stateOf(stage.timeline);
  const unchallenged = [...liveHolders(state).values()]
    .flatMap((holders) => (holders.length === 1 ? holders : []))
    .filter(({ registry, pid }) => registry === 'role' && !side.includes(pid));
  if (unchallenged.length === 0 || side.length < 2) return;
  const otherSides = state.links.sides.filter((each) => each !== side);
  stage.step(`${joinWithAnd(side)} have no leader, and are cut off from each other too`);
  stage.cluster.setLinks('closed', [...otherSides, ...side.map((label) => [label])]);
  const isChallenged = (role: Holder) => (liveHolders(stateOf(stage.timeline)).get(nameKey(role))?.length ?? 0) > 1;
  if (await stage.until(() => unchallenged.some(isChallenged), nodedownReactionMs)) await untilHoldersStable(stage);
}

/**
 * Waits, with a timeout, until the holders of `at_most_one` roles and unique names have not changed for `overlapMs`. The oracle needs that
 * long to confirm two simultaneous holders.
 */
export async function untilHoldersStable(stage: Stage): Promise<void> {
  const invariants = stage.history.drill.invariants.filter(isExclusive);
  if (invariants.length === 0) return;
  let steady: { readonly holders: string; readonly since: number } | undefined;
  await stage.until(
    () => {
      const state = stateOf(stage.timeline);
      const isLate = [...state.looks.values()].some((look) => invariants.some(({ name }) => isUnanswered(look, name)));
      if (isLate || !allAnswered(state)) return stage.cluster.up.length === 0;
      const claims = exclusiveHolders(stage).flatMap((holders) => holders.map((holder) => `${nameKey(holder)} ${holder.pid}`));
      const holders = claims.sort().join();
      if (steady?.holders !== holders) steady = { holders, since: state.at };
      return state.lookedSince - steady.since >= overlapMs;
    },
    Math.max(stage.takeoverMs / 2, nodedownReactionMs),
  );
}

/** The holders at the last look, for each role or name that an invariant limits to one. */
function exclusiveHolders({ history, timeline }: Stage): readonly (readonly Holder[])[] {
  const all = [...liveHolders(stateOf(timeline)).values()];
  return all.filter(([holder]) => holder && history.drill.invariants.some((invariant) => invariantCovers(invariant, holder)));
}

function haveNoticed({ cluster, watch }: Stage, sides: Cut['sides'], labels: readonly Label[]): boolean {
  return labels
    .filter((label) => cluster.up.includes(label))
    .every((label) => watch.latest.get(label)?.peers.every((peer) => sides.every((side) => side.includes(peer) === side.includes(label))));
}
