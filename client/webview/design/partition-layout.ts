/** Lays out the partition diagram for the selected design: how many nodes are on each side, and what each side can do. */
import type { MeasuredSide } from '../../../core/picture/types';
import { amountOf } from '../../../design/decide/questions';
import type { Guarantee, PartitionAccess } from '../../../design/decide/types';
import { accessText, sideNames } from '../../../design/evaluate/guarantee';
import type { TrialRun } from './trial-state';

export type Operation = keyof PartitionAccess;

export interface Side {
  readonly name: string;
  /** 0 if the side contains only the external service, such as a database. */
  readonly nodes: number;
  readonly access: PartitionAccess | Pick<MeasuredSide, Operation> | undefined;
  /** `access` in words. */
  readonly text?: Readonly<Record<Operation, string>> | undefined;
  /** What the design states, for each measured operation that contradicts it. */
  readonly stated?: Readonly<Record<Operation, string | undefined>>;
}

export interface PartitionLayout {
  /** For example `5 voters of 120 nodes, cut 3 | 2`. */
  readonly caption: string;
  /** Two sides, or one for a single node without an external service. The service, if any, is on the first side. */
  readonly sides: readonly Side[];
}

const statedSide = (name: string, nodes: number, access: PartitionAccess | undefined): Side => ({
  name,
  nodes,
  access,
  text: access && accessText(access),
});

export function partitionLayoutOf(
  guarantee: Pick<Guarantee, 'service' | 'sides'>,
  nodes: number,
  voters: number | undefined,
): PartitionLayout {
  const { service, sides } = guarantee;
  const names = sideNames(guarantee);
  // Ignore the voter count of an external service: its voters are not the user's nodes.
  const voting = service === undefined ? voters : undefined;
  const count = Math.max(1, Math.round(voting ?? nodes));
  const subject =
    voting === undefined
      ? amountOf('nodes', count)
      : `${count} ${count === 1 ? 'voter' : 'voters'}${count < nodes ? ` of ${amountOf('nodes', nodes)}` : ''}`;
  if (count === 1 && service === undefined)
    return { caption: `${subject}, nothing to cut`, sides: [statedSide('While it runs', 1, sides?.majority)] };
  if (count === 1) {
    return {
      caption: `${subject}, cut off`,
      sides: [{ name: service ?? '', nodes: 0, access: undefined }, statedSide(names.minority, 1, sides?.minority)],
    };
  }
  const smaller = Math.max(1, Math.ceil(count / 2) - 1);
  const larger = count - smaller;
  const caption = `${subject}, cut ${larger.toLocaleString('en')} | ${smaller.toLocaleString('en')}`;
  if (larger === smaller && service === undefined) {
    // Of two nodes, neither is a majority.
    const half = statedSide(voting === undefined ? 'Either side' : 'No majority', 1, sides?.minority);
    return { caption, sides: [half, half] };
  }
  return {
    caption,
    sides: [statedSide(names.majority, larger, sides?.majority), statedSide(names.minority, smaller, sides?.minority)],
  };
}

const measuredReads = {
  current: 'Reads were current',
  stale: 'Reads were stale',
  fail: 'Reads failed',
  'too few calls': 'Too few reads to tell',
};
const measuredWrites = { accepted: 'Writes succeeded', fail: 'Writes failed', 'too few calls': 'Too few writes to tell' };

/** A read that may be stale can be current, and a client cannot tell a buffered write from an accepted one. */
const alsoAllowed: Readonly<Record<string, string>> = { stale: 'current', buffered: 'accepted' };

/**
 * Lays out a cut that the run measured, preferring one that contradicts the design. Undefined if there is none, or if the design's sides
 * are about reaching a service, which a cut between nodes does not measure.
 */
export function measuredLayoutOf(guarantee: Guarantee, run: TrialRun | undefined): PartitionLayout | undefined {
  const claims = guarantee.sides;
  if (!run || !claims || guarantee.service !== undefined) return undefined;
  const sideOf = (side: MeasuredSide): Side => {
    const claim = claims[side.role];
    const stated = (what: Operation) =>
      [claim[what], alsoAllowed[claim[what]], 'too few calls'].includes(side[what]) ? undefined : accessText(claim)[what];
    return {
      name: `${side.role === 'majority' ? 'Majority' : 'Minority'} (${side.nodes.join(', ')})`,
      nodes: side.nodes.length,
      access: side,
      text: { reads: measuredReads[side.reads], writes: measuredWrites[side.writes] },
      stated: { reads: stated('reads'), writes: stated('writes') },
    };
  };
  const cuts = run.drills.flatMap(({ consistency }) => (consistency?.sides.length === 2 ? [consistency.sides.map(sideOf)] : []));
  const sides = cuts.find(contradictsDesign) ?? cuts[0];
  return sides && { caption: `measured, cut ${sides.map(({ nodes }) => nodes).join(' | ')}`, sides };
}

export const contradictsDesign = (sides: readonly Side[]): boolean => sides.some(({ stated }) => stated?.reads ?? stated?.writes);
