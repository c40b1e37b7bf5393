/** Uses a project's files as evidence for or against the catalogue's causes. */
import type { CheckId, ContradictionId, Deployment, Fact, Formation, Location } from '../core/project/formation/model';
import { secondNodeAdvice } from '../core/project/formation/rows';
import { backtickedName } from '../core/text/markdown';
import { mask } from '../core/text/mask';
import { whatIsMissing } from './cannot-tell';
import { causeOf, hypotheses } from './causes';
import { projectCoverage } from './checked';
import { type Cause, type Diagnosis, type Observation, withPlace } from './diagnosis';
import type { Suspect } from './log/suspects';
import type { Placeholders, ProjectNameMap } from './placeholders';

/** The project facts that the CLI or editor supplies. Paths are project-relative with `/`, and lines are 1-based. */
export interface KnownProject {
  /** The findings of `doctorRules`; others are ignored. */
  readonly findings: readonly {
    readonly rule: string;
    readonly severity?: string | undefined;
    readonly message: string;
    readonly path: string;
    readonly line: number;
  }[];
  readonly formation?: Formation;
  readonly names?: ProjectNameMap;
}

/**
 * Returns the project's names, plus the nodes' base name if the files give exactly one. Prefers the name that discovery dials to the one
 * that the nodes start with.
 */
export function namesIn({ names, formation }: Pick<KnownProject, 'names' | 'formation'>): ProjectNameMap {
  const basenames = (formation?.deployments ?? []).flatMap(({ discovery, nodeName }) => {
    const dialled = discovery.flatMap(({ dials, hosts }) => (dials.kind === 'unknown' || hosts ? [] : dials.value.basename));
    return dialled.length > 0 || nodeName.kind === 'unknown' ? dialled : nodeName.value.basename;
  });
  const [basename = '', ...others] = new Set(basenames);
  return { ...names, ...(others.length === 0 && /^[\w-]+$/.test(basename) && { 'my_app@': basename }) };
}

/** Returns the rules whose findings a diagnosis shows: those of the causes that its input suggests, or else those of cluster formation. */
export function doctorRules(suspected?: readonly string[]): readonly string[] {
  const obstacles = !suspected || suspected.some(isAboutFormation) ? [...hypotheses.keys()].filter(isAboutFormation) : [];
  return [...new Set([...(suspected ?? []), ...obstacles].flatMap((cause) => hypotheses.get(cause)?.hypothesis.rules ?? []))];
}

/** Maps a contradiction in the project's files to the cause that it proves, followed by others that it supports. */
const causesOfContradiction: Readonly<Record<ContradictionId, readonly [string, ...string[]]>> = {
  'short-names': ['short-name-dials-long', 'short-name-with-dots'],
  'distribution-off': ['node-not-distributed'],
  'basename-differs': ['base-name-differs'],
  'host-differs': ['host-part-differs'],
  'same-node-name': ['nodes-share-a-name', 'name-in-use'],
  'invalid-node-name': ['name-has-invalid-character'],
  'empty-variable-in-name': ['name-variable-empty'],
  'short-name-with-dot': ['short-name-with-dots'],
  'long-name-without-dot': ['long-name-dials-short', 'host-has-no-domain'],
  'pod-name-not-in-dns': ['pod-name-not-in-dns', 'host-part-differs'],
  'name-changes-with-disk-state': ['data-of-other-node', 'mnesia-directory-of-other-node'],
  'ipv6-without-proto-dist': ['ipv6-without-inet6'],
  'remote-without-proto-dist': ['shell-without-inet6'],
  'cookie-read-as-flag': ['cookie-read-as-flag'],
  'cookies-differ': ['cookies-differ'],
  'fixed-port-shared': ['distribution-port-in-use'],
  'rel-not-copied': ['rel-not-in-image', 'short-name-dials-long'],
  'service-not-headless': ['service-not-headless'],
  'service-name-differs': ['service-not-found'],
  'service-selects-no-pods': ['no-ready-pods'],
  'service-in-other-namespace': ['service-not-found'],
  'selector-matches-nothing': ['discovery-finds-nobody'],
  'role-lacks-resource': ['kubernetes-forbidden'],
  'peers-hidden-until-ready': ['no-ready-pods'],
  'invalid-channel': ['discovery-finds-nobody'],
  'socket-options-missing': ['discovery-lacks-socket-options'],
  'other-fly-app': ['discovery-finds-nobody'],
  'no-multicast': ['gossip-gets-no-packets'],
};

