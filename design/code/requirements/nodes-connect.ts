import type { Discovery, FormationRemark } from '../../../core/libraries/release-setup';
import { backtickedName } from '../../../core/text/markdown';
import { joinWithAnd } from '../../../core/text/words';
import { block, headlessService, ipv6Line, recreating } from '../deployment/layout';
import { evaluating } from './commands';
import {
  hasUnreadDiscovery,
  hasUnreadNetwork,
  headlessServiceOf,
  nameExamples,
  namespaceField,
  newServicesOf,
  scriptExamples,
  stableNamesOf,
  type Variables,
  variablesExample,
  withDiscovery,
  withUnreadDiscovery,
} from './examples';
import { listsOtherNodes } from './listed-nodes';
import type { Example, Fault, Guide, Requirement, Subject } from './types';
import { isIntroduced } from './variables';

/** Doctor's remarks that other requirements cover, or that do not keep the nodes apart. */
const unrelated =
  /^cookie|^(?:name-changes-with-disk-state|image-ref-in-name|remote-without-proto-dist|fixed-port-shared|discovery-off|names-unknown)$/;

/** Doctor's remarks whose remedy is another name. */
const renaming = /^(?:short-names|host-differs|same-node-name|not-distributed)$/;

/** The action for a remark of doctor's, whose text says what to correct. */
export const correctIt = 'Correct that, so that the nodes connect.';

const meanings = {
  query: 'a DNS name that lists all nodes',
  hosts: 'the names of all nodes',
  basename: 'the part of the node names before the `@`',
  namespace: 'the namespace of the pods',
};

const placeOf = ({ path, line }: Discovery) => (path && line ? { path, line } : undefined);
const formFor = ({ needs }: Subject, { dials }: Discovery) => (dials === 'address' && needs.members === 0 ? 'address' : 'stable');

export const nodesConnect: Requirement = {
  text: 'The nodes find each other.',
  guide(subject) {
    const { main, remarks } = discoveryFor(subject);
    const [doubt] = remarks;
    const check = evaluating(subject, 'Node.list()', 'It must list the other nodes.');
    const lack = main && lackOf(main, subject);
    if (lack && !lack.cause) return { action: lack.action, reason: lack.reason, advice: lack.advice, examples: lack.examples, check };
    const action = 'Check that the nodes connect to each other.';
    return main && doubt
      ? { action, reason: doubt.text, check: doubt.confirm ?? check, examples: examplesFor(doubt, main, subject) }
      : { action, reason: 'A node that is not connected works alone.', check };
  },
  fault(subject) {
    const { node, needs } = subject;
    const { main, remarks } = discoveryFor(subject);
    if (!main) return undefined;
    const place = placeOf(main);
    if (needs.members > 0 && main.dials === 'address' && node.container)
      return {
        place,
        reason: 'This discovery finds only nodes that are named after their IP address, so it finds no member with a stable name.',
        action: 'Replace it with the topology for stable names, which the wizard shows as a change by hand.',
        examples: [],
      };
    const lack = node.discovery.some(({ runs, findsPeers }) => runs && findsPeers) ? undefined : lackOf(main, subject);
    const isNew = main.unset?.some(([variable]) => isIntroduced(subject, variable));
    const fault = remarks.find(({ confirm, id }) => !confirm || id === 'not-distributed');
    if (fault) {
      const service = remarks.find((one) => one !== fault && one.id === 'service-not-found');
      const examples = [fault, service].flatMap((one) => (one ? examplesFor(one, main, subject) : []));
      const action = isNew && lack && !lack.cause ? lack.action : correctIt;
      const advice = service?.text ?? (renaming.test(fault.id) && hasUnreadDiscovery(subject) && withUnreadDiscovery);
      return { place: fault.place, reason: fault.text, action, advice, examples };
    }
    if (lack && isNew) return { place, ...lack, need: 'change' };
    if (node.discovery.every(({ isUnstarted }) => isUnstarted))
      return {
        place,
        reason: 'No code starts `Cluster.Supervisor`, so this topology connects no nodes.',
        action: 'Start it in the supervision tree, with this topology.',
        advice: lack?.action,
        examples: lack?.examples ?? [],
      };
    if (lack && node.isComplete) return { place, ...lack, reason: 'This discovery lacks a setting, so it connects no nodes.' };
    if (main.dials !== 'list' || !listsOtherNodes(main.hosts ?? [], subject)) return undefined;
    return {
      place,
      reason: `Discovery dials \`${main.hosts?.[0]}\`, but the node is named \`${node.identity.text}\`, so the nodes never connect.`,
      action: 'Give each node a stable name.',
      advice: withDiscovery,
      examples: node.identity.host === 'fixed' || node.identity.host === 'pod' ? [] : nameExamples(subject, 'stable'),
    };
  },
};

