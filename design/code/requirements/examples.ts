/** Lines that meet a requirement, in the syntax of the node's platform. */
import type { FilePlace } from '../../../core/libraries/release-setup';
import { capitalize, joinWithAnd } from '../../../core/text/words';
import { block, firstAddress, lines } from '../deployment/layout';
import { indented } from '../text';
import type { Example, Subject } from './types';

/** A value, or the YAML below Kubernetes' `valueFrom`. */
export type Variables = Readonly<Record<string, string | { readonly from: string }>>;

/** The file that describes the node on its platform. */
export function inManifest({ node, needs, platform }: Subject, text: string): Example {
  return { path: node.container?.path ?? (platform === 'fly' ? `${needs.root}fly.toml` : undefined), text };
}

/** The `template` of a workload, with these lines in the release's container. */
export function podTemplate({ node }: Subject, container: string, ofPod: string | false = false): string {
  return block(
    'template',
    block('spec', ofPod, block('containers', `- name: ${node.container?.pod?.container ?? 'CONTAINER'}`, indented(container))),
  );
}

export function inService({ node: { container } }: Subject, ...parts: readonly (string | false)[]): string {
  const warned = (line: string, key: string) =>
    container?.service?.inherited?.includes(key) ? `${line} # Repeat the entries that the service inherits, or this replaces them.` : line;
  return block('services', block(container?.name ?? 'SERVICE', ...parts.map((part) => (part || '').replace(/^(\w+):$/gm, warned))));
}

/** A list of an ECS container's definition, as JSON, which a YAML file accepts too. */
export function ecsList({ container }: Subject['node'], list: string, valueKey: string, variables: Variables): string {
  const key = (name: string) => `"${container?.isCloudFormation ? capitalize(name) : name}"`;
  const items = Object.entries(variables).map(([name, value]) => `{ ${key('name')}: "${name}", ${key(valueKey)}: "${value}" }`);
  return `${key(list)}: [${items.join(', ')}]\n`;
}

/** The variables as the platform's manifest has them. Compose has two forms, which cannot be mixed. */
export function variableLines({ node, platform }: Subject, variables: Variables): string {
  const each = (write: (name: string, value: Variables[string]) => string) => Object.entries(variables).map((entry) => write(...entry));
  if (platform === 'kubernetes')
    return block(
      'env',
      ...each(
        (name, value) => `- name: ${name}\n${indented(typeof value === 'string' ? `value: ${value}` : block('valueFrom', value.from))}`,
      ),
    );
  if (platform === 'compose')
    return block(
      'environment',
      ...each((name, value) => (node.container?.service?.listsVariables ? `- ${name}=${value}` : `${name}: ${value}`)),
    );
  if (platform === 'fly') return lines('[env]', ...each((name, value) => `  ${name} = "${value}"`));
  if (platform === 'ecs') return ecsList(node, 'environment', 'value', variables);
  return lines(...each((name, value) => `${name}=${value}`));
}

export function variablesExample(subject: Subject, variables: Variables, ofService: string | false = false): Example {
  const text = variableLines(subject, variables);
  if (subject.platform === 'kubernetes') return inManifest(subject, block('spec', podTemplate(subject, text)));
  return inManifest(subject, subject.platform === 'compose' ? inService(subject, text, ofService) : text);
}

export const namespaceField = { from: block('fieldRef', 'fieldPath: metadata.namespace') };

export function headlessServiceOf({ node: { container, discovery }, needs }: Subject): string {
  const asked = discovery.find(({ dials }) => dials === 'pod')?.service;
  const fresh = `${container?.name ?? needs.app.replaceAll('_', '-')}-headless`;
  return container?.pod?.serviceName ?? asked ?? container?.pod?.headless?.name ?? fresh;
}

/** Erlang rejects a long name whose host has no dot. */
const composeHostOf = ({ node }: Subject, host: string): string =>
  node.distribution?.mode === 'long' && !host.includes('.') ? `${host}.internal` : host;

/** The `hostname` that a Compose service needs for a stable name, unless it has that one. */
export function hostnameLineOf(subject: Subject): string | false {
  const { container } = subject.node;
  const hostname = composeHostOf(subject, container?.hostname ?? container?.name ?? 'SERVICE');
  return subject.platform === 'compose' && hostname !== container?.hostname && `hostname: ${hostname}`;
}

/** The names that the nodes have once each has a stable one. */
export function stableNamesOf(subject: Subject): string {
  const { needs, node, peers, platform } = subject;
  const { name = platform === 'fly' ? 'APP' : 'NAME', pod } = node.container ?? {};
  return Array.from({ length: needs.members || (platform === 'compose' ? Math.max(2, peers.length) : 3) }, (_, index) => {
    const peer = platform === 'compose' ? peers[index] : undefined;
    if (peer?.identity.host === 'fixed' && peer.identity.base === 'fixed') return peer.identity.text;
    const hosts: Partial<Record<NonNullable<Subject['platform']>, string>> = {
      kubernetes: `${name}-${index}.${headlessServiceOf(subject)}.${pod?.namespace ?? 'NAMESPACE'}.svc.cluster.local`,
      fly: `ID${index + 1}.vm.${name}.internal`,
      compose: composeHostOf(subject, peer?.container?.hostname ?? peer?.container?.name ?? `${name}-${index + 1}`),
    };
    return `${needs.basename}@${hosts[platform ?? 'hosts'] ?? `host${index + 1}${node.name?.host === 'short' ? '' : '.example.com'}`}`;
  }).join();
}

