/** Kubernetes: a headless Service, with a Deployment whose nodes are named by address, or a StatefulSet whose nodes keep their names. */
import type { CodeFile, ManualEdit } from '../types';
import { block, type Cluster, directoryFor, isSet, type Layout, lines } from './layout';

interface Resources {
  readonly name: string;
  readonly service: string;
  readonly isStateful: boolean;
  /** As YAML. */
  readonly labels: string;
  readonly namespaceVariable: string;
}

const ownNamespace = '$(cat /var/run/secrets/kubernetes.io/serviceaccount/namespace)';
const epmdPort = block('ports', '- name: epmd\n  port: 4369');
const publishEarly = '# Nodes must find each other before they are ready.\npublishNotReadyAddresses: true';
const volumeClaim = `- metadata:
    name: data
  spec:
    accessModes: [ReadWriteOnce]
    resources:
      requests:
        storage: 10Gi`;

export function kubernetes(cluster: Cluster): Layout {
  const { basename, facts } = cluster;
  const resources = resourcesOf(cluster);
  const { name, service, isStateful, namespaceVariable } = resources;
  const isUsers = facts.workload !== undefined && cluster.launchers.has(facts.workload.path);
  const address = isUsers ? variableFor('status.podIP', cluster) : 'POD_IP';
  const podHost = isUsers ? '$(hostname -f)' : `\${POD_NAME}.${service}.\${POD_NAMESPACE}.svc.cluster.local`;
  const namespace = `System.fetch_env!("${namespaceVariable}")`;
  const inNamespace = facts.workload?.namespace ? ` -n ${facts.workload.namespace}` : '';
  return {
    host: isStateful ? podHost : address ? `\${${address}}` : '$(hostname -i)',
    stableHosts: new RegExp(`^${name}-\\d+\\.${service}\\.`),
    // `DNSPoll` ignores the resolver's search list, so it needs the full name.
    query: cluster.kept?.library === 'libcluster' ? `${service}.${facts.workload?.namespace ?? ownNamespace}.svc.cluster.local` : service,
    isService: true,
    strategy: isStateful
      ? {
          comment: 'Finds the pods of the StatefulSet by their stable names.',
          module: 'Kubernetes.DNSSRV',
          options: `service: "${service}", application_name: "${basename}", namespace: ${namespace}`,
        }
      : undefined,
    members: (count) => ({
      setup: [`domain = "${service}.#{${namespace}}.svc.cluster.local"`],
      expression: `for(i <- 0..${count - 1}, do: :"${basename}@${name}-#{i}.#{domain}")`,
    }),
    names: Array.from(
      { length: cluster.members || cluster.nodes },
      (_, index) => `${basename}@${name}-${index}.${service}.\${${namespaceVariable}}.svc.cluster.local`,
    ),
    ...filesFor(cluster, resources, isUsers),
    cookie: `Create the cookie once: \`kubectl create secret generic ${name}-cookie${inNamespace} --from-literal=cookie="$(openssl rand -hex 32)"\`.`,
  };
}

function resourcesOf(cluster: Cluster): Resources {
  const { app, facts, kept, listed } = cluster;
  const { workload } = facts;
  const [, listedName, listedService] = /@([\w-]+)-\d+\.([\w-]+)\.[\w-]+\.svc\b/.exec(listed?.[0] ?? '') ?? [];
  const name = workload?.name ?? listedName ?? app.replaceAll('_', '-');
  const isByAddress = kept?.dials === 'address' || cluster.name?.host === 'address';
  const labels = Object.entries(workload?.labels ?? { app: name });
  return {
    name,
    service: workload?.service ?? kept?.service ?? facts.service?.name ?? listedService ?? `${name}-headless`,
    isStateful: cluster.isStable || kept?.dials === 'pod' || kept?.dials === 'list' || (workload?.isStateful === true && !isByAddress),
    labels: lines(
      ...labels.map(([key, value]) => `${key}: ${/^(?:[\d.]|(?:true|false|yes|no|on|off|null)$)/i.test(value) ? `"${value}"` : value}`),
    ),
    namespaceVariable: variableFor('metadata.namespace', cluster) ?? 'POD_NAMESPACE',
  };
}

