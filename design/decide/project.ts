/** Infers answers from a project's files, so that the user need not be asked. */
import { packageOf } from '../../core/libraries/functions';
import type { ReleaseSetup } from '../../core/libraries/release-setup';
import { backtickedName } from '../../core/text/markdown';
import type { QuestionId, Service } from './questions';
import type { Decision, Question, Situation } from './types';

const services: readonly Service[] = ['postgres', 'store', 'redis', 'etcd', 'kafka'];

/** Maps a database to its `runs` answer. SQLite has none: it is a file on one node, which nodes cannot share. */
const servicesByDatabase = { PostgreSQL: ['postgres'], MySQL: ['mysql'], 'SQL Server': ['mysql'], SQLite: [] } as const;

interface Project {
  readonly dependencies: Iterable<string>;
  readonly umbrellaDependencies?: readonly string[];
  readonly app?: string;
  readonly nodes?: number;
  readonly nodesSource?: string;
  readonly database?: Database;
  readonly namedByAddress?: string;
  readonly isDiscoveryIdle?: true;
  readonly deployment?: Pick<ReleaseSetup, 'nodes'>;
  readonly isUnread?: true;
}

/** Any application of an umbrella may connect the nodes. Of several packages, one that core found in use comes first. */
export function discoveryPackageOf({ dependencies, umbrellaDependencies = [], deployment }: Project): string | undefined {
  const listed = [...dependencies, ...umbrellaDependencies].filter((name) => packageOf(name)?.discovery);
  const used = deployment?.nodes.flatMap(({ discovery }) => discovery).filter(({ isUnstarted }) => !isUnstarted);
  return listed.find((name) => used?.some(({ library }) => library === name)) ?? listed[0];
}

/** Infers answers from the facts in mix.exs and the deployment manifests, such as the dependencies and the node count. */
export function situationFromProject(project: Project): Situation {
  if (project.isUnread) return { ...(project.app !== undefined && { app: project.app }) };
  const names = (project.app === undefined && project.umbrellaDependencies) || project.dependencies;
  const packages = [...names].flatMap((name) => packageOf(name) ?? []);
  const listed = services.filter((one) => packages.some(({ service }) => service === one));
  const runs =
    project.database === undefined ? listed : [...servicesByDatabase[project.database], ...listed.filter((one) => one !== 'postgres')];
  return {
    ...(project.app !== undefined && { app: project.app }),
    // Assume that an application without a known driver runs no service. An umbrella root has no `app`.
    ...(runs.length > 0 ? { runs } : project.app !== undefined && { runs: ['none'] }),
    ...(project.nodes !== undefined && { nodes: project.nodes }),
    ...(discoveryPackageOf(project) && !project.isDiscoveryIdle && { network: 'private' }),
    ...(project.namedByAddress && { disks: false }),
  };
}

/** The evidence in the project for each answer that was inferred from it. */
export type AnswerSources = Readonly<Partial<Record<QuestionId, string>>>;

/**
 * Returns the evidence for the inferred `runs`, `network`, `nodes` and `disks` answers. Saved answers do not record their origin, so an answer
 * counts as inferred if it equals the one inferred now.
 */
export function inferredAnswerSourcesOf(situation: Situation, project: Project): AnswerSources {
  const inferred = situationFromProject(project);
  const sources: AnswerSources = {
    runs: 'the dependencies',
    network: `\`${discoveryPackageOf(project)}\` in \`mix.exs\``,
    ...(project.nodesSource && { nodes: project.nodesSource }),
    disks: `${project.namedByAddress}, which names nodes by IP address; disks were not checked`,
  };
  return Object.fromEntries(Object.entries(sources).filter(([id]) => id in inferred && String(inferred[id]) === String(situation[id])));
}

/** Kubernetes workloads whose pods get a new name and disk with each deploy. */
const statelessWorkloads: readonly string[] = ['Deployment', 'ReplicaSet', 'DaemonSet', 'Rollout'];

/** Says that such a workload runs the application, unless a StatefulSet does too. */
export function statelessWorkloadOf({ deployment }: Project): string | undefined {
  const pods = (deployment?.nodes ?? []).flatMap(({ container }) => (container?.pod ? { ...container.pod, path: container.path } : []));
  const pod = pods.some(({ kind }) => kind === 'StatefulSet') ? undefined : pods.find(({ kind }) => statelessWorkloads.includes(kind));
  return pod && `A Kubernetes ${pod.kind} runs this application (${backtickedName(pod.path)})`;
}

export function withProjectNote(question: Question, project: Project): Question {
  const workload = question.id === 'disks' && statelessWorkloadOf(project);
  return workload ? { ...question, note: `${workload}, so today they do not. Yes means that you move it to a StatefulSet.` } : question;
}

/** Rewords the next question and the assumption about names and disks, where the project's files contradict that assumption. */
export function inProjectTerms(decision: Decision, project: Project): Decision {
  if (!statelessWorkloadOf(project)) return decision;
  const { next, assumed } = decision;
  const text = 'You move the application to a StatefulSet, so that nodes keep their names and disks.';
  return {
    ...decision,
    assumed: assumed.map((one) => (one.question === 'disks' ? { ...one, text } : one)),
    ...(next && { next: withProjectNote(next, project) }),
  };
}

export type Database = 'PostgreSQL' | 'MySQL' | 'SQLite' | 'SQL Server';
