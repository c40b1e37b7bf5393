/** The "Consistency model" answer: the guarantee that each component gives. */

import type { Consistency } from '../../libraries/part';
import { unawaitedCommands } from '../../libraries/ra';
import { joinWithAnd, lowercaseFirst } from '../../text/words';
import { copyKinds } from '../custom/copies';
import type { ReviewFacts } from '../facts';
import { labelsOf } from '../labels';
import { type Answer, headingsOf, type Point, placesOfPart } from '../points';
import { caveatOf } from '../prose';
import { coverageGapText } from '../scope';
import { mayHoldState } from '../wrapped';

const consistencyTexts: Readonly<Record<Consistency, { readonly name: string; readonly why: string }>> = {
  majority: {
    name: 'Strong (CP)',
    why: 'This holds for the writes that go through them, which were not traced.',
  },
  outside: { name: 'Strong (CP)', why: 'This holds for transactions on one primary, not for replicas or caches.' },
  lease: { name: 'External locks', why: 'If used as a lock, one can be lost without its holder noticing.' },
  merged: { name: 'Eventual (AP)', why: 'They accept writes on both sides and merge them afterwards.' },
  'one-per-side': { name: 'One per side (AP)', why: 'By themselves they allow a holder on each side.' },
  unmerged: { name: 'No guarantee', why: 'The sides can diverge, unless the code reconciles them.' },
};

export function consistencyAnswer(facts: ReviewFacts, isAnyUnused: boolean): Answer {
  const { parts } = facts;
  const ids = (Object.keys(consistencyTexts) as Consistency[]).filter((id) => parts.some((part) => part.consistency === id));
  const isCopy = (kind: string): boolean => copyKinds.some(({ id }) => id === kind);
  const whyOf = (id: Consistency): string =>
    id === 'merged' && parts.some(({ kind, consistency }) => consistency === id && isCopy(kind))
      ? 'They accept writes on both sides and catch up afterwards. How the project’s own copies resolve conflicts was not traced.'
      : consistencyTexts[id].why;
  const points = ids.map(
    (id): Point => ({
      text: `${consistencyTexts[id].name}: ${headingsOf(parts.filter((part) => part.consistency === id))}. ${whyOf(id)}`,
    }),
  );
  const caveats = parts.flatMap(({ items }) =>
    items.flatMap(({ name, note, isCaveat, places }): Point[] => (isCaveat && note ? [{ text: caveatOf(name, note), at: places }] : [])),
  );
  const unawaited = parts
    .filter(({ kind }) => kind === unawaitedCommands.id)
    .map(
      (part): Point => ({
        text: `${part.heading}: the caller continues before they commit, so it has no such guarantee.`,
        at: placesOfPart(part),
      }),
    );
  const names = [
    ...new Set(ids.map((id) => consistencyTexts[id].name)),
    ...unawaited.map(() => 'Writes that do not wait for their commit'),
  ];
  const found =
    names.length > 1
      ? `Mixed, for the components found: ${joinWithAnd(names.map(lowercaseFirst))}.`
      : names[0] && `${names[0]}, for the components found.`;
  const none = `${isAnyUnused ? 'a use of ' : ''}replicated state or a shared database in a known library or pattern.`;
  const gap = coverageGapText(facts);
  // A library wrapped by a dependency may hold most of the state, so lead with that caveat.
  const summary = facts.scope.wrappers.some((wrapper) => mayHoldState(wrapper) && !wrapper.isPresumed)
    ? `${gap}${found ? ` Otherwise ${lowercaseFirst(found)}` : ''}`
    : `${found ?? `Unknown: did not find ${none}`} ${gap}`.trim();
  return {
    id: 'consistency-model',
    title: 'Consistency model',
    brief: { text: briefOf(facts) },
    summary,
    points: [...points, ...unawaited, ...caveats],
  };
}

const briefGroups: readonly (readonly [name: string, ...Consistency[]])[] = [
  ['Strong (CP)', 'majority'],
  ['Consistent on one primary database (CP)', 'outside'],
  ['Locks that a server outside the cluster grants', 'lease'],
  ['Eventual (AP)', 'merged'],
  ['Can diverge (AP)', 'one-per-side', 'unmerged'],
];

function briefOf({ parts }: ReviewFacts): string {
  const found = briefGroups.flatMap(([name, ...ids]) => {
    const own = parts.filter(({ consistency }) => consistency && ids.includes(consistency));
    return own.length > 0 ? `${name}: ${labelsOf(own)}.` : [];
  });
  return found.join(' ') || 'Unknown: the components recognised do not show a consistency model.';
}
