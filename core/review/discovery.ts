/** The libraries that connect the nodes, in the project and in its path dependencies, and whether they are started. */

import { packageOf } from '../libraries/functions';
import { application, supervisor } from '../libraries/libcluster';
import { dnsClusterChild, dnsClusterPackage } from '../libraries/phoenix';
import { isInProduction, isProductionDependency } from '../project/environment';
import { isOwnDnsCluster } from '../project/formation/discovery-sites';
import { formationOf } from '../project/formation/formation';
import { isDependencyOlderThan } from '../project/project';
import { backtickedName } from '../text/markdown';
import { lowercaseFirst } from '../text/words';
import { type AnalysedProject, type FileLine, productionDependencies } from './analysed-project';
import { unusedTexts, whyCodeIsUnused } from './unused';

export interface FoundDiscovery extends FileLine {
  readonly library: string;
  /** `conditional` means that discovery depends on a run-time value that the files do not show. */
  readonly state: 'started' | 'conditional' | 'not started';
  /** The path dependency that starts the discovery, if the project itself does not. */
  readonly dependency?: string;
  readonly note?: string;
}

export function discoveryOf(readings: readonly AnalysedProject[]): readonly FoundDiscovery[] {
  const all = productionDependencies(readings);
  const others = all.filter(({ name }) => name !== dnsClusterPackage && packageOf(name)?.discovery === 'by itself');
  return [
    ...libclusterIn(readings),
    ...ownDnsClustersIn(readings),
    ...all.flatMap(({ name, at }) => (name === dnsClusterPackage ? dnsClusterIn(readings, at) : [])),
    ...others.map(({ name, at }): FoundDiscovery => ({ ...at, library: name, state: 'started' })),
  ];
}

function startOf(readings: readonly AnalysedProject[], module: string) {
  const reading = readings.find(({ project }) => project.code.names(module));
  if (!reading) return undefined;
  const children = reading.project.children.get(module) ?? [];
  const child = children.find((each) => !whyCodeIsUnused(each, reading)) ?? children[0];
  const isStartedByCall = reading.project.code.mayCall(`${module}.start_link`);
  const unused = child && !isStartedByCall ? whyCodeIsUnused(child, reading) : undefined;
  const idle = unused && `The start of ${backtickedName(module)} does not count: ${lowercaseFirst(unusedTexts[unused])}.`;
  return { dependency: reading.dependency, at: child && reading.spotOf(child), idle };
}

function libclusterIn(readings: readonly AnalysedProject[]): readonly FoundDiscovery[] {
  const topologies = readings.flatMap(({ project, spotOf }) => project.topologies.map((each) => ({ ...each, at: spotOf(each) })));
  const start = startOf(readings, supervisor);
  const at = start?.at ?? topologies[0]?.at ?? productionDependencies(readings).find(({ name }) => name === application)?.at;
  const declared = readings.flatMap(({ project }) => project.dependencies.get(application) ?? []);
  if (!at || (declared.length > 0 && !declared.some(({ only }) => isProductionDependency(only)))) return [];
  const found = (state: FoundDiscovery['state'], ...notes: readonly (string | false | undefined)[]): readonly FoundDiscovery[] => {
    const note = notes.filter(Boolean).join(' ');
    return [{ ...at, library: application, state, ...(start?.dependency && { dependency: start.dependency }), ...(note && { note }) }];
  };
  if (start?.idle) return found('not started', start.idle);
  // Before version 3, libcluster starts its supervisor automatically.
  if (!start && !readings.some(({ project }) => isDependencyOlderThan(project, application, '3')))
    return found('not started', `No code that starts ${backtickedName(supervisor)} was found.`);
  const deployed = topologies.filter(isInProduction);
  const modelled = readings.flatMap(({ project }) => formationOf(project).deployments.flatMap(({ discovery }) => discovery));
  const own = modelled.filter(({ library }) => library === application);
  const isConditional = own.length > 0 && own.every(({ enabled }) => enabled.kind === 'unknown');
  return found(
    deployed.length > 0 && !isConditional ? 'started' : 'conditional',
    start?.dependency && `The path dependency ${backtickedName(start.dependency)} starts libcluster.`,
    deployed.length === 0 && 'No libcluster topology for production could be read from the files.',
    new Set(deployed.map(({ name }) => name)).size > 1 && 'Run-time settings may choose among the topologies.',
  );
}

function ownDnsClustersIn([own]: readonly AnalysedProject[]): readonly FoundDiscovery[] {
  const modelled = own ? (formationOf(own.project).deployments[0]?.discovery ?? []) : [];
  return modelled.flatMap(({ strategy, place: { path, line }, enabled }) =>
    isOwnDnsCluster(strategy)
      ? { path, line, library: strategy, state: enabled.kind !== 'unknown' && enabled.value ? 'started' : 'conditional' }
      : [],
  );
}

function dnsClusterIn(readings: readonly AnalysedProject[], declared: FileLine): readonly FoundDiscovery[] {
  const [library, module] = [dnsClusterPackage, dnsClusterChild];
  const start = startOf(readings, module);
  if (!start && ownDnsClustersIn(readings).length > 0) return [];
  if (!start) return [{ ...declared, library, state: 'not started', note: `No code that starts ${backtickedName(module)} was found.` }];
  const modelled = readings.flatMap(({ project }) => formationOf(project).deployments.flatMap(({ discovery }) => discovery));
  const isOn = modelled.some((each) => each.library === library && each.enabled.kind !== 'unknown' && each.enabled.value);
  const found = { ...(start.at ?? declared), library, ...(start.dependency && { dependency: start.dependency }) };
  if (start.idle) return [{ ...found, state: 'not started', note: start.idle }];
  if (isOn) return [{ ...found, state: 'started' }];
  return [{ ...found, state: 'conditional', note: `${backtickedName(module)} connects nodes only if it is given a query at run time.` }];
}
