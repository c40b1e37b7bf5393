/** The kinds of distributed parts that a review knows: those of the libraries, and what a project decides by itself. */
import { libraries } from '../libraries/index';
import { oban } from '../libraries/oban';
import { type PartKind, purposes } from '../libraries/part';
import { advisoryLock } from '../libraries/postgres';
import { ra } from '../libraries/ra';

/** What keeps a single holder, or a single run, through a partition. */
const single = [advisoryLock, oban, ra];

const decision: PartKind = {
  id: 'decision',
  heading: 'Custom leader elections and quorums',
  purpose: 'one holder',
  partition: {
    majority: 'Decides by the nodes that this code counts. See the findings.',
    minority: 'Decides as well, unless the code requires a majority of the configured nodes.',
    heal: 'Conflicting decisions remain unless this code resolves them.',
  },
  glance: ['Decides', 'May decide as well', 'Conflicts remain'],
  needs: ['Count the configured voters, including this node, and decide only with more than half of them.'],
  alternatives: single,
  rules: /^(?:election-|quorum-|bootstrap-)/,
};

/** In the order in which a review shows them. */
export const partKinds: readonly PartKind[] = [decision, ...libraries.flatMap(({ parts = [] }) => parts)]
  .map((kind) => (kind.consistency === 'one-per-side' ? { alternatives: single, ...kind } : kind))
  .sort((a, b) => purposes.indexOf(a.purpose) - purposes.indexOf(b.purpose));
