/** The range of generated ids, shared by the scratch databases and the oracles. */

/**
 * After the seeds, each id sequence that can cover this range gets its own block of `size` ids in it, so that ids can be recognised in
 * any value.
 */
export const idRange = { first: 700_000_000, size: 1_000_000, end: 2_000_000_000 } as const;
