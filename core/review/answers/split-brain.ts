/** The "Split-brain risk" answer. A "Low" rating requires majority-based components and no gap in the review's coverage. */

import { groupBy } from '../../elixir/facts';
import { countWithNoun, lowercaseFirst } from '../../text/words';
import type { FileLine } from '../analysed-project';
import { isOwnProtocol } from '../concerns';
import type { GuardKind } from '../custom/guards';
import type { ReviewedPart, ReviewFacts, ReviewFinding } from '../facts';
import { labelsOf } from '../labels';
import { reviewKinds } from '../parts';
import { type Answer, headingsOf, type Point, placeOf, placesOfPart, pointsByRule } from '../points';
import { coverageGapText, wrapperPoints } from '../scope';
import { type UnusedReason, unusedTexts } from '../unused';
import { mayHoldState } from '../wrapped';

/** Rules whose findings count towards split-brain risk: two nodes can both lead, own or write, or nodes can disagree on membership. */
export const splitBrainRules: readonly string[] = [
  'bootstrap-by-sleep',
  'clock-wall-lease',
  'election-by-node-order',
  'election-without-quorum',
  'global-conflict-message-unhandled',
  'horde-members-missing',
  'horde-name-conflict-swallowed',
  'horde-quorum-not-enforced',
  'horde-quorum-with-auto-members',
  'leader-never-steps-down',
  'libcluster-pruning-discovery',
  'mnesia-no-partition-strategy',
  'quorum-from-visible-nodes',
  'quorum-half-is-not-majority',
  'state-on-one-node',
  'swarm-static-quorum-misconfigured',
];

export const isSplitBrainCause = ({ rule }: ReviewFinding): boolean => splitBrainRules.includes(rule);

/** The part kinds that are a high split-brain risk even without a finding, each with its explanation. */
const hazardTextByKind: Readonly<Record<string, string>> = {
  'visible-election':
    'The code picks one of the visible nodes; no quorum check was found in its file or its callers’. If that node leads, each side has a leader.',
  'raft-reformed': 'The code forms or resets a Raft cluster by the visible nodes. If it runs in a partition, each side can have a cluster.',
  mnesia: 'Did not find `majority: true` for these tables. Without it, Mnesia itself accepts writes on both sides.',
};

export const hazardsIn = (parts: readonly ReviewedPart[]): readonly ReviewedPart[] =>
  parts.filter(({ kind, items }) => kind in hazardTextByKind && items.length > 0);

/** Whether the part has one of the `causes` among its findings, or each of its files has one. */
export const isCoveredByFindings = (part: ReviewedPart, causes: readonly ReviewFinding[]): boolean =>
  part.findings.some((finding) => causes.includes(finding)) ||
  placesOfPart(part).every((at) => causes.some(({ path }) => path === at.path));

const unknownRiskText = 'Unknown: only informational findings point to code that could allow two holders.';

/**
 * Rates the split-brain risk. `causes` and `possible` are the serious and the informational findings of `splitBrainRules`. `found` holds
 * all parts, including unused ones.
 */
