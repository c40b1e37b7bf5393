/** Collects a project's distributed components, groups them by kind, and adjusts each kind's partition behaviour to the project. */

import { isOwnNamesake } from '../analysis/calls/call-graph';
import { clusterRegistriesOf } from '../analysis/nodes/cluster-registry';
import { groupBy } from '../elixir/facts';
import { splitName } from '../libraries/functions';
import { kindsWithDerivedPatterns, partKinds } from '../libraries/kinds';
import { type PartKind, partPurposes } from '../libraries/part';
import { localStoreCommentAt } from '../lint/local-on-purpose';
import { anyConditionHolds, definerOf, fillTemplate, findParts, type Part } from '../project/parts';
import { isOneOf } from '../text/one-of';
import { contains, type Place } from '../text/positions';
import { lowercaseFirst } from '../text/words';
import type { AnalysedProject, FileLine } from './analysed-project';
import { copyKinds } from './custom/copies';
import type { CopyDrill } from './custom/copy-drill';
import { customKinds, findCustomComponents } from './custom/index';
import type { ReviewedCluster, ReviewedPart, ReviewFacts, ReviewFinding } from './facts';
import { membersSetOnceAt } from './horde-members';
import { sortBySeverity } from './points';
import { sidesOf } from './sides';
import { isNeverStarted, isOnlyStarted, type UnusedReason, unusedTexts, whyCodeIsUnused } from './unused';

/** All library and custom kinds, in display order. */
export const reviewKinds: readonly PartKind[] = [...partKinds, ...customKinds].sort(
  (a, b) => partPurposes.indexOf(a.purpose) - partPurposes.indexOf(b.purpose),
);

/** One occurrence of a distributed component in the code. */
interface Component {
  readonly kind: PartKind;
  readonly name: string;
  readonly at: FileLine;
  readonly note?: string | undefined;
  readonly drill?: CopyDrill | undefined;
  readonly changedAt?: FileLine | undefined;
  readonly isCaveat?: true | undefined;
  /** Whether this occurrence fails its kind's `unproven.unless` condition. */
  readonly isUnproven?: boolean | undefined;
  readonly isPerNode?: true | undefined;
  readonly membersSetOnce?: FileLine;
  readonly isLocalOnPurpose?: boolean;
  readonly isSetup?: true | undefined;
  readonly unused?: UnusedReason | undefined;
  /** Overrides the kind's text for what happens after the partition heals. */
  readonly heal?: readonly [full: string, brief: string] | undefined;
}

/**
 * Finds the projects' distributed components, and their quorum and fencing checks. `mayUse` returns whether unanalysed code may use
 * components of a kind. The result's `stopped` lists searches that exceeded their step budget.
 */
export function componentsOf(
  readings: readonly AnalysedProject[],
  mayUse: (kind: PartKind) => boolean,
): {
  readonly components: readonly Component[];
  readonly guards: ReviewFacts['guards'];
  readonly stopped: readonly string[];
} {
  const stopped = new Set<string>();
  const guards: ReviewFacts['guards'][number][] = [];
  const components = readings.flatMap((reading) => {
    const { project, spotOf } = reading;
    // A cluster registry is listed by its processes, and not by its own names and remote calls.
    const registries = clusterRegistriesOf(project.code).map(({ path }) => path);
    const parts = kindsWithDerivedPatterns
      .flatMap((kind) => findParts(kind, { project }))
      .filter(({ path, what }) => !registries.includes(path) && !isOwnNamesake(project.code, splitName(what).module));
    const found = findCustomComponents(project.code);
    for (const search of found.stopped) stopped.add(search);
    for (const guard of found.guards) if (!whyCodeIsUnused(guard, reading)) guards.push({ kind: guard.kind, ...spotOf(guard) });
    const synced = new Set(found.sightings.flatMap(({ kind, name }) => (copyKinds.includes(kind) ? name : [])));
    const byPath = groupBy(parts, ({ path }) => path);
    const isListed = (kind: PartKind, { path, range }: Place): boolean =>
      byPath.get(path)?.some((part) => part.kind.id === kind.id && contains(range, part.range)) ?? false;
    const unusedOf = (part: Part): UnusedReason | undefined => {
      if (isOneOf(part.kind.id, 'repo', 'sqlite') && isNeverStarted(part, readings)) return 'not started';
      const unused = whyCodeIsUnused(part, reading, part.trace.use ?? part.trace.child);
      return unused !== 'not in production' && !mayUse(part.kind) && isOnlyStarted(part, reading, readings) ? 'only started' : unused;
    };
    return [
      ...parts
        .filter(({ kind, name }) => kind.purpose !== 'cache' || !synced.has(name))
        .map((part) => markUnused(componentOf(part, reading), unusedOf(part))),
      ...found.sightings.flatMap(({ kind, name, note, drill, changedAt, ...place }) =>
        isListed(kind, place)
          ? []
          : markUnused(
              { kind, name, note, drill, changedAt: changedAt && spotOf(changedAt), at: spotOf(place) },
              whyCodeIsUnused(place, reading),
            ),
      ),
    ];
  });
  return { components, guards, stopped: [...stopped] };
}

