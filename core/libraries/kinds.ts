/** The kinds of distributed components that a review recognises: those declared by libraries, plus custom elections and quorums. */
import { cachesDefinedByUse, functionsWithEffect, modulesWithEffect } from './functions';
import { libraries } from './index';
import { oban } from './oban';
import { type DetectionPattern, type PartKind, partPurposes } from './part';
import { advisoryLock } from './postgres';
import { ra } from './ra';

/** The alternatives to recommend for components that can have one owner on each side of a partition. */
export const singleHolderLibraries = [advisoryLock, oban, ra];

const customElectionKind: PartKind = {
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
  alternatives: singleHolderLibraries,
  rules: /^(?:election-|quorum-|bootstrap-)/,
};

const libraryKinds = libraries.flatMap(({ parts = [] }) => parts);
const declaredPatterns = libraryKinds.flatMap(({ found = [] }) => found);

/** Detection patterns derived from the `functions` tables, by kind id. Omits calls and children that a library's `parts` already list. */
const derivedPatterns: Readonly<Record<string, readonly DetectionPattern[]>> = {
  'remote-call': [
    { calls: functionsWithEffect('runs on other nodes').filter((name) => !declaredPatterns.some(({ calls }) => calls?.includes(name))) },
  ],
  'local-cache': [
    ...modulesWithEffect('starts cache').flatMap((child) =>
      child.startsWith(':') || declaredPatterns.some((trace) => trace.child === child)
        ? []
        : { child, name: ['{name}', `\`${child}\` in {module}`] },
    ),
    ...cachesDefinedByUse.map((use) => {
      const adapters = libraries.find(({ functions }) => functions?.some(([module]) => module === use))?.localAdapters;
      return { use, ...(adapters && { when: adapters.map((is) => ({ given: 'adapter', is })) }) };
    }),
  ],
};

/** The libraries' kinds, with the derived detection patterns added to `found`. */
export const kindsWithDerivedPatterns: readonly PartKind[] = libraryKinds.map((kind) => ({
  ...kind,
  found: [...(kind.found ?? []), ...(derivedPatterns[kind.id] ?? [])],
}));

/** All kinds and their variants, in the order in which a review shows them. */
export const partKinds: readonly PartKind[] = [customElectionKind, ...libraryKinds.flatMap((kind) => [...(kind.variants ?? []), kind])]
  .map((kind) => (kind.consistency === 'one-per-side' ? { alternatives: singleHolderLibraries, ...kind } : kind))
  .sort((a, b) => partPurposes.indexOf(a.purpose) - partPurposes.indexOf(b.purpose));
