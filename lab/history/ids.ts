/** The range of generated ids, shared by the scratch databases and the oracles. */

/** After the migrations, the sequence of each serial or identity column gets its own range in here, so that ids can be recognised anywhere. */
export const idRange = { first: 700_000_000, size: 1_000_000, end: 2_000_000_000 } as const;