/** Maps an open check (a setting that the files cannot confirm) to the causes that it may indicate. */
const causesOfCheck: Readonly<Partial<Record<CheckId, readonly string[]>>> = {
  'cookie-per-build': ['cookies-differ'],
  'variable-in-name': ['name-variable-empty'],
  'image-ref-in-name': ['base-name-differs', 'name-has-invalid-character'],
  'address-family-unknown': ['ipv6-without-inet6'],
  'discovery-off': ['discovery-off'],
  'partial-dns-answer': ['discovery-answer-partial'],
  'service-not-found': ['service-not-found'],
  'service-without-port': ['service-not-found'],
  'rbac-missing': ['kubernetes-forbidden'],
  'channel-from-cookie': ['discovery-finds-nobody'],
  'multicast-unknown': ['gossip-gets-no-packets'],
  'ports-blocked': ['port-blocked'],
};

const knownValue = <Value>(fact: Fact<Value> | undefined): Value | undefined => (fact && fact.kind !== 'unknown' ? fact.value : undefined);

const lacksGossip = ({ discovery }: Deployment): boolean =>
  discovery.length > 0 && discovery.every(({ mechanism }) => mechanism !== 'multicast');

const keepsUnlistedNodes = ({ discovery }: Deployment): boolean =>
  discovery.some(({ replacesDisconnect }) => replacesDisconnect) &&
  discovery.every(({ replacesDisconnect, mechanism }) => replacesDisconnect || mechanism === 'hosts' || mechanism === 'runners');

const isOutsideKubernetes = ({ platform }: Deployment): boolean => platform.kind === 'known' && platform.value !== 'kubernetes';

const hasFixedCookie = ({ cookie }: Deployment): boolean => cookie.kind === 'known' && ['secret', 'literal'].includes(cookie.value);

function namesAgree(part: 'basename' | 'hostKind', { nodeName, discovery }: Deployment): boolean {
  const own = knownValue(nodeName)?.[part];
  if (own === undefined || own === 'unknown' || /[<$]/.test(own)) return false;
  return discovery.length > 0 && discovery.every(({ dials }) => knownValue(dials)?.[part] === own);
}

/** For each cause, a predicate that makes the cause unlikely if it holds for every deployment. */
const counterEvidenceByCause: Readonly<Record<string, (deployment: Deployment) => boolean>> = {
  'base-name-differs': (deployment) => namesAgree('basename', deployment),
  'host-part-differs': (deployment) => namesAgree('hostKind', deployment),
  'short-name-dials-long': ({ distribution }) => distribution.kind === 'known' && distribution.value === 'long',
  'ipv6-without-inet6': ({ addressFamily }) => knownValue(addressFamily) === 'ipv6',
  // If the files show the family, a shell with another one is a contradiction, which takes precedence.
  'shell-without-inet6': ({ addressFamily }) => knownValue(addressFamily) !== undefined,
  'cookies-differ': hasFixedCookie,
  'cookie-read-as-flag': ({ cookie }) => knownValue(cookie) === 'build',
  'discovery-off': ({ discovery }) => discovery.some(({ enabled }) => knownValue(enabled) === true),
  'discovery-answer-partial': keepsUnlistedNodes,
  'gossip-hears-stranger': lacksGossip,
  'gossip-gets-no-packets': lacksGossip,
  'service-not-headless': isOutsideKubernetes,
  'no-ready-pods': isOutsideKubernetes,
};

/** The symptoms whose causes prevent the cluster from forming. */
const formationSymptoms: ReadonlySet<string> = new Set(['nodes-do-not-connect', 'discovery-fails', 'distribution-does-not-start']);

const isAboutFormation = (cause: string): boolean => formationSymptoms.has(hypotheses.get(cause)?.symptom.id ?? '');

const checkReleaseAdvice =
  'Check that every node runs a release built from the current files, including `rel/`, and that its environment does not override them.';

/** For each cause: the setting that its advice asks for, a phrase for a file that already has it, and the remaining advice. */
const adviceIfAlreadySet: Readonly<
  Record<string, readonly [setting: (deployment: Deployment) => Fact<unknown> | false | undefined, done: string, rest: string]>
