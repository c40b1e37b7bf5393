/**
 * Builds the review of a project as plain data: its cluster setup, its distributed components, their behaviour in a partition, and advice.
 */

import { packageOf } from '../libraries/functions';
import { partKinds } from '../libraries/kinds';
import type { PartKind } from '../libraries/part';
import { isLocalOnPurpose } from '../lint/local-on-purpose';
import type { RelatedPlace, Rule, Severity } from '../lint/rule';
import { runsMultipleInstances } from '../project/evidence';
import { formationOf } from '../project/formation/formation';
import { exclusionOf } from '../project/production';
import type { ProjectFacts } from '../project/project';
import { repeatedSchedulersOf } from '../project/schedulers';
import { backtickedName } from '../text/markdown';
import { isOneOf } from '../text/one-of';
import type { Place, Range } from '../text/positions';
import { type AnalysedProject, createLineLocator, type FileLine } from './analysed-project';
import { type Conclusions, conclusionsOf } from './answers';
import { mayRunAlone } from './answers/clustering';
import { clusterOf } from './cluster';
import { searchWithinBudget } from './custom/index';
import { writingTimer } from './custom/timers';
import type { PerNodeFacts, ReviewedPart, ReviewFacts, ReviewFinding, UncheckedFile } from './facts';
import { breaksOnlyRemoteShell, checksOf, deploymentsOf } from './formation';
import { formationGapsOf } from './formation-gaps';
import { isOnlyLogged } from './logged';
import { componentSignsOf, componentsOf, partOf, reviewKinds } from './parts';
import { sortBySeverity } from './points';
import { readingListOf, withActionsFirst } from './reading-list';
import { scopeOf } from './scope';
import { wrappingDependenciesOf } from './wrapped';
import { writtenStoresOf } from './written-state';

/** A finding with the path of its file. */
export interface ProjectFinding {
  readonly rule: Rule;
  readonly severity: Severity;
  readonly message: string;
  readonly loweredFrom?: Severity | undefined;
  /** Relative to the project's root. */
  readonly path: string;
  readonly range: Range;
  /** Their paths are relative to the project's root too. */
  readonly related?: readonly RelatedPlace[] | undefined;
}

export interface PathDependency {
  readonly name: string;
  readonly declared: FileLine;
  /** Absent if the dependency could not be loaded. `folder` is relative to the project root. */
  readonly found?: { readonly folder: string; readonly project: ProjectFacts };
}

export interface ReviewInput {
  /** The `"cluster"` setting of `.netsplit.json`. */
  readonly cluster?: boolean | undefined;
  readonly pathDependencies?: readonly PathDependency[];
  readonly unchecked?: readonly UncheckedFile[];
  readonly project: ProjectFacts;
  /** The project's name, used if it is an umbrella or has no application. */
  readonly name: string;
  readonly findings: readonly ProjectFinding[];
  /** Returns the text of the file at a root-relative path. */
  textOf(path: string): string | undefined;
}

export interface Review extends Omit<ReviewFacts, 'perNode'>, Conclusions {
  readonly version: 1;
  readonly project: {
    readonly name: string;
    readonly umbrella: boolean;
    readonly apps: readonly { readonly name: string; readonly root: string }[];
  };
}

/** Matches the rules whose findings belong in the review's "Cluster" section. */
const clusterRules =
  /^(?:libcluster|dns-cluster|cluster-looks|release-with-short|partisan|full-mesh|overlapping-partitions|node-disconnect|cluster-secrets|quorum-even-or-two-node)/;

