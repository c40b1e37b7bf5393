/** A review of a project's cluster: what it is, which parts are spread over nodes, what happens to each in a partition, and what to do. Plain data. */

import { packageOf } from '../libraries/functions';
import { partKinds } from '../libraries/kinds';
import type { AtAGlance, Consistency, PartKind } from '../libraries/part';
import type { Rule, Severity } from '../lint/rule';
import { type Evidence, runsSeveral } from '../project/evidence';
import type { Environment, ProjectFacts } from '../project/project';
import type { Range } from '../text/positions';
import { answersOf } from './answers';
import { splitBrainRules } from './answers/split-brain';
import { clusterOf } from './cluster';
import type { GuardKind } from './custom/guards';
import type { FoundDiscovery } from './discovery';
import { checksOf, deploymentsOf, type ReviewedCheck, type ReviewedDeployment } from './formation';
import { isOnlyLogged } from './logged';
import { componentSignsOf, componentsOf, partOf, reviewKinds } from './parts';
import { type Answer, bySeverity } from './points';
import { type Reading, spotsIn } from './reading';
import { type Scope, scopeOf } from './scope';
import type { Sides } from './sides';
import { type Unused, unusedCode } from './unused';
import { wrappersOf } from './wrapped';

/** A place as people see it; the line counts from 1. `path` is relative to the project's root. */
export interface Spot {
  readonly path: string;
  readonly line: number;
}

/** A finding of a rule, in the project. */
export interface ProjectFinding {
  readonly rule: Rule;
  readonly severity: Severity;
  readonly message: string;
  readonly loweredFrom?: Severity | undefined;
  /** Relative to the project's root. */
  readonly path: string;
  readonly range: Range;
}

/** A file that was not understood in full, so that the review may lack what it says. */
export interface UncheckedFile extends Spot {
  readonly cause: string;
}

export interface PathDependency {
  readonly name: string;
  readonly declared: Spot;
  /** Absent where it cannot be read. `folder` is relative to the project's root. */
  readonly found?: { readonly folder: string; readonly project: ProjectFacts };
}

export interface ReviewInput {
  /** `"cluster"` of the configuration. */
  readonly cluster?: boolean | undefined;
  readonly pathDependencies?: readonly PathDependency[];
  readonly unchecked?: readonly UncheckedFile[];
  readonly project: ProjectFacts;
  /** What the project is called where it has no application. */
  readonly name: string;
  readonly findings: readonly ProjectFinding[];
  /** The text of a file of the project, relative to its root. */
  textOf(path: string): string | undefined;
}

export interface ReviewFinding extends Spot {
  readonly rule: string;
  readonly severity: Severity;
  readonly message: string;
  /** Its severity in a cluster, where it is lowered because no file proves one. */
  readonly inCluster?: Severity;
  /** Why its code or component does not count for the risk. */
  readonly unused?: Unused;
  /** The duration that it is about only goes into logs or metrics. */
  readonly isOnlyLogged?: true;
}

export interface ReviewedPart {
  /** What was seen, where the files do not prove that the behaviour applies. */
  readonly premise?: string;
  readonly kind: string;
  readonly heading: string;
  /** None where only findings tell of it. */
  readonly items: readonly {
    readonly name: string;
    readonly places: readonly Spot[];
    readonly note?: string;
    readonly isCaveat?: true;
    readonly unused?: Unused;
  }[];
  /** Set where all items are unused. The part then has no `consistency`. */
  readonly unused?: Unused;
  readonly partition: PartKind['partition'];
  readonly glance: AtAGlance;
  readonly sides: Sides;
  readonly consistency?: Consistency;
  /** What it needs to work as described, as sentences. */
  readonly needs: readonly string[];
  /** What guarantees more, by name. */
  readonly alternatives: readonly string[];
  readonly findings: readonly ReviewFinding[];
}

export interface ReviewedCluster {
  readonly evidence: Evidence;
  /** `"cluster"` of the configuration. */
  readonly declared?: boolean;
  readonly signs: readonly (Spot & { readonly what: string })[];
  readonly package?: Spot;
  readonly elixir?: Spot & { readonly requirement: string };
  readonly otp?: Spot & { readonly major: number };
  readonly libraries: readonly (Partial<Spot> & { readonly name: string; readonly version?: string; readonly modelled: boolean })[];
  readonly discovery: readonly FoundDiscovery[];
  readonly topologies: readonly (Spot & {
    readonly name: string;
    readonly condition?: string;
    readonly strategy?: string;
    readonly environment?: Environment;
  })[];
  /** Calls by which the code connects nodes itself. */
  readonly connects: readonly Spot[];
  /** Settings of the VM and the release about distribution; cookies without their value. */
  readonly distribution: readonly (Spot & { readonly name: string; readonly value?: string })[];
  /** `net_ticktime`, where it is set to one number; seconds. */
  readonly tickSeconds?: number;
  readonly setsTick?: Spot;
  /** The setting that keeps the nodes from connecting to all others. */
  readonly notMeshed?: Spot & { readonly name: string };
  /** Where the code reads the region that it runs in. */
  readonly regions?: Spot;
  /** The number of nodes of the largest deployment or list of members. `isOpen`: the files give only a lower bound. */
  readonly scale?: Spot & {
    readonly least: number;
    readonly most: number;
    readonly isOpen: boolean /** Which deployment it is, where it may not be all of production: `in Docker Compose`. */;
    readonly where?: string;
  };
  readonly replicas: readonly (Spot & { readonly count: number; readonly kind: string; readonly name?: string })[];
  readonly size?: Spot & {
    readonly nodes: number;
    readonly majority: number;
    readonly tolerated: number;
    /** The nearest to a split in halves: nodes on either side. */
    readonly split: readonly [number, number];
    /** Whether the larger side of that split has a majority. */
    readonly decides: boolean;
    /** Links of a full mesh. */
    readonly connections: number;
    /** More nodes than a full mesh bears. */
    readonly large: boolean;
  };
}

