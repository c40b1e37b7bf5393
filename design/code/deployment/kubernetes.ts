/** Kubernetes: a headless Service, with a Deployment whose nodes are named by address, or a StatefulSet whose nodes keep their names. */

import { backtickedName } from '../../../core/text/markdown';
import { probeFor } from '../startup-probe/probe';
import { indented } from '../text';
import type { CodeFile } from '../types';
import {
  block,
  type Cluster,
  createCookieSecret,
  directoryFor,
  diskOwner,
  firstAddress,
  headlessService,
  isSet,
  type Layout,
  lines,
  parallelPolicy,
  recreating,
  syncSeconds,
  volumeClaim,
} from './layout';
import { isUnedited } from './stamp';
import { serviceOption } from './topology';

type Resources = ReturnType<typeof resourcesOf>;

const ownNamespace = '$(cat /var/run/secrets/kubernetes.io/serviceaccount/namespace)';

export function kubernetes(cluster: Cluster): Layout {
  const { basename } = cluster;
  const resources = resourcesOf(cluster);
  const { workload, isUsers, name, service, isStateful, namespaceVariable } = resources;
  const address = isUsers ? workload?.fields['status.podIP'] : 'POD_IP';
  const podHost = isUsers ? '$(hostname -f)' : `\${POD_NAME}.${service}.\${POD_NAMESPACE}.svc.cluster.local`;
  const namespace = `System.fetch_env!("${namespaceVariable}")`;
  // Only the pods of a StatefulSet have names that are known in advance.
  const hasPodNames =
    isStateful && (!isUsers || (workload?.kind === 'StatefulSet' && workload.name && workload.fields['metadata.namespace']));
  return {
    host: isStateful ? podHost : address ? `\${${address}}` : firstAddress,
    marker: (isStateful ? !isUsers && 'POD_NAME' : address) || 'KUBERNETES_SERVICE_HOST',
    // `DNSPoll` ignores the resolver's search list, so it needs the full name.
    query: cluster.kept?.library === 'libcluster' ? `${service}.${workload?.namespace ?? ownNamespace}.svc.cluster.local` : service,
    isService: true,
    strategy: isStateful
      ? {
          comment: 'Finds the pods of the StatefulSet by their stable names. Without the namespace, it is off.',
          module: 'Kubernetes.DNSSRV',
          options: `${serviceOption(service)}, application_name: "${basename}", namespace: ${namespace}`,
        }
      : undefined,
    names: hasPodNames
      ? Array.from(
          { length: cluster.members || cluster.nodes },
          (_, index) => `${basename}@${name}-${index}.${service}.\${${namespaceVariable}}.svc.cluster.local`,
        )
      : undefined,
    ...filesFor(cluster, resources),
  };
}

function resourcesOf(cluster: Cluster) {
  const { app, facts, kept, listed } = cluster;
  const container = cluster.deployed[0]?.container;
  const workload =
    container?.pod && /^(?:Deployment|StatefulSet)$/.test(container.pod.kind) ? { ...container, ...container.pod } : undefined;
  const [, listedName, listedService] = /@([\w-]+)-\d+\.([\w-]+)\.[\w-]+\.svc\b/.exec(listed?.[0] ?? '') ?? [];
  const name = workload?.name ?? listedName ?? app.replaceAll('_', '-');
  const isByAddress = kept?.dials === 'address' || cluster.name?.host === 'address';
  return {
    workload,
    isUsers: workload ? !isUnedited(cluster.manifest) : facts.hasWorkloads,
    name,
    service: workload?.serviceName ?? kept?.service ?? workload?.headless?.name ?? listedService ?? `${name}-headless`,
    isStateful: cluster.isStable || kept?.dials === 'pod' || kept?.dials === 'list' || (workload?.kind === 'StatefulSet' && !isByAddress),
    namespaceVariable: workload?.fields['metadata.namespace'] ?? 'POD_NAMESPACE',
  };
}