> = {
  'short-name-dials-long': [longNamesSetting, 'asks for long names', checkReleaseAdvice],
  'short-name-with-dots': [longNamesSetting, 'asks for long names', checkReleaseAdvice],
  'node-not-distributed': [
    ({ distribution }) => knownValue(distribution) !== 'none' && distribution,
    'turns distribution on',
    checkReleaseAdvice,
  ],
  'long-name-dials-short': [
    ({ distribution }) => knownValue(distribution) === 'short' && distribution,
    'asks for short names',
    checkReleaseAdvice,
  ],
  'base-name-differs': [
    (each) => namesAgree('basename', each) && each.nodeName,
    'sets the base name that discovery dials',
    checkReleaseAdvice,
  ],
  'host-part-differs': [
    (each) => namesAgree('hostKind', each) && each.nodeName,
    'names the node after the kind of host that discovery dials',
    'If the nodes have moved, update the list of hosts or the DNS records. Otherwise compare `node()` on the peer with the dialled name.',
  ],
  'ipv6-without-inet6': [({ addressFamily }) => knownValue(addressFamily) === 'ipv6' && addressFamily, 'selects IPv6', checkReleaseAdvice],
  'cookies-differ': [
    ({ cookie }) => knownValue(cookie) !== 'build' && cookie,
    'sets the cookie',
    'Restart the nodes that started before the cookie last changed, and check that the peer belongs to this deployment and gets the same value.',
  ],
  'port-blocked': [
    ({ distributionPorts }) => distributionPorts,
    'fixes the distribution port',
    'Allow the distribution port between the nodes, and that of epmd if they use it.',
  ],
  'tick-times-differ': [
    ({ tickTime }) => tickTime,
    'sets `net_ticktime`',
    'Restart the nodes that run with another tick time, and give every deployment the same.',
  ],
  'discovery-off': [
    ({ discovery }) => discovery.find(({ enabled }) => knownValue(enabled))?.enabled,
    'configures discovery',
    checkReleaseAdvice,
  ],
};

function longNamesSetting({ distribution }: Deployment): Fact<unknown> | false {
  return knownValue(distribution) === 'long' && distribution;
}

/**
 * Tailors a cause's generic advice to the project: uses the advice of a cited finding (for cluster formation causes only), or omits steps
 * that the files already take.
 */
export function withProjectAdvice(cause: Cause, formation: Formation | undefined): Cause {
  const [fix] = cause.evidence.flatMap(({ text: message, place, rule }) => {
    if (!place || !rule) return [];
    const file = formation?.contradictions.find((one) => one.place.path === place.path && mask(one.message) === message)?.fileToEdit;
    const lead = file ? `In ${backtickedName(file)}` : `For the finding in ${backtickedName(place.path)}`;
    // Advice such as "Remove it." needs its context, so use the whole message.
    return `${lead}: ${message}`;
  });
  if (fix !== undefined) return isAboutFormation(cause.id) ? { ...cause, fix } : cause;
  const [setting, done, rest] = adviceIfAlreadySet[cause.id] ?? [];
  const places = (formation?.deployments ?? []).map((deployment) => {
    const fact = setting?.(deployment);
    return fact && fact.kind === 'known' ? fact.place : undefined;
  });
  return places[0] && places.every(Boolean) ? { ...cause, fix: `${rest} ${backtickedName(places[0].path)} already ${done}.` } : cause;
}

const observationAt = (message: string, { path, line }: Pick<Location, 'path' | 'line'>, rule?: string): Observation => ({
  text: mask(message),
  place: { path, line },
  ...(rule && { rule }),
});

/** A topology works in spite of a key that it ignores. A misspelt key that it requires is a warning or an error. */
const isHarmlessKey = ({ rule, severity }: KnownProject['findings'][number]): boolean =>
  rule === 'libcluster-missing-or-unknown-key' && severity === 'info';

/** Returns the lint findings for a cause. Skips those that duplicate a contradiction, which identifies its cause more precisely. */
export function findingsFor(cause: string, { findings, formation }: KnownProject): readonly Observation[] {
  const rules = hypotheses.get(cause)?.hypothesis.rules ?? [];
  const isContradiction = (finding: KnownProject['findings'][number]) =>
    formation?.contradictions.some(
      ({ rule, place }) => rule === finding.rule && place.path === finding.path && place.line === finding.line,
    );
  return findings
    .filter((finding) => rules.includes(finding.rule) && !isContradiction(finding) && !isHarmlessKey(finding))
    .map((finding) => observationAt(finding.message, finding, finding.rule));
}

function contradictionsFor(matches: (causes: readonly string[]) => boolean, { formation }: KnownProject): readonly Observation[] {
  return (formation?.contradictions ?? [])
    .filter(({ id }) => matches(causesOfContradiction[id]))
    .flatMap(({ message, rule, place, others }) => [
      observationAt(message, place, rule),
      ...others.map((other) => observationAt(other.message, other)),
    ]);
}

/** The checks that count as causes. `check` leaves them open, but a user who runs a diagnosis expects these files to form a cluster. */
const causeShownByCheck: Readonly<Partial<Record<CheckId, string>>> = {
  'not-distributed': 'node-not-distributed',
  'script-with-crlf': 'script-with-crlf',
};

function evidenceOfChecks(cause: string, { formation }: KnownProject): readonly Observation[] {
  if (!formation) return [];
  return formation.checks
    .filter(({ id }) => causeShownByCheck[id] === cause)
    .flatMap(({ message, place, strategy, deployments: [index = 0] }) => {
      const discovery = formation.deployments[index]?.discovery.find((each) => each.strategy === strategy);
      return [observationAt(message, place), ...(discovery ? [observationAt('Discovery is configured here.', discovery.place)] : [])];
    });
}