export interface Review extends ReviewFacts {
  readonly version: 1;
  readonly project: {
    readonly name: string;
    readonly umbrella: boolean;
    readonly apps: readonly { readonly name: string; readonly root: string }[];
  };
  /** What a reader wants to know first. */
  readonly answers: readonly Answer[];
}

/** What the answers are drawn from. */
export interface ReviewFacts {
  readonly cluster: ReviewedCluster;
  /** How the nodes meet, and what the files leave open about it. Empty without a cluster. */
  readonly deployments: readonly ReviewedDeployment[];
  readonly checks: readonly ReviewedCheck[];
  /** In the order of `reviewKinds`. */
  readonly parts: readonly ReviewedPart[];
  /** Checks in the project's own code that may prevent what the parts allow. */
  readonly guards: readonly (Spot & { readonly kind: GuardKind })[];
  /** About how the nodes find, reach and trust each other. */
  readonly clusterFindings: readonly ReviewFinding[];
  /** All others: clocks, lost updates, whatever no part claims. */
  readonly otherFindings: readonly ReviewFinding[];
  readonly scope: Scope;
  /** Absent where every file was understood. */
  readonly unchecked?: readonly UncheckedFile[];
}

/** Findings about the cluster itself. */
const clusterRules =
  /^(?:libcluster|dns-cluster|cluster-looks|release-with-short|partisan|full-mesh|overlapping-partitions|node-disconnect|cluster-secrets|quorum-even-or-two-node)/;

/** Reviews a project. Total; what is not known is not there. */
export function reviewProject(input: ReviewInput): Review {
  const { project, name, findings, textOf, unchecked = [], pathDependencies = [] } = input;
  const own: Reading = { project, spotOf: spotsIn(textOf) };
  const readings = [
    own,
    ...pathDependencies.flatMap(({ name: dependency, found }): Reading[] =>
      found ? [{ project: found.project, dependency, spotOf: spotsIn(found.project.textOf, found.folder) }] : [],
    ),
  ];
  const wrappers = wrappersOf(readings);
  const wrappedKinds = wrappers.flatMap(({ requires }) => requires.flatMap((each) => packageOf(each)?.file.parts ?? []));
  const {
    components: all,
    guards,
    stopped,
  } = componentsOf(
    readings,
    ({ id }) =>
      pathDependencies.some(({ found }) => !found) ||
      wrappedKinds.some((kind) => [kind, ...(kind.variants ?? [])].some((each) => each.id === id)),
  );
  const elections = findings
    .filter(({ rule }) => rule.id.startsWith('election-'))
    .map((finding) => ({ ...own.spotOf(finding), what: 'a leader election' }));
  const cluster = clusterOf(own, readings, input.cluster, [...componentSignsOf(all), ...elections]);
  const isCluster = cluster.evidence === 'signs';
  const components = all.filter(({ kind }) => !kind.onlyInCluster || cluster.evidence !== 'none' || runsSeveral(project));
  const present = new Set(components.map(({ kind }) => kind.id));
  const placed = findings.map((finding) => ({ home: sectionOf(finding.rule.id, present), finding: reviewed(finding, own) }));
  const at = (home: string): readonly ReviewFinding[] => placed.flatMap((one) => (one.home === home ? one.finding : []));
  const [app] = project.apps;
  const isDeployed = isCluster && !cluster.package;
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
    clusterFindings: bySeverity(at('cluster')),
    otherFindings: bySeverity(at('other')),
    scope: scopeOf(readings, present, {
      pathDependencies: pathDependencies.map(({ name: each, declared, found }) => ({
        name: each,
        ...declared,
        isRead: found !== undefined,
      })),
      stopped,
      wrappers,
    }),
    ...(unchecked.length > 0 && { unchecked }),
  };
  return {
    version: 1,
    project: { name: app && !project.umbrella ? app.name : name, umbrella: project.umbrella, apps: project.apps },
    answers: answersOf(facts),
    ...facts,
  };
}

/** Where a finding is shown: with the `cluster`, with a kind of part, or with all `other` ones. */
function sectionOf(rule: string, present: ReadonlySet<string>): string {
  if (clusterRules.test(rule)) return 'cluster';
  const kind = partKinds.find(({ rules }) => rules?.test(rule))?.id;
  // Decisions of its own have no other trace than what is found in them.
  if (kind === undefined || kind === 'decision' || present.has(kind)) return kind ?? 'other';
  return partKinds.find(({ id }) => present.has(id) && id.split('-')[0] === kind.split('-')[0])?.id ?? 'other';
}

function reviewed(finding: ProjectFinding, reading: Reading): ReviewFinding {
  const { rule, severity, message, loweredFrom } = finding;
  const unused = splitBrainRules.includes(rule.id) && unusedCode(finding, reading) === 'not in production' && 'not in production';
  return {
    ...reading.spotOf(finding),
    rule: rule.id,
    severity,
    message,
    ...(loweredFrom && { inCluster: loweredFrom }),
    ...(unused && { unused }),
    ...(rule.id.startsWith('clock-wall-elapsed') && isOnlyLogged(finding, reading) && { isOnlyLogged: true }),
  };
}