/** The environment variable in which the workload passes a field of its pod. */
function variableFor(field: string, { facts }: Cluster): string | undefined {
  const entries = facts.workload?.text.split(/\bname: *["']?/) ?? [];
  return /^\w+/.exec(entries.find((entry) => entry.includes('valueFrom') && entry.includes(field)) ?? '')?.[0];
}

function filesFor(cluster: Cluster, resources: Resources, isUsers: boolean): Pick<Layout, 'manifests' | 'manual' | 'notes'> {
  const { workload, service: found, root, paths } = cluster.facts;
  const { name, service, isStateful, labels } = resources;
  const folder = (workload ?? found)?.path.replace(/[^/]*$/, '') ?? `${root}k8s/`;
  const metadata = (id: string) => block('metadata', `name: ${id}`, workload?.namespace && `namespace: ${workload.namespace}`);
  const [manifests, manual, notes]: [CodeFile[], ManualEdit[], string[]] = [[], [], []];

  if (found?.name !== service) {
    const path = `${folder}${service.replace(/(?:-headless)?$/, '-headless')}.yaml`;
    const spec = block('spec', 'clusterIP: None', publishEarly, block('selector', labels), epmdPort);
    const text = lines('apiVersion: v1', 'kind: Service', metadata(service), spec);
    if (workload && !workload.labels) manual.push({ path, text, what: 'Add this Service, with the labels of your pods as its selector.' });
    else manifests.push({ path, text, what: 'Lists the pods in DNS.' });
    const kustomization = paths.find((one) => one.startsWith(`${folder}kustomization.`));
    if (kustomization)
      manual.push({ path: kustomization, text: block('resources', `- ${path.slice(folder.length)}`), what: 'Add the Service.' });
  } else if (isStateful) {
    const text = block(
      'spec',
      !/publishNotReadyAddresses: *true/.test(found.text) && publishEarly,
      !/\bports:/.test(found.text) && epmdPort,
    );
    manual.push({ path: found.path, text, what: `Add this to the Service \`${service}\`.` });
  }

  const kind = `kind: ${isStateful ? 'StatefulSet' : 'Deployment'}`;
  const changesKind = isStateful && workload?.isStateful === false;
  const path = workload?.path ?? `${folder}${name}.yaml`;
  const spec = workloadSpec(cluster, resources, isUsers);
  if (isUsers) {
    const what = changesKind
      ? 'Make the Deployment a StatefulSet: merge these lines into it, and remove any `strategy`.'
      : 'Merge these lines into the workload.';
    manual.push({ path, text: lines(changesKind && kind, spec), what });
  } else {
    const what = isStateful ? 'Runs the nodes, each with a stable name.' : 'Runs the nodes.';
    manifests.push({ path, text: lines('apiVersion: apps/v1', kind, metadata(name), spec), what });
    notes.push(`Put your image, and the other variables that your application needs, into \`${path}\`.`);
  }
  if (changesKind) notes.push(`If the Deployment \`${name}\` is running, delete it: applying the StatefulSet does not remove it.`);
  if (isStateful && workload && !workload.name)
    notes.push(`The node names assume that the StatefulSet is called \`${name}\`, and its \`serviceName\` is \`${service}\`.`);
  return { manifests, manual, notes };
}

/** The workload's `spec`. For a workload of the user's, only what it lacks. */
function workloadSpec(cluster: Cluster, { name, service, isStateful, labels, namespaceVariable }: Resources, isUsers: boolean): string {
  const { workload } = cluster.facts;
  const lacks = (key: string) => !isUsers || !workload?.text.includes(`${key}:`);
  const variable = (id: string, value: string) => !isSet(cluster, id) && `- name: ${id}\n${value.replace(/^(?=.)/gm, '  ')}`;
  const field = (id: string, path: string) => variable(id, block('valueFrom', block('fieldRef', `fieldPath: ${path}`)));
  const addsDisk = cluster.isStable && lacks('volumeClaimTemplates');
  const claim = /volumeClaimTemplates:[\s\S]*?\bname: *([\w-]+)/.exec(workload?.text ?? '')?.[1];
  const mount = workload?.text.split(/^ *- /m).find((item) => item.includes(`name: ${claim}`) && item.includes('mountPath'));
  const volume = /mountPath: *["']?([\w./-]+)/.exec(mount ?? '')?.[1];
  const container = lines(
    !isUsers && `image: ${name}`,
    block(
      'env',
      !isUsers && (isStateful ? field('POD_NAME', 'metadata.name') : field('POD_IP', 'status.podIP')),
      isStateful && field(namespaceVariable, 'metadata.namespace'),
      variable('RELEASE_COOKIE', block('valueFrom', block('secretKeyRef', `name: ${name}-cookie`, 'key: cookie'))),
      ...cluster.disks.map((disk) => variable(disk, `value: ${directoryFor(disk, volume)}`)),
    ),
    addsDisk && block('volumeMounts', '- name: data\n  mountPath: /data'),
  );
  const containerName = /\bcontainers:\s+- name: *([\w-]+)/.exec(workload?.text ?? '')?.[1] ?? name;
  const replicas = Math.max(workload?.replicas ?? cluster.nodes, cluster.members);
  const becomesStateful = isStateful && lacks('serviceName');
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
    addsDisk && block('volumeClaimTemplates', volumeClaim),
  );
}