/** The discovery that is meant for this deployment, and doctor's remarks other than those on another one. */
function discoveryFor(subject: Subject): { readonly main: Discovery | undefined; readonly remarks: readonly FormationRemark[] } {
  const { discovery, remarks } = subject.node;
  const decisive = decisiveOf(subject);
  // A list has no basename.
  const isOfOther = ({ id, place }: FormationRemark) =>
    (id === 'basename-differs' && decisive.every(({ dials }) => dials === 'list')) ||
    discovery.some((one) => !decisive.includes(one) && one.path === place.path && one.line === place.line);
  return {
    main: decisive.find(({ runs }) => runs) ?? decisive.find(({ library }) => library === 'libcluster') ?? decisive[0],
    remarks: remarks.filter((remark) => !unrelated.test(remark.id) && !isOfOther(remark)),
  };
}

/** Of several discoveries, those that are meant for this deployment. */
function decisiveOf({ node: { discovery, container }, needs }: Subject): readonly Discovery[] {
  // Discovery by address finds no member once the members have stable names.
  const byName = discovery.filter(({ dials }) => needs.members > 0 && dials !== 'address' && dials !== 'any');
  const fitting = discovery.filter(
    ({ findsPeers, service, library }) =>
      (findsPeers || (service && service === container?.pod?.headless?.name)) && (needs.members === 0 || library === 'libcluster'),
  );
  const announced = discovery.filter(({ dials }) => needs.members > 0 && dials === 'any');
  return [byName, fitting, announced].find((some) => some.length > 0) ?? discovery;
}

/** Whether the node's name has no address that others can dial. Doctor checks that only for a discovery that is on. */
const lacksAddress = ({ name, identity, distribution }: Subject['node']): boolean =>
  distribution?.mode === 'short' || name?.host === 'short' || name?.host === 'long' || /@(?:127\.|localhost$)/.test(identity.text ?? '');

