/** What a project has decided already about its cluster: discovery, node names, members and disks. */
import { packageOf } from '../../../core/libraries/functions';
import type { Platform } from '../../decide/questions';
import { configPathsOf } from '../config-file';
import { isStarted } from '../supervision';
import type { DeploymentFacts, ProjectFacts } from '../types';
import { withoutComments } from './outline';
import { isUnedited } from './stamp';

export interface Discovery {
  readonly library: 'dns_cluster' | 'libcluster' | 'other';
  /** `address` is `app@<IP address>`, and `pod` a StatefulSet's DNS name. `any` lets nodes announce their names. */
  readonly dials: 'address' | 'pod' | 'list' | 'any' | 'unknown';
  readonly basename?: string | undefined;
  /** The Kubernetes Service that it looks up. */
  readonly service?: string | undefined;
  /** The environment variable that holds its DNS name. */
  readonly variable?: string | undefined;
}

export interface NodeName {
  readonly path: string;
  /** Undefined if it is computed. */
  readonly basename: string | undefined;
  readonly host: 'address' | 'long' | 'short' | 'unknown';
}

/** The configuration and supervisors that apply in production, without comments. */
export function productionCodeOf(project: ProjectFacts): string {
  const { files, supervisors = [] } = project;
  const paths = [...configPathsOf(project).filter((path) => !/\/(?:dev|test)\.exs$/.test(path)), ...supervisors];
  return paths
    .map((path) => files.get(path) ?? '')
    .join('\n')
    .replace(/^[ \t]*#.*|\r/gm, '')
    .replace(/^if config_env\(\) (?:== :dev|== :test|in \[:dev, :test\])[\s\S]*?^(?:else|end)$/gm, '');
}

const dialsByStrategy: readonly (readonly [RegExp, Discovery['dials']])[] = [
  [/\bKubernetes\.DNSSRV\b|\bmode: :hostname\b/, 'pod'],
  [/\bmode: :dns\b/, 'unknown'],
  [/\bstrategy: [\w.]*\b(?:DNSPoll|Kubernetes|Rancher|Tags)\b/, 'address'],
  [/\bstrategy: [\w.]*\bEpmd\b/, 'list'],
  [/\bstrategy: [\w.]*(?:Gossip|Postgres)\b/, 'any'],
];

export function discoveryOf(project: ProjectFacts): Discovery | undefined {
  const code = productionCodeOf(project);
  const find = (pattern: RegExp) => pattern.exec(code)?.[1];
  const [, dials] = dialsByStrategy.find(([pattern]) => pattern.test(code)) ?? [];
  const service = find(/\b(?:service|kubernetes_service_name|query): "([a-z\d-]+)(?:"|\.[\w.-]*\bsvc\b)/);
  const bound = find(/\bquery: (\w+)[,\s\]]/);
  const variable = find(new RegExp(`(?:query[:,]${bound ? `|\\b${bound} =` : ''})\\s+System\\.\\w+_env!?\\("(\\w+)"`));
  const basename = find(/(?:node_basename|application_name|app_prefix): "([\w-]+)"/);
  const hasOwnTopologies = isStarted([code], 'Cluster.Supervisor') && !/:libcluster,\s+:topologies/.test(code);
  if (dials || hasOwnTopologies || /\bconfig[ (]:libcluster,\s+:?topologies/.test(code))
    return { library: 'libcluster', dials: dials ?? 'unknown', basename, service, variable };
  if (isStarted([code], 'DNSCluster') || code.includes(':dns_cluster_query'))
    return { library: 'dns_cluster', dials: 'address', service, variable };
  const hasOther = project.dependencies.some((name) => packageOf(name)?.discovery && !/^(?:libcluster|dns_cluster)/.test(name));
  return hasOther ? { library: 'other', dials: 'unknown' } : undefined;
}

/** The nodes of the first literal list of members or hosts, other than the templates' sample. */
export function listedNodesIn(code: string, isSample: (nodes: readonly string[]) => boolean = () => false): readonly string[] | undefined {
  return [...code.matchAll(/\[(?:\s*:"?[\w-]+@[\w.:-]+"?,?)+\s*\]/g)]
    .map(([list]) => list.match(/[\w-]+@[\w.:-]+/g) ?? [])
    .find((nodes) => !isSample(nodes));
}

/** The environment variables that hold the directories of `:ra`, Khepri and Mnesia. */
export function diskVariablesIn(code: string): readonly string[] {
  return [...new Set(code.match(/(?<=_env!?\(")(?:RA|KHEPRI|MNESIA)_\w*DIR(?=")/g))].sort();
}

export function hasNamedStore({ dependencies, files }: ProjectFacts): boolean {
  return dependencies.includes('ra') || dependencies.includes('khepri') || /:mnesia\b/.test(withoutComments(files.get('mix.exs') ?? ''));
}

/** The user's files that give the release its environment on this platform, without comments. */
export function launchersOf({ files }: ProjectFacts, facts: DeploymentFacts, platform: Platform | undefined): ReadonlyMap<string, string> {
  const manifest = platform && { kubernetes: facts.workload?.path, fly: facts.fly, hosts: facts.compose?.path }[platform];
  return new Map(
    [...facts.launchers, ...(manifest ? [manifest] : [])].flatMap((path) => {
      const text = files.get(path);
      return text === undefined || isUnedited(text) ? [] : [[path, withoutComments(text)] as const];
    }),
  );
}

/** The last value that a script, an image or a manifest gives to a variable. Empty if it comes from elsewhere, such as a Secret. */
export function valueIn(text: string, variable: string): string | undefined {
  const assignments = text.matchAll(new RegExp(`(?<![\\w{($])${variable}\\b["']?(?:,?\\s+value:| *[=:])?(.*)`, 'g'));
  const values = [...assignments].map(([, value = '']) => value.replace(/["']/g, '').replace(`\${${variable}:-`, '').trim());
  return values.filter((value) => value !== '').at(-1) ?? values[0];
}

export function hostFormOf(host: string): NodeName['host'] {
  if (/^(?:127\.|localhost)/.test(host)) return 'unknown';
  if (/\.[a-z$]|hostname (?:-f|--fqdn)/i.test(host)) return 'long';
  if (/(?<![a-z])(?:ip|addr)|hostname -i|^[\d.]+$/i.test(host)) return 'address';
  return /^[\w-]*$|hostname/i.test(host) ? 'short' : 'unknown';
}

export function nodeNameOf(launchers: ReadonlyMap<string, string>, release: string): NodeName | undefined {
  for (const [path, text] of launchers) {
    const name = valueIn(text, 'RELEASE_NODE') ?? /^-s?name +(.*)/m.exec(text)?.[1];
    if (name === undefined) continue;
    const [base = '', host = ''] = name.replace(/<%= *@release\.name *%>|\$\{?RELEASE_NAME\}?/g, release).split('@');
    return { path, basename: /^[\w-]+$/.exec(base)?.[0], host: hostFormOf(host) };
  }
  return undefined;
}