export function splitBrainAnswer(
  facts: ReviewFacts,
  causes: readonly ReviewFinding[],
  possible: readonly ReviewFinding[],
  found: readonly ReviewedPart[],
): Answer {
  const untold = facts.parts.filter(({ findings }) => !findings.some((finding) => causes.includes(finding)));
  const dangerous = hazardsIn(untold);
  const rest = untold.filter((part) => !dangerous.includes(part));
  const having = (consistency: ReviewedPart['consistency']) => rest.filter((part) => part.consistency === consistency);
  const leases = having('lease');
  const unawaited = rest.filter(({ kind }) => kind === 'raft-unawaited');
  const unsure = rest.filter((part) => part.kind === 'mnesia-local' || (isOwnProtocol(part) && !part.consistency));
  const listed = (label: string, parts: readonly ReviewedPart[]): readonly Point[] =>
    parts.map((part) => ({ text: `${label}: ${part.heading}.`, at: placesOfPart(part) }));
  const caveats = rest
    .filter(({ kind }) => kind !== 'repo' && kind !== 'remote-write')
    .flatMap(({ items }) => items.flatMap(({ note, isCaveat, places }) => (isCaveat && note ? { text: note, at: places } : [])));
  const allowing = [
    ...listed('Allows a holder on each side', having('one-per-side')),
    ...listed('Can diverge unless reconciled', having('unmerged')),
    ...listed('Can diverge if the caller also stores or acknowledges the write', unawaited),
  ];
  const moderate = [...allowing, ...caveats];
  const gap = coverageGapText(facts, splitBrainRules);
  const unused = unusedPoints(found);
  const summary = (): string => {
    if (causes.length > 0) return 'High: the rules report what can let two nodes lead, own or write at once.';
    if (dangerous.length > 0) return 'High: the components found allow two leaders or writers, unless the project’s own code prevents it.';
    if (allowing.length > 0 || caveats.length > 0)
      return `Moderate: the components found allow each side its own holder or data, unless the project’s own code prevents it. ${gap}`;
    if (leases.length > 0) return `Depends on the locks: a node that loses one unnoticed may keep working beside the next holder. ${gap}`;
    if (unsure.length > 0 || gap) return gap || 'Unknown: the files do not show how these components behave.';
    if (possible.length > 0) return unknownRiskText;
    const voting = having('majority');
    if (voting.length > 0)
      return `Low for the components found: only a majority of their members can commit to ${headingsOf(voting)}. Writes that bypass them are not rated.`;
    if (unused.length > 0)
      return `Not rated: the components below hold nothing unless they are used.${hazardsIn(found).length > 0 ? ' If they are, the risk is high.' : ''}`;
    const coordinated = having('outside').filter(({ kind }) => kind !== 'repo');
    if (coordinated.length === 0) return 'Not rated: no cause of split brain was recognised; one may exist.';
    return `Not rated: found what a database coordinates (${headingsOf(coordinated)}). Other coordination may not have been recognised.`;
  };
  const brief = (): Point => {
    const files = [...groupBy(causes, ({ path }) => path).values()].flatMap((own) => own.slice(0, 1));
    if (causes.length > 0) return { text: `High: ${countWithNoun(causes.length, 'finding')}.`, at: files.map(placeOf) };
    if (dangerous.length > 0) return { text: `High, from ${labelsOf(dangerous)}.` };
    const sources = [...having('one-per-side'), ...having('unmerged'), ...unawaited];
    if (sources.length > 0) return { text: `Moderate, from ${labelsOf(sources)}.` };
    if (moderate[0]) return { text: `Moderate. ${moderate[0].text}`, at: moderate[0].at ?? [] };
    if (leases.length > 0) return { text: `The risk depends on whether the work done under ${labelsOf(leases)} is safe to run twice.` };
    if (unsure.length > 0 || gap) return { text: `Unknown: it depends on ${labelsOf(unsure) || 'code outside the scope below'}.` };
    if (possible.length > 0) return { text: unknownRiskText, at: possible.map(placeOf) };
    const voting = labelsOf(having('majority'));
    return { text: voting ? `Low for writes through ${voting}.` : 'Not rated: no cause of split brain was recognised; one may exist.' };
  };
  return {
    id: 'split-brain-risk',
    title: 'Split-brain risk',
    brief: brief(),
    summary: summary().trim(),
    points: [
      ...pointsByRule(causes),
      ...dangerous
        .filter((part) => !isCoveredByFindings(part, causes))
        .map((part) => ({ text: [part.premise, hazardTextByKind[part.kind]].filter(Boolean).join(' '), at: placesOfPart(part) })),
      ...moderate,
      ...pointsByRule(possible),
      ...listed('Needs fencing if it guards writes', leases),
      ...listed('Unknown', unsure),
      ...wrapperPoints(facts.scope.wrappers.filter(mayHoldState)),
      ...unused,
      ...guardPoints(facts, [...causes, ...possible]),
    ],
  };
}

/** Lists unused components that would affect the risk or the consistency model if they were used. */
function unusedPoints(parts: readonly ReviewedPart[]): readonly Point[] {
  return parts.flatMap(({ kind, heading, items, findings }) => {
    const consistency = reviewKinds.find(({ id }) => id === kind)?.consistency;
    if (kind !== 'decision' && (consistency === undefined || consistency === 'outside')) return [];
    const all: readonly { readonly unused?: UnusedReason | undefined; readonly places: readonly FileLine[] }[] =
      items.length > 0 ? items : findings.map((finding) => ({ unused: finding.unused, places: [placeOf(finding)] }));
    const reasons = groupBy(all, ({ unused }) => unused);
    return [...reasons].flatMap(([unused, own]) =>
      unused
        ? {
            text: `Not counted (${lowercaseFirst(unusedTexts[unused])}): ${heading}${own.length < all.length ? ' at these places' : ''}.`,
            at: own.flatMap(({ places }) => places.slice(0, 1)),
          }
        : [],
    );
  });
}

const guardTexts: Readonly<Record<GuardKind, string>> = {
  quorum: 'The code compares a number of nodes with a quorum, which may stop a minority.',
  fencing: 'The code compares an epoch or fencing token, which may stop a former holder.',
};

/** Lists the code's quorum and fencing checks, except in files with a `quorum-*` finding, where the check is suspect. */
function guardPoints({ guards }: ReviewFacts, findings: readonly ReviewFinding[]): readonly Point[] {
  const sound = guards.filter(({ path }) => !findings.some((finding) => finding.path === path && finding.rule.startsWith('quorum-')));
  return Object.entries(guardTexts).flatMap(([kind, text]) => {
    const at = sound.filter((guard) => guard.kind === kind).map(placeOf);
    return at.length > 0 ? { text: `${text} What it guards was not traced.`, at } : [];
  });
}