/** The Service and the workload, where the project has none. */
function filesFor(cluster: Cluster, resources: Resources): Pick<Layout, 'manifests' | 'notes'> {
  const { root, paths, services = [] } = cluster.facts;
  const { kept } = cluster;
  const { workload, isUsers, name, service, isStateful } = resources;
  // A topology that asks the API, or whose nodes announce themselves, needs none.
  const needsService = isStateful || !kept || kept.service || (kept.variable && !isSet(cluster, kept.variable));
  const labels = isUsers ? workload?.name && workload.labels : { app: name };
  const folder = workload?.path.slice(0, workload.path.lastIndexOf('/') + 1) ?? `${root}k8s/`;
  const [manifests, notes]: [CodeFile[], string[]] = [[], []];
  const lacksService = needsService && !services.includes(service);
  if (lacksService && !labels && !workload?.headless)
    notes.push(
      `Discovery needs the Service \`${service}\`. Unless it exists, create it with \`clusterIP: None\`, \`publishNotReadyAddresses: true\`, port 4369 and the selector of your pods.`,
    );
  if (lacksService && labels) {
    const file = `${service.replace(/(?:-headless)?$/, '-headless')}.yaml`;
    manifests.push({ path: folder + file, text: headlessService(service, workload?.namespace, labels), what: 'Lists the pods in DNS.' });
    const kustomization = paths.find((one) => one.startsWith(`${folder}kustomization.`));
    if (kustomization) notes.push(`Add ${backtickedName(file)} to \`resources\` in ${backtickedName(kustomization)}.`);
  }
  if (isUsers) return { manifests, notes };

  const path = workload?.path ?? `${folder}${name}.yaml`;
  const kind = `kind: ${isStateful ? 'StatefulSet' : 'Deployment'}`;
  const text = lines('apiVersion: apps/v1', kind, block('metadata', `name: ${name}`), workloadSpec(cluster, resources));
  manifests.push({ path, text, what: isStateful ? 'Runs the nodes, each with a stable name.' : 'Runs the nodes.' });
  notes.push(`Put your image, and the other variables that your application needs, into ${backtickedName(path)}.`);
  if (cluster.isStable && !cluster.deployed[0]?.executable)
    notes.push('In the `startupProbe`, set the path that the release has in your image. With a wrong path, no pod becomes ready.');
  if (cluster.isStable) notes.push('Deploy only while all members are ready: a rollout stops the next pod even if another is down.');
  if (isStateful)
    notes.push('If the cluster’s domain is not `cluster.local`, set libcluster’s `CLUSTER_DOMAIN`, and change it in the start script.');
  if (!cluster.deployed[0]?.cookie) notes.push(`Create the cookie once: \`${createCookieSecret(name)}\`.`);
  if (workload?.kind === 'StatefulSet' && isStateful && workload.isParallel !== cluster.isStable)
    notes.push(recreating('`podManagementPolicy`'));
  if (isStateful && workload?.kind === 'Deployment')
    notes.push(`Once the StatefulSet runs, delete the Deployment \`${name}\`: applying the one does not remove the other.`);
  if (isStateful && workload?.kind === 'Deployment' && workload.autoscalerPlace)
    notes.push(`In ${backtickedName(workload.autoscalerPlace.path)}, set \`kind: StatefulSet\` in \`scaleTargetRef\`.`);
  return { manifests, notes };
}

function workloadSpec(cluster: Cluster, { workload, name, service, isStateful, namespaceVariable }: Resources): string {
  const { release = cluster.app, cookie, executable } = cluster.deployed[0] ?? {};
  const variable = (id: string, value: string) => !isSet(cluster, id) && `- name: ${id}\n${indented(value)}`;
  const field = (id: string, path: string) => variable(id, block('valueFrom', block('fieldRef', `fieldPath: ${path}`)));
  const container = lines(
    `image: ${name}`,
    block(
      'env',
      isStateful ? field('POD_NAME', 'metadata.name') : field('POD_IP', 'status.podIP'),
      isStateful && field(namespaceVariable, 'metadata.namespace'),
      !cookie && variable('RELEASE_COOKIE', block('valueFrom', block('secretKeyRef', `name: ${name}-cookie`, 'key: cookie'))),
      ...cluster.disks.map((disk) => variable(disk, `value: ${directoryFor(disk)}`)),
    ),
    cluster.isStable && block('volumeMounts', '- name: data\n  mountPath: /data'),
    cluster.isStable && probeFor(cluster.module, release, executable),
  );
  return block(
    'spec',
    `replicas: ${Math.max(workload?.replicas || cluster.nodes, cluster.members)}`,
    '# Gives a new node time to copy state before the next one stops.',
    `minReadySeconds: ${syncSeconds}`,
    isStateful ? `serviceName: ${service}` : block('strategy', block('rollingUpdate', 'maxSurge: 1', 'maxUnavailable: 0')),
    cluster.isStable && parallelPolicy,
    block('selector', block('matchLabels', `app: ${name}`)),
    block(
      'template',
      block('metadata', block('labels', `app: ${name}`)),
      block('spec', cluster.isStable && diskOwner, block('containers', `- name: ${name}`, indented(container))),
    ),
    cluster.isStable && volumeClaim('data'),
  );
}