/** Whether a Compose service has a `network_mode`, with which neither its name nor its `hostname` leads to it. */
export const sharesNetwork = ({ node }: Subject): boolean => node.container?.service?.networks.length === 0;

/** The step for those of these names that no Compose service has yet. */
export function newServicesOf(subject: Subject): string | false {
  if (sharesNetwork(subject))
    return 'The service has a `network_mode`, so nodes on one host share their address and ports. Give each a host of its own, or another name before the `@` and other ports.';
  const names = subject.platform === 'compose' ? stableNamesOf(subject).split(',').slice(subject.peers.length) : [];
  const hosts = joinWithAnd(names.map((name) => `\`${name.split('@')[1]}\``));
  return names.length > 0 && `Add a service with the \`hostname\` ${hosts}${names.length > 1 ? ', one for each' : ''}.`;
}

export const withDiscovery = 'Change discovery in the same deploy, so that it dials the new names.';

/** Whether the project keeps a discovery of its own, and the files do not show which names it dials. */
export const hasUnreadDiscovery = ({ needs, node: { discovery } }: Subject): boolean =>
  !needs.ownsDiscovery && (discovery.length === 0 || discovery.some(({ dials }) => dials === 'unknown'));

export const withUnreadDiscovery =
  'Netsplit cannot read your discovery: if a name changes, it must find the new names too, or be replaced, in the same deploy.';

/** Such nodes may be on any network, so the platform's own names and addresses may not suit them. */
export const hasUnreadNetwork = (subject: Subject): boolean =>
  hasUnreadDiscovery(subject) && subject.node.name !== undefined && subject.node.identity.host === 'unknown';

/** Names the node after its address, or with a name that outlasts a deploy. */
export function nameExamples(subject: Subject, form: 'address' | 'stable'): readonly Example[] {
  const { needs, node, platform } = subject;
  const { identity, startedBy, scriptIgnoredBy } = node;
  // An ECS task's hostname changes with its address.
  if (platform === 'ecs' && form === 'stable') return [];
  const isInCompose = platform === 'compose' && form === 'stable';
  const onFly = form === 'address' ? `\${FLY_PRIVATE_IP}` : `\${FLY_MACHINE_ID}.vm.\${FLY_APP_NAME}.internal`;
  const host = platform === 'fly' ? onFly : form === 'address' ? firstAddress : isInCompose ? '$(hostname)' : '$(hostname -f)';
  const hostname = isInCompose && hostnameLineOf(subject);
  const ofService = hostname ? [inManifest(subject, inService(subject, hostname))] : [];
  if (identity.base === 'fixed' && identity.text?.endsWith(isInCompose ? '@<container id>' : '@<FQDN>') && form === 'stable')
    return ofService;
  const name = `${needs.basename}@${host}`;
  const path = node.name?.path ?? scriptIgnoredBy;
  if (startedBy === 'mix')
    return [...ofService, { path, text: `# A shell must expand the name. Keep the other arguments.\nelixir --name "${name}" …` }];
  if (startedBy === 'distillery')
    return [
      ...ofService,
      {
        path: path ?? `${needs.root}rel/vm.args`,
        text: `# Set NODE_HOST to ${host} before the release starts.\n-name ${needs.basename}@\${NODE_HOST}`,
      },
    ];
  const text = lines(
    !isInCompose && node.distribution?.mode !== 'long' && 'export RELEASE_DISTRIBUTION=name',
    `export RELEASE_NODE="${name}"`,
  );
  return [...ofService, ...(node.name?.isInWrapper ? [{ path, text }] : scriptExamples(subject, text))];
}

/** Lines for the start script, and the line without which the image does not have that script. */
export function scriptExamples({ node: { script, scriptIgnoredBy, startedBy } }: Subject, text: string): readonly Example[] {
  if (startedBy !== 'release') return [{ text }];
  return [{ path: script, text }, ...(scriptIgnoredBy ? [{ path: scriptIgnoredBy, text: '# Before `mix release`:\nCOPY rel rel' }] : [])];
}

/** Says that the part of the node's name before the `@` changes with each deploy, at least on one branch of the start script. */
export function changingNameOf({ node }: Subject): { readonly place: FilePlace | undefined; readonly text: string } | undefined {
  const { name, identity, imageInName } = node;
  const changes = 'so the part before the `@` changes with each deploy.';
  if (identity.base === 'changing') return { place: name ?? node.container, text: `The node is named \`${identity.text}\`, ${changes}` };
  if (identity.base === 'fixed' || !imageInName) return undefined;
  return { place: imageInName, text: `Where this line runs, the name has the image’s id from \`FLY_IMAGE_REF\`, ${changes}` };
}
