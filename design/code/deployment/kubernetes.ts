/** Kubernetes: a headless Service, with a Deployment whose nodes are named by address, or a StatefulSet whose nodes keep their names. */

import { hasGeneratedProbe, probeFor } from '../startup-probe/probe';
import type { CodeFile, ManualEdit } from '../types';
import { block, type Cluster, directoryFor, firstAddress, isSet, type Layout, lines } from './layout';
import { isUnedited } from './stamp';
import { serviceOption } from './topology';

type Resources = ReturnType<typeof resourcesOf>;

const ownNamespace = '$(cat /var/run/secrets/kubernetes.io/serviceaccount/namespace)';
const epmdPort = block('ports', '- name: epmd\n  port: 4369');
const publishEarly = '# Nodes must find each other before they are ready.\npublishNotReadyAddresses: true';
const volumeClaim = (name: string): string => `- metadata:
    name: ${name}
  spec:
    accessModes: [ReadWriteOnce]
    resources:
      requests:
        storage: 10Gi`;

export function kubernetes(cluster: Cluster): Layout {
  const { basename } = cluster;
  const resources = resourcesOf(cluster);
  const { workload, isUsers, name, service, isStateful, namespaceVariable } = resources;
  const isNamed = !isUsers || workload?.name !== undefined;
  const address = isUsers ? workload?.fields['status.podIP'] : 'POD_IP';
  const podHost = isUsers ? '$(hostname -f)' : `\${POD_NAME}.${service}.\${POD_NAMESPACE}.svc.cluster.local`;
  const namespace = `System.get_env("${namespaceVariable}", "")`;
  const inNamespace = workload?.namespace ? ` -n ${workload.namespace}` : '';
  return {
    host: isStateful ? podHost : address ? `\${${address}}` : firstAddress,
    marker: (isStateful ? !isUsers && 'POD_NAME' : address) || 'KUBERNETES_SERVICE_HOST',
    stableHosts: !isNamed ? undefined : new RegExp(`^${name}-\\d+\\.${service}\\.`),
    // `DNSPoll` ignores the resolver's search list, so it needs the full name.
    query: cluster.kept?.library === 'libcluster' ? `${service}.${workload?.namespace ?? ownNamespace}.svc.cluster.local` : service,
    isService: true,
    strategy: isStateful
      ? {
          comment: 'Finds the pods of the StatefulSet by their stable names.',
          module: 'Kubernetes.DNSSRV',
          options: `${serviceOption(service)}, application_name: "${basename}", namespace: ${namespace}`,
        }
      : undefined,
    names:
      !isNamed || !isStateful
        ? undefined
        : Array.from(
            { length: cluster.members || cluster.nodes },
            (_, index) => `${basename}@${name}-${index}.${service}.\${${namespaceVariable}}.svc.cluster.local`,
          ),
    ...filesFor(cluster, resources),
    cookie: `Create the cookie once: \`kubectl create secret generic ${name}-cookie${inNamespace} --from-literal=cookie="$(openssl rand -hex 32)"\`.`,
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
  const labels = Object.entries(workload?.labels ?? { app: name });
  return {
    workload,
    isUsers: workload ? !isUnedited(cluster.manifest) : facts.hasWorkloads,
    name,
    service: workload?.serviceName ?? kept?.service ?? workload?.headless?.name ?? listedService ?? `${name}-headless`,
    isStateful: cluster.isStable || kept?.dials === 'pod' || kept?.dials === 'list' || (workload?.kind === 'StatefulSet' && !isByAddress),
    labels: lines(
      ...labels.map(([key, value]) => `${key}: ${/^(?:[\d.]|(?:true|false|yes|no|on|off|null)$)/i.test(value) ? `"${value}"` : value}`),
    ),
    namespaceVariable: workload?.fields['metadata.namespace'] ?? 'POD_NAMESPACE',
  };
}

function filesFor(cluster: Cluster, resources: Resources): Pick<Layout, 'manifests' | 'manual' | 'notes'> {
  const { root, paths } = cluster.facts;
  const { workload, isUsers, name, service, isStateful, labels } = resources;
  const found = workload?.headless;
  // A topology that asks the API, or whose nodes announce themselves, needs none.
  const needsService =
    isStateful || !cluster.kept || cluster.kept.service || (cluster.kept.variable && !isSet(cluster, cluster.kept.variable));
  const folder = workload?.path.replace(/[^/]*$/, '') ?? `${root}k8s/`;
  const metadata = (id: string) => block('metadata', `name: ${id}`, workload?.namespace && `namespace: ${workload.namespace}`);
  const [manifests, manual, notes]: [CodeFile[], ManualEdit[], string[]] = [[], [], []];

  if (needsService && found?.name !== service) {
    const path = `${folder}${service.replace(/(?:-headless)?$/, '-headless')}.yaml`;
    const spec = block('spec', 'clusterIP: None', publishEarly, block('selector', labels), epmdPort);
    const text = lines('apiVersion: v1', 'kind: Service', metadata(service), spec);
    if (isUsers && !(workload?.labels && workload.name))
      manual.push({ path, text, what: 'Add this Service, with the labels of your pods as its selector.' });
    else manifests.push({ path, text, what: 'Lists the pods in DNS.' });
    const kustomization = paths.find((one) => one.startsWith(`${folder}kustomization.`));
    if (kustomization)
      manual.push({ path: kustomization, text: block('resources', `- ${path.slice(folder.length)}`), what: 'Add the Service.' });
  } else if (found && isStateful) {
    const text = block('spec', !found.isEarly && publishEarly, !found.hasPorts && epmdPort);
    manual.push({ path: found.path, text, what: `Add this to the Service \`${service}\`.` });
  }

  const kind = `kind: ${isStateful ? 'StatefulSet' : 'Deployment'}`;
  const changesKind = isStateful && workload?.kind === 'Deployment';
  const path = workload?.path ?? `${folder}${name}.yaml`;
  const spec = workloadSpec(cluster, resources);
  if (isUsers && !workload) {
    const needs = `be a StatefulSet with \`serviceName: ${service}\` and \`podManagementPolicy: Parallel\`, and get \`POD_NAMESPACE\` from \`metadata.namespace\` and`;
    notes.push(
      `The files do not show which workload runs this release. Each that does must ${isStateful ? needs : 'get'} \`RELEASE_COOKIE\` from a Secret.`,
    );
    if (cluster.isStable) notes.push('Give each member its own volume, and a startup probe that passes once it has rejoined.');
  } else if (isUsers) {
    const what = changesKind
      ? 'Make the Deployment a StatefulSet: merge these lines into it, and remove any `strategy`.'
      : 'Merge these lines into the workload.';
    manual.push({ path, text: lines(changesKind && kind, spec), what });
  } else {
    const what = isStateful ? 'Runs the nodes, each with a stable name.' : 'Runs the nodes.';
    manifests.push({ path, text: lines('apiVersion: apps/v1', kind, metadata(name), spec), what });
    notes.push(`Put your image, and the other variables that your application needs, into \`${path}\`.`);
  }
  if (workload?.autoscaler && (cluster.isStable || changesKind))
    notes.push(`Remove the autoscaler in \`${workload.autoscaler}\`, also from the cluster: the StatefulSet needs a fixed size.`);
  if ((workload || !isUsers) && spec.includes('startupProbe') && !cluster.deployed[0]?.executable)
    notes.push('In the `startupProbe`, set the path that the release has in your image. With a wrong path, no pod becomes ready.');
  if (changesKind && workload.name)
    notes.push(`Once the StatefulSet runs, delete the Deployment \`${name}\`: applying the one does not remove the other.`);
  if (isUsers && workload?.kind === 'StatefulSet' && spec.includes('volumeClaimTemplates'))
    notes.push('Kubernetes cannot add a claim to a running StatefulSet. Delete it with `--cascade=orphan`, and apply it again.');
  if (isUsers && cluster.isStable && workload?.keys.includes('startupProbe') && !hasGeneratedProbe(cluster.manifest))
    notes.push('Make your `startupProbe` wait until the member has rejoined, or a rollout can cost the majority.');
  if (isStateful && isUsers && !workload?.name)
    notes.push(
      `Set \`CLUSTER_SERVICE\` to the headless Service’s name, and \`CLUSTER_NODES\` to the members, separated by commas. Each is \`${cluster.basename}@POD.SERVICE.NAMESPACE.svc.cluster.local\`.`,
    );
  if (isStateful && spec)
    notes.push('If the cluster’s domain is not `cluster.local`, set `CLUSTER_DOMAIN`, and change it in the start script.');
  return { manifests, manual, notes };
}

/** The workload's `spec`. For a workload of the user's, only what it lacks. */
function workloadSpec(cluster: Cluster, { workload, isUsers, name, service, isStateful, labels, namespaceVariable }: Resources): string {
  const { release = cluster.app, cookie, executable } = cluster.deployed[0] ?? {};
  const lacks = (key: string) => !isUsers || !workload?.keys.includes(key);
  const variable = (id: string, value: string) => !isSet(cluster, id) && `- name: ${id}\n${value.replace(/^(?=.)/gm, '  ')}`;
  const field = (id: string, path: string) => variable(id, block('valueFrom', block('fieldRef', `fieldPath: ${path}`)));
  const addsDisk = cluster.isStable && !(isUsers && workload?.volume);
  const claim = isUsers && /\bdata\b(?!:)/.test(cluster.manifest) ? 'member-data' : 'data';
  const volume = workload?.volume ?? `/${claim}`;
  const container = lines(
    !isUsers && `image: ${name}`,
    block(
      'env',
      !isUsers && (isStateful ? field('POD_NAME', 'metadata.name') : field('POD_IP', 'status.podIP')),
      isStateful && field(namespaceVariable, 'metadata.namespace'),
      !cookie && variable('RELEASE_COOKIE', block('valueFrom', block('secretKeyRef', `name: ${name}-cookie`, 'key: cookie'))),
      ...cluster.disks.map((disk) => variable(disk, `value: ${directoryFor(disk, volume)}`)),
    ),
    addsDisk && block('volumeMounts', `- name: ${claim}\n  mountPath: ${volume}`),
    cluster.isStable && lacks('startupProbe') && probeFor(cluster.module, release, executable),
  );
  const containerName = isUsers ? (workload?.container ?? 'NAME # The container that runs the release.') : name;
  const replicas = Math.max(workload?.replicas ?? cluster.nodes, cluster.members);
  const becomesStateful = isStateful && (!isUsers || workload?.kind !== 'StatefulSet');
  return block(
    'spec',
    (!isUsers || (workload?.replicas ?? 0) < cluster.members) && `replicas: ${replicas}`,
    becomesStateful &&
      `serviceName: ${service}\n# A member that waits for a majority must not hold back the others.\npodManagementPolicy: Parallel`,
    !isUsers && block('selector', block('matchLabels', labels)),
    block(
      'template',
      !isUsers && block('metadata', block('labels', labels)),
      block(
        'spec',
        addsDisk && lacks('fsGroup') && block('securityContext', '# Lets a user other than root write to the disk.', 'fsGroup: 65534'),
        container && block('containers', `- name: ${containerName}`, container.replace(/^(?=.)/gm, '  ')),
      ),
    ),
    addsDisk && block('volumeClaimTemplates', volumeClaim(claim)),
  );
}