/** The settings that discovery needs and that no file has. */
function lackOf(
  discovery: Discovery,
  subject: Subject,
): (Required<Pick<Guide, 'action' | 'reason' | 'examples'>> & Pick<Fault, 'advice' | 'cause'>) | undefined {
  const { node, peers, platform, needs } = subject;
  const { unset = [], dials } = discovery;
  const hasUsableDefault =
    dials === 'any' || dials === 'unknown' || (dials === 'list' && (node.identity.host === 'fixed' || discovery.hosts !== undefined));
  // Distillery can take its `vm.args` from any path, also from a mounted one.
  const isUnnamed = node.name
    ? unset.length > 0 && dials === 'address' && lacksAddress(node)
    : !hasUsableDefault && node.startedBy !== 'distillery';
  const byAddress = discovery.basename ? `\`${discovery.basename}@IP_ADDRESS\`` : 'a name with the node’s IP address';
  const nameForm = formFor(subject, discovery) === 'address' ? byAddress : 'a name that the others can reach';
  const needsLongNames = dials !== 'list' && node.startedBy === 'release' && node.distribution?.mode !== 'long';
  const lacksIpv6 = platform === 'fly' && !node.ipv6 && !hasUnreadNetwork(subject);
  const missing = [
    ...unset.map(([variable, option]) => `\`${variable}\` to ${meanings[option]}`),
    ...(isUnnamed
      ? [
          `${node.startedBy === 'release' ? '`RELEASE_NODE`' : 'the node’s name'}${node.name ? ` in ${backtickedName(node.name.path)}` : ''} to ${nameForm}`,
        ]
      : []),
    ...(isUnnamed && needsLongNames ? ['`RELEASE_DISTRIBUTION` to `name`'] : []),
  ];
  if (missing.length === 0 && !lacksIpv6) return undefined;
  // A Compose service's name lists only its own containers.
  const alias = platform === 'compose' && peers.length > 1 && unset.some(([, option]) => option === 'query') && 'nodes';
  const { name, pod } = node.container ?? {};
  const queries: Partial<Record<NonNullable<Subject['platform']>, string>> = {
    kubernetes: `${headlessServiceOf(subject)}${dials === 'pod' ? '' : `.${pod?.namespace ?? 'NAMESPACE'}.svc.cluster.local`}`,
    fly: `${name ?? 'APP'}.internal`,
    compose: alias || (name ?? 'SERVICE'),
  };
  const values = {
    query: queries[platform ?? 'hosts'] ?? 'DNS_NAME_OF_ALL_NODES',
    hosts: stableNamesOf(subject),
    basename: needs.basename,
    namespace: platform === 'kubernetes' ? namespaceField : 'NAMESPACE',
  };
  const variables: Variables = Object.fromEntries(unset.map(([variable, option]) => [variable, values[option]]));
  const network = node.container?.service?.networks[0] ?? 'default';
  // The examples for a store's names and members are under those requirements.
  const isShown = needs.ids.includes('member-list') && unset.every(([variable]) => variable === 'CLUSTER_NODES');
  const examples = [
    ...(unset.length > 0 && !isShown
      ? [variablesExample(subject, variables, alias && block('networks', block(network, `aliases: [${alias}]`)))]
      : []),
    ...(isUnnamed && !needs.ids.includes('stable-name') ? nameExamples(subject, formFor(subject, discovery)) : []),
    ...(lacksIpv6 ? scriptExamples(subject, ipv6Line) : []),
  ];
  const isImplied = isShown && unset.length > 0 && examples.length === 0;
  return {
    action: [missing.length > 0 && `Set ${joinWithAnd(missing)}.`, lacksIpv6 && 'Run distribution over IPv6.'].filter(Boolean).join(' '),
    reason: 'Otherwise this discovery connects no nodes.',
    advice: !isShown && unset.some(([, option]) => option === 'hosts') && newServicesOf(subject),
    examples,
    cause: isImplied ? 'member-list' : undefined,
  };
}

function examplesFor({ id }: FormationRemark, discovery: Discovery, subject: Subject): readonly Example[] {
  const { container } = subject.node;
  if (id === 'ipv6-without-proto-dist') return scriptExamples(subject, ipv6Line);
  if (renaming.test(id) && !subject.needs.ids.includes('stable-name')) return nameExamples(subject, formFor(subject, discovery));
  if (!/^service-not-(?:headless|found)$/.test(id) || !container?.pod) return [];
  const { pod, name = 'NAME', path } = container;
  const service = id === 'service-not-found' ? (discovery.service ?? headlessServiceOf(subject)) : `${name}-headless`;
  const comment =
    id === 'service-not-found'
      ? '# Only if no Service of this name exists yet.\n'
      : `# Let discovery name this second Service.\n${pod.serviceName && discovery.dials === 'pod' ? `# Change \`serviceName\` to it too.\n# ${recreating('that field')}\n` : ''}`;
  return [{ path, text: `---\n${comment}${headlessService(service, pod.namespace, pod.labels ?? { LABEL: 'OF_THE_PODS' })}` }];
}
