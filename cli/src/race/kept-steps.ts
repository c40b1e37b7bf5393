import { withoutMiddle } from '../lab/text';

/** Shortens `rows`, which correspond to `steps`, to about `most`. A crash and the steps next to it are always kept. */
export function abbreviateSteps<Row>(
  rows: readonly Row[],
  steps: readonly { readonly dies?: true }[],
  most: number,
  gap: (text: string) => Row,
): readonly Row[] {
  const retry = steps.findIndex(({ dies }) => dies) + 1;
  if (retry === 0 || rows.length <= most) return withoutMiddle(rows, most, gap);
  return [rows.slice(0, retry), rows.slice(retry)].flatMap((run) => withoutMiddle(run, most / 2, gap));
}