/** Reviews a project. Works on incomplete input: unknown facts are omitted. */
export function reviewProject(input: ReviewInput): Review {
  const { project, name, findings, textOf, unchecked = [], pathDependencies = [] } = input;
  const own: AnalysedProject = { project, spotOf: createLineLocator(textOf) };
  const readings = [
    own,
    ...pathDependencies.flatMap(({ name: dependency, found }): AnalysedProject[] =>
      found ? [{ project: found.project, dependency, spotOf: createLineLocator(found.project.textOf, found.folder) }] : [],
    ),
  ];
  const wrappers = wrappingDependenciesOf(readings);
  const wrappedKinds = wrappers.flatMap(({ requires }) => requires.flatMap((each) => packageOf(each)?.file.parts ?? []));
  const mayUse = ({ id }: PartKind): boolean =>
    pathDependencies.some(({ found }) => !found) ||
    wrappedKinds.some((kind) => [kind, ...(kind.variants ?? [])].some((each) => each.id === id));
  const { components: all, guards, stopped: unfinished } = componentsOf(readings, mayUse);
  const stopped = [...unfinished];
  const elections = findings
    .filter(({ rule }) => rule.id.startsWith('election-'))
    .map((finding) => ({ ...own.spotOf(finding), what: 'a leader election' }));
  const cluster = clusterOf(own, readings, input.cluster, [...componentSignsOf(all), ...elections]);
  const isCluster = cluster.evidence === 'signs';
  const components = all
    .filter(({ kind }) => !kind.onlyInCluster || cluster.evidence !== 'none' || runsMultipleInstances(project))
    // Skip elections in files with an `election-*` finding, which the `decision` kind already lists.
    .filter(({ kind, at }) => !isOneOf(kind.id, 'own-election', 'guarded-election') || !elections.some(({ path }) => path === at.path));
  const present = new Set(components.map(({ kind }) => kind.id));
  const placed = findings.map((finding) => ({ home: sectionOf(finding.rule.id, present), finding: toReviewFinding(finding, own) }));
  const at = (home: string): readonly ReviewFinding[] => placed.flatMap((one) => (one.home === home ? one.finding : []));
  const [app] = project.apps;
  const isDeployed = isCluster && !cluster.package;
  const inUse = (id: string) =>
    all.filter(({ kind, unused }) => kind.id === id && !unused).map(({ name, at: place }) => ({ name, at: place }));
  const isAlone = mayRunAlone(cluster);
  const facts: ReviewFacts = {
    cluster,
    deployments: isDeployed ? deploymentsOf(project, cluster.discovery) : [],
    checks: isDeployed ? checksOf(project) : [],
    parts: reviewKinds.flatMap((kind): ReviewedPart[] => {
      const ofKind = components.filter((each) => each.kind.id === kind.id);
      const told = at(kind.id);
      return ofKind.length === 0 && told.length === 0 ? [] : [partOf(kind, ofKind, told)];
    }),
    guards,
    clusterFindings: sortBySeverity(at('cluster')),
    otherFindings: sortBySeverity(at('other')),
    perNode: {
      sqlite: inUse('sqlite'),
      formation: isAlone ? formationGapsOf(project, cluster) : [],
      written: writtenStoresOf(own, stopped),
      timers: inUse(writingTimer.id),
      schedulers: isAlone ? searchWithinBudget('schedulers', stopped, () => schedulersToCheck(own)) : [],
    },
    scope: scopeOf(readings, present, {
      pathDependencies: pathDependencies.map(({ name: each, declared, found }) => ({
        name: each,
        ...declared,
        isRead: found !== undefined,
      })),
      stopped,
      wrappers,
    }),
    readingList: readingListOf(
      project,
      cluster,
      all.filter(({ unused }) => !unused),
    ),
    ...(unchecked.length > 0 && { unchecked }),
  };
  const conclusions = conclusionsOf(facts);
  const { perNode: _, ...shown } = facts;
  return {
    version: 1,
    project: { name: app && !project.umbrella ? app.name : name, umbrella: project.umbrella, apps: project.apps },
    ...conclusions,
    ...shown,
    readingList: withActionsFirst(facts.readingList, conclusions.actions),
  };
}

const schedulersToCheck = ({ project, spotOf }: AnalysedProject): PerNodeFacts['schedulers'] =>
  repeatedSchedulersOf(project)
    .filter(
      ({ start }) =>
        !exclusionOf(project.code, project, start) && !isLocalOnPurpose(project.code, start, 'scheduler-runs-on-every-node', ''),
    )
    .map(({ scheduler, start, job }) => ({ name: backtickedName(scheduler), at: spotOf(start), jobAt: spotOf(job) }));

/** Returns the section for a rule's findings: `cluster`, the id of a part kind, or `other`. */
function sectionOf(rule: string, present: ReadonlySet<string>): string {
  if (clusterRules.test(rule)) return 'cluster';
  const kind = partKinds.find(({ rules }) => rules?.test(rule))?.id;
  // The `decision` kind has no detection patterns, so findings alone make it appear.
  if (kind === undefined || kind === 'decision' || present.has(kind)) return kind ?? 'other';
  return partKinds.find(({ id }) => present.has(id) && id.split('-')[0] === kind.split('-')[0])?.id ?? 'other';
}

/** The related place at which to follow the finding's advice, if its rule or the model of the deployment names one. */
function placeToEdit({ rule, path, range, related = [] }: ProjectFinding, project: ProjectFacts): Place | undefined {
  if (related.length === 0) return undefined;
  const file = formationOf(project).contradictions.find(
    (one) => one.rule === rule.id && one.place.path === path && one.place.range.start === range.start,
  )?.fileToEdit;
  const found = related.find((other) => other.isToEdit || (file !== undefined && file !== path && other.path === file));
  return found && { path: found.path ?? path, range: found.range };
}

function toReviewFinding(finding: ProjectFinding, reading: AnalysedProject): ReviewFinding {
  const { rule, severity, message, loweredFrom } = finding;
  const unused = exclusionOf(reading.project.code, reading.project, finding) && 'not in production';
  const toEdit = placeToEdit(finding, reading.project);
  return {
    ...reading.spotOf(finding),
    ...(toEdit && { toEdit: reading.spotOf(toEdit) }),
    rule: rule.id,
    severity,
    message,
    ...(loweredFrom && { inCluster: loweredFrom }),
    ...(unused && { unused }),
    ...(rule.id.startsWith('clock-wall-elapsed') && isOnlyLogged(finding, reading) && { isOnlyLogged: true }),
    ...(rule.id.startsWith('ipv6-') && breaksOnlyRemoteShell(reading.project, finding) && { isOnlyRemoteShell: true }),
  };
}
