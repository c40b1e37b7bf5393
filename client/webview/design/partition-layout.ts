/** Lays out the partition diagram for the selected design: how many nodes are on each side, and what each side can do. */
import { amountOf } from '../../../design/decide/questions';
import type { Guarantee, PartitionAccess } from '../../../design/decide/types';
import { sideNames } from '../../../design/evaluate/guarantee';

export interface Side {
  readonly name: string;
  /** 0 if the side contains only the external service, such as a database. */
  readonly nodes: number;
  readonly access: PartitionAccess | undefined;
}

export interface PartitionLayout {
  /** For example `5 voters of 120 nodes, cut 3 | 2`. */
  readonly caption: string;
  /** Two sides, or one for a single node without an external service. The service, if any, is on the first side. */
  readonly sides: readonly Side[];
}

export function partitionLayoutOf(guarantee: Guarantee, nodes: number, voters: number | undefined): PartitionLayout {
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
    return { caption: `${subject}, nothing to cut`, sides: [{ name: 'While it runs', nodes: 1, access: sides?.majority }] };
  if (count === 1) {
    return {
      caption: `${subject}, cut off`,
      sides: [
        { name: service ?? '', nodes: 0, access: undefined },
        { name: names.minority, nodes: 1, access: sides?.minority },
      ],
    };
  }
  const smaller = Math.max(1, Math.ceil(count / 2) - 1);
  const larger = count - smaller;
  const caption = `${subject}, cut ${larger.toLocaleString('en')} | ${smaller.toLocaleString('en')}`;
  if (larger === smaller && service === undefined) {
    // Of two nodes, neither is a majority.
    const half = { name: voting === undefined ? 'Either side' : 'No majority', nodes: 1, access: sides?.minority };
    return { caption, sides: [half, half] };
  }
  return {
    caption,
    sides: [
      { name: names.majority, nodes: larger, access: sides?.majority },
      { name: names.minority, nodes: smaller, access: sides?.minority },
    ],
  };
}