function componentOf(part: Part, { project, spotOf }: AnalysedProject): Component {
  const own = part.kind.cases?.find(({ when }) => anyConditionHolds(when, part, { project }));
  const definer = (own && 'defines' in own.when && definerOf(own.when.defines, project.code)) || '';
  const purpose = localStoreCommentAt(project.code, part, part.name);
  const intent = purpose && `Local on purpose${purpose.reason ? `: ${purpose.reason}` : ''}`;
  const setOnce = membersSetOnceAt(part, project);
  return {
    kind: part.kind,
    name: part.name,
    at: spotOf(part),
    note: fillTemplate(own?.note ?? '', part) || intent,
    isLocalOnPurpose: purpose !== undefined,
    isCaveat: own?.isCaveat,
    isPerNode: own?.isPerNode,
    isSetup: part.trace.isSetup,
    isUnproven: part.kind.unproven && !anyConditionHolds(part.kind.unproven.unless, part, { project }),
    heal: own?.heal && [own.heal[0].replace('{definer}', definer), own.heal[1]],
    ...(setOnce && { membersSetOnce: spotOf(setOnce), note: membersSetOnceNote, isCaveat: true }),
  };
}

const membersSetOnceNote =
  'Its members are set once, at boot, so nodes that connect later can each keep their own, also without a partition.';

/** The display text, by kind id, of components that imply a cluster even without a cluster library or `:rpc`. */
const clusterSignByKind: Readonly<Record<string, string>> = {
  'global-name': '{:global, name}',
  'remote-call': 'calls to other nodes',
  'visible-election': 'a leader among the visible nodes',
  'guarded-election': 'a leader among the visible nodes',
  'visible-placement': 'keys hashed over the visible nodes',
};

export function componentSignsOf(components: readonly Component[]): ReviewedCluster['signs'] {
  return components.flatMap(({ kind, at }) => {
    const what = clusterSignByKind[kind.id];
    return what === undefined ? [] : { ...at, what };
  });
}

/** Marks a component as unused. `no caller` only adds a note, since the module may be new or be called from another application. */
function markUnused(component: Component, unused: UnusedReason | undefined): Component {
  if (unused !== 'no caller') return { ...component, unused };
  return { ...component, note: [unusedTexts[unused], component.note].filter(Boolean).join('. ') };
}

