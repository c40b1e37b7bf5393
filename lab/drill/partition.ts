/** A partition as real nodes see it: the links go silent, and each side notices at its own tick. */
import { enumerated } from '../../core/text/words';
import type { Holder, Label } from '../history/drill';
import { isAbout, isExclusive, isUnanswered, overlapMs } from '../oracles/drill/invariants';
import { longestWindowMs } from '../oracles/drill/partitions';
import { allAnswered, liveHolders, nameKey, stateOf } from '../oracles/drill/state';
import type { Stage } from './stage';

export interface Cut {
  readonly sides: readonly (readonly Label[])[];
  /** The side that notices last: that of the holder, or else the smallest. */
  readonly last: readonly Label[];
  /** The roles and names that this side held when the links went silent. */
  readonly held: readonly Holder[];
}

/** How long a side gets to react to `:nodedown`, where no takeover is expected. */
const reactionMs = 3000;

/** Cuts the links between `sides`, without any node noticing. */
export async function silence(stage: Stage, sides: Cut['sides']): Promise<Cut> {
  const { cluster } = stage;
  // A leader that the database elects is not affected.
  const heldBy = (label: Label) => stage.heldBy(label).filter(({ registry }) => registry !== 'oban');
  const bySize = [...sides].sort((a, b) => a.length - b.length);
  const [holder] = stage.byWeight(bySize.flat()).filter((label) => heldBy(label).length > 0);
  const last = bySize.find((side) => holder === undefined || side.includes(holder)) ?? [];
  const held = last.flatMap(heldBy);
  await cluster.readTickTime();
  const [first = [], ...others] = sides;
  const apart = others.map(enumerated).join(', and from ');
  stage.step(`${enumerated(first)} ${first.length > 1 ? 'are' : 'is'} cut off from ${apart}: the links go silent`);
  cluster.setLinks('silent', sides);
  return { sides, last, held };
}

/** Lets the nodes notice a cut, the holder's side after the others have taken over. Returns whether all have noticed. */
export async function notice(stage: Stage, { sides, last, held }: Cut): Promise<boolean> {
  const { cluster } = stage;
  const others = sides.flatMap((side) => (side === last ? [] : side));
  const noticing = (labels: readonly Label[]) => `${enumerated(labels)} ${labels.length > 1 ? 'notice' : 'notices'} the cut`;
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
  // A slow look must not stretch the window beyond what real nodes can have.
  const timer = setTimeout(close, longestWindowMs(cluster.tickMs));
  try {
    await stage.until(() => haveNoticed(stage, sides, others), stage.takeoverMs);
    await stage.untilTakenOver(held, others, others.length >= last.length ? stage.takeoverMs : reactionMs);
    if (!stage.history.drill.invariants.some(isExclusive)) await stage.hold(1000);
    await untilSteady(stage);
  } finally {
    clearTimeout(timer);
  }
  close();

  const isNoticed = await stage.until(() => haveNoticed(stage, sides, sides.flat()), stage.takeoverMs);
  // `:global` may drop connections within a side too. An overlap that ends now was due to the window alone.
  const isSingle = () => exclusiveHolders(stage).every((holders) => holders.length === 1);
  await stage.until(() => sides.every((side) => stage.watch.areConnected(side)) && isSingle(), reactionMs);
  stage.watch.isPatient = false;
  return isNoticed;
}

/** Waits for a takeover of what the holder gave up when it noticed the cut, such as a lock in the database. */
export async function untilHandedOver(stage: Stage, cut: Cut): Promise<void> {
  const others = cut.sides.filter((side) => side !== cut.last).flat();
  const kept = new Set(cut.last.flatMap((label) => stage.heldBy(label)).map(nameKey));
  const released = cut.held.filter((holder) => !kept.has(nameKey(holder)));
  if (released.length > 0) await stage.untilTakenOver(released, others, Math.max(reactionMs, stage.takeoverMs / 4));
}

/**
 * Nodes that promote themselves at the same moment can each yield to the other's announcement. Then none of them leads, and a leader that
 * never steps down goes unchallenged. Apart from each other, they promote themselves again.
 */
export async function challengeLeader(stage: Stage, side: readonly Label[]): Promise<void> {
  const state = stateOf(stage.timeline);
  const unchallenged = [...liveHolders(state).values()]
    .flatMap((holders) => (holders.length === 1 ? holders : []))
    .filter(({ registry, pid }) => registry === 'role' && !side.includes(pid));
  if (unchallenged.length === 0 || side.length < 2) return;
  const otherSides = state.links.sides.filter((each) => each !== side);
  stage.step(`${enumerated(side)} have no leader, and are cut off from each other too`);
  stage.cluster.setLinks('closed', [...otherSides, ...side.map((label) => [label])]);
  const isChallenged = (role: Holder) => (liveHolders(stateOf(stage.timeline)).get(nameKey(role))?.length ?? 0) > 1;
  if (await stage.until(() => unchallenged.some(isChallenged), reactionMs)) await untilSteady(stage);
}

/** Watches the roles and unique names until they have had the same holders for long enough to confirm an overlap. */
export async function untilSteady(stage: Stage): Promise<void> {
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
    Math.max(stage.takeoverMs / 2, reactionMs),
  );
}

/** The holders at the last look, for each role or name that an invariant limits to one. */
function exclusiveHolders({ history, timeline }: Stage): readonly (readonly Holder[])[] {
  const all = [...liveHolders(stateOf(timeline)).values()];
  return all.filter(([holder]) => holder && history.drill.invariants.some((invariant) => isAbout(invariant, holder)));
}

function haveNoticed({ cluster, watch }: Stage, sides: Cut['sides'], labels: readonly Label[]): boolean {
  return labels
    .filter((label) => cluster.up.includes(label))
    .every((label) => watch.latest.get(label)?.peers.every((peer) => sides.every((side) => side.includes(peer) === side.includes(label))));
}
