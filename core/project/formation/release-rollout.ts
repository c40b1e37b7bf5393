/** How a platform replaces and stops a container, and which of its directories outlast that. */
import type { Rollout } from '../../libraries/release-setup';
import type { Place } from '../../text/positions';
import { replicaCountsOf } from '../platforms/compose';
import { type DocumentNode, isTemplated, itemsAt, nodeAtPath, textAt, textsAt } from '../platforms/documents';
import type { FlyFacts } from '../platforms/fly';
import { nameOfResource } from '../platforms/kubernetes';
import type { Container } from '../platforms/workload';
import type { ProjectFacts } from '../project';

function flySettingsOf({ deploymentFiles }: ProjectFacts, { platform, place }: Container): NonNullable<FlyFacts['strings']> {
  return (platform === 'fly' && deploymentFiles.find(({ path }) => path === place.path)?.facts.strings) || [];
}

function settingAt(data: DocumentNode | undefined, ...path: readonly string[]): string | undefined {
  const text = textAt(data, ...path);
  return text !== undefined && isTemplated(text) ? '?' : text;
}

export function rolloutOf(project: ProjectFacts, container: Container): Omit<Rollout, 'place'> & { readonly place: Place | undefined } {
  const { pod, service, place } = container;
  if (pod) {
    const strategy = nodeAtPath(pod.workload, 'spec', 'strategy') ?? nodeAtPath(pod.workload, 'spec', 'updateStrategy');
    return {
      place: strategy?.place,
      strategy: strategy && !strategy.entries ? '?' : settingAt(strategy, 'type'),
      unavailable: settingAt(strategy, 'rollingUpdate', 'maxUnavailable'),
      surge: settingAt(strategy, 'rollingUpdate', 'maxSurge'),
      minReadySeconds: settingAt(pod.workload, 'spec', 'minReadySeconds'),
      probes: ['startupProbe', 'readinessProbe']
        .flatMap((key) => nodeAtPath(pod.container, key) ?? [])
        .map((probe) => textsAt(probe, 'exec', 'command').join(' ')),
    };
  }
  if (service) {
    const update = nodeAtPath(service, 'deploy', 'update_config');
    return { place: update?.place, unavailable: settingAt(update, 'parallelism'), probes: nodeAtPath(service, 'healthcheck') ? [''] : [] };
  }
  const settings = flySettingsOf(project, container);
  const [strategy, unavailable] = ['strategy', 'max_unavailable'].map((key) => settings.find(({ path }) => path === `deploy.${key}`));
  const range = (strategy ?? unavailable)?.range;
  return {
    place: range && { path: place.path, range },
    strategy: strategy?.value,
    unavailable: unavailable?.value,
    probes: settings.some(({ path }) => path.includes('checks.')) ? [''] : [],
  };
}

export function idleStopOf(project: ProjectFacts, container: Container): Place | undefined {
  const stop = flySettingsOf(project, container).find(
    ({ path, value }) => path.endsWith('auto_stop_machines') && !/^(?:off|false)$/.test(value),
  );
  return stop && { path: container.place.path, range: stop.range };
}

export function flyPortOf(project: ProjectFacts, container: Container): string | undefined {
  const portsOf = (table: string) => flySettingsOf(project, container).filter(({ path }) => path === `${table}.internal_port`);
  const [port, another] = portsOf('http_service').length > 0 ? portsOf('http_service') : portsOf('services');
  return another ? undefined : /^\d+$/.exec(port?.value ?? '')?.[0];
}

const mountsOf = ({ service }: Container) =>
  itemsAt(service, 'volumes').flatMap((volume) => {
    const [source, target, mode = ''] = textAt(volume)?.split(':') ?? ['source', 'target', 'read_only'].map((key) => textAt(volume, key));
    return source && target && !isTemplated(source) && !/\b(?:ro|true)\b/.test(mode) ? [{ source, target }] : [];
  });

const hasUnknownScale = ({ service, replicas }: Container): boolean =>
  service !== undefined && !replicas && replicaCountsOf(service).length > 0;

export function hasUnknownVolumes(container: Container): boolean {
  const sources = itemsAt(container.service, 'volumes').map((volume) => textAt(volume) ?? textAt(volume, 'source') ?? '');
  return (
    container.platform === 'ecs' || container.isOpen === true || sources.some((source) => isTemplated(source) || hasUnknownScale(container))
  );
}

/** `all` has the containers of the same environment, which may mount the same volume. */
export function ownVolumesOf(container: Container, all: readonly Container[]): readonly string[] {
  const { platform, pod, volumes, replicas } = container;
  if (platform === 'fly') return volumes.map(({ directory }) => directory);
  if (pod) {
    const claims = itemsAt(pod.workload, 'spec', 'volumeClaimTemplates').map(nameOfResource);
    const mounts = itemsAt(pod.container, 'volumeMounts').filter(
      (one) => claims.includes(textAt(one, 'name') ?? '') && textAt(one, 'readOnly') !== 'true',
    );
    return mounts.flatMap((one) => textAt(one, 'mountPath') ?? []);
  }
  if ((replicas?.min ?? 1) > 1 || hasUnknownScale(container)) return [];
  const shared = all.flatMap((other) => (other.names[0] === container.names[0] ? [] : mountsOf(other).map(({ source }) => source)));
  return mountsOf(container).flatMap(({ source, target }) => (shared.includes(source) ? [] : target));
}