/** The DNS name that discovery looks up, if the project has exactly one. */
function placeholdersIn({ formation }: KnownProject): Placeholders {
  const lookups = (formation?.deployments ?? []).flatMap(({ discovery }) => discovery.filter(({ mechanism }) => mechanism === 'dns'));
  const queries = new Set(lookups.map(({ query }) => knownValue(query)));
  return queries.size === 1 ? { SERVICE: [...queries][0] } : {};
}

/** Promotes a cause that the files support or leave open, and demotes one that they contradict. A certain cause is never demoted. */
export function rerankByProject(suspect: Suspect, project: KnownProject): Suspect {
  const { id, likelihood, order } = suspect;
  const { deployments = [], checks = [] } = project.formation ?? {};
  const shown = [
    ...contradictionsFor((causes) => causes.includes(id), project),
    ...evidenceOfChecks(id, project),
    ...findingsFor(id, project),
  ];
  const open = checks.filter((check) => causesOfCheck[check.id]?.includes(id)).map(({ message, place }) => observationAt(message, place));
  const cited = {
    ...suspect,
    evidence: [...suspect.evidence, ...shown, ...open],
    placeholders: { ...placeholdersIn(project), ...suspect.placeholders },
  };
  // Raise the likelihood only for cluster formation causes: other rules find risks, not faults that occur at every start.
  if (shown.length > 0 && isAboutFormation(id))
    return { ...cited, likelihood: likelihood === 'certain' ? likelihood : 'likely', order: order - 200 };
  if (shown.length + open.length > 0) return { ...cited, order: order - 100 };
  const against = counterEvidenceByCause[id];
  const isUnlikely = likelihood !== 'certain' && against && deployments.length > 0 && deployments.every(against);
  return isUnlikely ? { ...cited, likelihood: 'possible', order: order + 100 } : cited;
}

/** Returns the causes that the project's files alone show: the obstacles to forming a cluster. */
function obstaclesIn(project: KnownProject): readonly Suspect[] {
  const claimed = new Set<string>();
  return [...hypotheses.keys()].flatMap((id, order): readonly Suspect[] => {
    const proven = contradictionsFor(([cause]) => cause === id, project);
    // A rule may belong to several causes. List its finding only under the first.
    const found = (isAboutFormation(id) ? [...evidenceOfChecks(id, project), ...findingsFor(id, project)] : []).filter(
      (one) => !claimed.has(JSON.stringify(one)),
    );
    for (const one of found) claimed.add(JSON.stringify(one));
    if (proven.length + found.length === 0) return [];
    const likelihood = proven.length > 0 ? 'certain' : 'likely';
    return [{ id, likelihood, order, evidence: [...proven, ...found], placeholders: placeholdersIn(project) }];
  });
}

/** Reranks suspects using the project's files. If any concerns cluster formation, also adds the obstacles found in the files. */
export function withProjectEvidence(suspects: readonly Suspect[], project: KnownProject): readonly Suspect[] {
  const obstacles = suspects.some(({ id }) => isAboutFormation(id)) ? obstaclesIn(project) : [];
  const added = obstacles.filter(({ id }) => isAboutFormation(id) && !suspects.some((suspect) => suspect.id === id));
  return [
    ...suspects.map((suspect) => rerankByProject(suspect, project)),
    ...added.map((obstacle) => ({ ...obstacle, likelihood: 'likely' as const })),
  ];
}

export function diagnoseProject(project: KnownProject): Diagnosis {
  const toCheck = (project.formation?.checks ?? [])
    .filter(({ id }) => !causeShownByCheck[id])
    .map(
      ({ message, place, confirm }): Observation => ({ place, text: `${message} Run \`${confirm.command}\`. Expected: ${confirm.expect}` }),
    );
  if (project.formation?.isAlone)
    toCheck.push({ place: { path: 'mix.exs', line: 1 }, text: `Found no node discovery. ${secondNodeAdvice}` });
  const obstacles = [...obstaclesIn(project)].sort((a, b) => Number(b.likelihood === 'certain') - Number(a.likelihood === 'certain'));
  const cannotTell = project.formation && whatIsMissing(project.formation);
  return {
    source: 'project',
    ...(cannotTell && { cannotTell }),
    checked: projectCoverage(project.formation ?? { deployments: [] }),
    causes: obstacles.map(({ id, evidence, placeholders, likelihood }) =>
      withProjectAdvice(causeOf(id, evidence, namesIn(project), placeholders, likelihood), project.formation),
    ),
    unknown: toCheck.map(withPlace),
    toCheck,
  };
}
