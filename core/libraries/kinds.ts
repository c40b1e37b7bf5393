/** The kinds of distributed components that a review recognises: those declared by libraries, plus custom elections and quorums. */
import { functionsThat, modulesThat, usedCaches } from './functions';
import { libraries } from './index';
import { oban } from './oban';
import { type PartKind, purposes, type Trace } from './part';
import { advisoryLock } from './postgres';
import { ra } from './ra';

/** Libraries that guarantee a single lock holder or a single job run during a partition. */
export const singleHolders = [advisoryLock, oban, ra];

const decision: PartKind = {
  id: 'decision',
  heading: 'Custom leader elections and quorums',
  purpose: 'one holder',
  partition: {
    majority: 'Makes decisions based on the nodes that this code counts. See the findings.',
    minority: 'Also makes decisions, unless the code requires a majority of the configured nodes.',
    heal: 'Conflicting decisions remain unless this code resolves them.',
  },
  glance: ['Decides', 'May decide as well', 'Conflicts remain'],
  needs: ['Count the configured voters, including this node, and decide only with more than half of them.'],
  alternatives: singleHolders,
  rules: /^(?:election-|quorum-|bootstrap-)/,
};

const written = libraries.flatMap(({ parts = [] }) => parts);
const traces = written.flatMap(({ found = [] }) => found);

/** Detection patterns derived from the `functions` tables, by kind id. Omits calls and children that a library's `parts` already list. */
const implied: Readonly<Record<string, readonly Trace[]>> = {
  'remote-call': [{ calls: functionsThat('runs on other nodes').filter((name) => !traces.some(({ calls }) => calls?.includes(name))) }],
  'local-cache': [
    ...modulesThat('starts cache').flatMap((child) =>
      child.startsWith(':') || traces.some((trace) => trace.child === child) ? [] : { child, name: ['{name}', `\`${child}\` in {module}`] },
    ),
    ...usedCaches.map((use) => {
      const adapters = libraries.find(({ functions }) => functions?.some(([module]) => module === use))?.localAdapters;
      return { use, ...(adapters && { when: adapters.map((is) => ({ given: 'adapter', is })) }) };
    }),
  ],
};

/** The libraries' kinds, with the derived detection patterns added to `found`. */
export const declaredKinds: readonly PartKind[] = written.map((kind) => ({
  ...kind,
  found: [...(kind.found ?? []), ...(implied[kind.id] ?? [])],
}));

/** All kinds and their variants, in the order in which a review shows them. */
export const partKinds: readonly PartKind[] = [decision, ...written.flatMap((kind) => [...(kind.variants ?? []), kind])]
  .map((kind) => (kind.consistency === 'one-per-side' ? { alternatives: singleHolders, ...kind } : kind))
  .sort((a, b) => purposes.indexOf(a.purpose) - purposes.indexOf(b.purpose));