export function partOf(kind: PartKind, components: readonly Component[], findings: readonly ReviewFinding[]): ReviewedPart {
  const used = components.filter(({ unused }) => !unused);
  const unused = used.length === 0 ? components[0]?.unused : undefined;
  const telling = unused ? components : used;
  const isSeen = telling.some(({ isSetup }) => !isSetup || !kind.unproven?.instead);
  const unproven = isSeen && telling.every(({ isUnproven }) => isUnproven) ? kind.unproven : undefined;
  const consistency = unused || unproven?.instead ? undefined : kind.consistency;
  const setups = used.filter(({ isSetup }) => isSetup);
  const isPerNode = setups.length > 0 && setups.every((each) => each.isPerNode);
  const membersSetOnce = used.find((each) => each.membersSetOnce)?.membersSetOnce;
  return {
    kind: kind.id,
    heading: unproven?.heading ?? kind.heading,
    ...(unproven && { premise: unproven.premise }),
    items: itemsOf(components),
    ...(unproven?.instead ?? partitionBehaviourOf(isPerNode ? asPerNodeKind(kind) : kind, telling)),
    ...(isPerNode && { isPerNode }),
    ...(membersSetOnce && { membersSetOnce }),
    ...(unused && { unused, glance: [unusedTexts[unused], unusedTexts[unused], 'No effect unless it is used'] }),
    sides: unused ? ['not concerned', 'not concerned'] : sidesOf({ id: kind.id, ...(consistency && { consistency }) }),
    ...(consistency && { consistency }),
    needs: used.length > 0 && used.every(({ isLocalOnPurpose }) => isLocalOnPurpose) ? [] : kind.needs,
    alternatives: kind.alternatives?.map(({ name }) => name) ?? [],
    findings: sortBySeverity(findings),
  };
}

/** Groups components with the same name into one item, ordered by path and line. */
function itemsOf(components: readonly Component[]): ReviewedPart['items'] {
  const sorted = [...components].sort(({ at: a }, { at: b }) => (a.path === b.path ? a.line - b.line : a.path < b.path ? -1 : 1));
  return [...groupBy(sorted, ({ name }) => name)].map(([name, all]) => {
    const { note, isCaveat, drill } = all.find((each) => each.drill) ?? all.find((each) => each.note) ?? {};
    const usedFirst = [...all].sort((a, b) => Number(a.unused !== undefined) - Number(b.unused !== undefined));
    const places = [...new Map(usedFirst.map(({ at }) => [`${at.path} ${at.line}`, at])).values()];
    const unused = usedFirst[0]?.unused;
    const changedAt = usedFirst[0]?.changedAt;
    const isElsewhere = changedAt !== undefined && changedAt.path !== places[0]?.path;
    return {
      name,
      places,
      ...(note && { note }),
      ...(isCaveat && { isCaveat }),
      ...(drill && { drill: drill.command, drillFile: drill.file }),
      ...(isElsewhere && { changedAt }),
      ...(unused && { unused }),
    };
  });
}

const perNodeText = 'Each node has its own, as before';

const asPerNodeKind = (kind: PartKind): PartKind => ({
  ...kind,
  glance: [perNodeText, perNodeText, kind.glance[2]],
  partition: { ...kind.partition, majority: `${perNodeText}.`, minority: 'The same.' },
});

/** Returns the kind's partition behaviour, with the components' `heal` overrides applied. */
function partitionBehaviourOf({ partition, glance }: PartKind, components: readonly Component[]): Pick<PartKind, 'partition' | 'glance'> {
  const [heal, brief] = components.find((each) => each.heal)?.heal ?? [];
  if (heal === undefined || brief === undefined) return { partition, glance };
  // If a registry's setup has an override, ignore the names registered in it: they behave as the registry does.
  const deciding = components.some((each) => each.isSetup && each.heal) ? components.filter(({ isSetup }) => isSetup) : components;
  const isForAll = deciding.every((each) => each.heal?.[0] === heal);
  return {
    partition: { ...partition, heal: isForAll ? heal : `${heal} For the others: ${partition.heal}` },
    glance: [glance[0], glance[1], isForAll ? brief : `${brief}, or ${lowercaseFirst(glance[2])}`],
  };
}

/** Returns the part without its unused items, or an empty list if all of it is unused. */
export function withoutUnusedItems(part: ReviewedPart): readonly ReviewedPart[] {
  const items = part.items.filter(({ unused }) => !unused);
  return part.unused || (items.length === 0 && part.findings.every(({ unused }) => unused)) ? [] : [{ ...part, items }];
}
