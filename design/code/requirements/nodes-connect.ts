import type { Discovery, FormationRemark } from '../../../core/libraries/release-setup';
import { joinWithAnd } from '../../../core/text/words';
import { block, headlessService, ipv6Line } from '../deployment/layout';
import { evaluating } from './commands';
import {
  headlessServiceOf,
  nameExamples,
  namespaceField,
  recreating,
  scriptExamples,
  stableNamesOf,
  type Variables,
  variablesExample,
  withDiscovery,
} from './examples';
import { listsOwnNodes } from './listed-nodes';
import type { Example, Requirement, Subject, Verdict } from './types';

/** Doctor's remarks that other requirements cover, or that do not keep the nodes apart. */
const unrelated = /^cookie|^(?:name-changes-with-disk-state|image-ref-in-name|remote-without-proto-dist|discovery-off|names-unknown)$/;

const placeOf = ({ path, line }: Discovery) => (path && line ? { path, line } : undefined);
const formFor = ({ needs }: Subject, { dials }: Discovery) => (dials === 'address' && needs.members === 0 ? 'address' : 'stable');

export const nodesConnect: Requirement = {
  text: 'The nodes find each other.',
  judge(subject) {
    const { node, needs } = subject;
    const check = evaluating(subject, 'Node.list()', 'It must list the other nodes.');
    const discoveries = decisiveOf(subject);
    const isOfOther = ({ place }: FormationRemark) =>
      node.discovery.some((one) => !discoveries.includes(one) && one.path === place.path && one.line === place.line);
    const remarks = node.remarks.filter((remark) => !unrelated.test(remark.id) && !isOfOther(remark));
    const main = discoveries.find(({ runs }) => runs) ?? discoveries.find(({ library }) => library === 'libcluster') ?? discoveries[0];
    if (!main) return { status: 'unknown', reason: 'Netsplit found no discovery in the files that it reads.', check };
    const place = placeOf(main);
    if (needs.members > 0 && main.dials === 'address' && node.container)
      return {
        status: 'not-met',
        place,
        reason: 'This discovery finds only nodes that are named after their IP address, so it finds no member with a stable name.',
        advice: `Replace it with the topology for stable names, which the wizard shows as a change by hand.`,
      };
    const fault = remarks.find(({ confirm, id }) => !confirm || id === 'not-distributed');
    if (fault) {
      const service = remarks.find((one) => one !== fault && one.id === 'service-not-found');
      const examples = [fault, service].flatMap((one) => (one ? examplesFor(one, main, subject) : []));
      return { status: 'not-met', place: fault.place, reason: fault.text, ...(service && { advice: service.text }), examples };
    }
    const working = discoveries.find((one) => connects(one, subject));
    const [doubt] = remarks;
    if (working && !doubt) return { status: 'met', place: placeOf(working), reason: 'Discovery dials the names that the nodes have.' };
    const lack = working ? undefined : lackOf(main, subject);
    if (lack) return { place, ...lack, ...(lack.status === 'unknown' && { check }) };
    if (main.dials === 'list' && listsOwnNodes(main.hosts ?? [], subject) === false)
      return {
        status: 'not-met',
        place,
        reason: `Discovery dials \`${main.hosts?.[0]}\`, but the node is named \`${node.identity.text}\`, so the nodes never connect.`,
        advice: `Give each node a stable name. ${withDiscovery}`,
        examples: node.identity.host === 'fixed' || node.identity.host === 'pod' ? [] : nameExamples(subject, 'stable'),
      };
    if (doubt)
      return {
        status: 'unknown',
        place: doubt.place,
        reason: doubt.text,
        check: doubt.confirm ?? check,
        examples: examplesFor(doubt, main, subject),
      };
    const open = main.runs
      ? `this discovery reaches ${node.identity.text ? `\`${node.identity.text}\`` : 'the nodes'}`
      : 'this discovery runs in production';
    return { status: 'unknown', place, reason: `Netsplit cannot tell from the files that it reads whether ${open}.`, check };
  },
};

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

function connects({ runs, findsPeers, dials, hosts = [] }: Discovery, subject: Subject): boolean {
  const { node, peers, platform } = subject;
  if (!runs || !(node.container || platform === 'fly')) return false;
  const networks = node.container?.service?.networks;
  if (networks && !networks.some((name) => peers.every(({ container }) => container?.service?.networks.includes(name)))) return false;
  if (dials !== 'list') return findsPeers === true && (platform !== 'compose' || peers.length === 1);
  const resolves = ({ container, identity }: Subject['node']) =>
    container?.pod ? container.pod.headless !== undefined : [container?.name, container?.hostname].includes(identity.text?.split('@')[1]);
  return hosts.length > 1 && listsOwnNodes(hosts, subject) === true && peers.every(resolves);
}

/** The settings that discovery needs and that no file has. Only where the files show the whole environment is that a fault. */
function lackOf(discovery: Discovery, subject: Subject): Verdict | undefined {
  const { node, peers, platform, needs } = subject;
  const { unset = [], dials } = discovery;
  const hasUsableDefault =
    dials === 'any' || dials === 'unknown' || (dials === 'list' && (node.identity.host === 'fixed' || discovery.hosts !== undefined));
  const isUnnamed = !node.name && !hasUsableDefault;
  const byAddress = discovery.basename ? `of the form \`${discovery.basename}@IP_ADDRESS\`` : 'with the node’s IP address';
  const nameForm = formFor(subject, discovery) === 'address' ? byAddress : 'that it can dial';
  const needsLongNames = dials !== 'list' && node.startedBy === 'release' && node.distribution?.mode !== 'long';
  const lacksIpv6 = platform === 'fly' && !node.ipv6;
  const missing = [
    ...unset.map(([variable]) => `\`${variable}\``),
    ...(isUnnamed ? [`a ${node.startedBy === 'release' ? '`RELEASE_NODE`' : 'node name'} ${nameForm}`] : []),
    ...(isUnnamed && needsLongNames ? ['`RELEASE_DISTRIBUTION=name`'] : []),
    ...(lacksIpv6 ? ['IPv6'] : []),
  ];
  if (missing.length === 0) return undefined;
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
  const one = missing.length === 1 ? 'it' : 'them';
  const lacking = node.isComplete ? `No file sets ${one}, so` : `Netsplit did not find ${one} in the files that it reads. Without ${one},`;
  // The examples for a store's names and members are under those requirements.
  const isShown = needs.ids.includes('member-list') && unset.every(([variable]) => variable === 'CLUSTER_NODES');
  const examples = [
    ...(unset.length > 0 && !isShown
      ? [variablesExample(subject, variables, alias && block('networks', block(network, `aliases: [${alias}]`)))]
      : []),
    ...(isUnnamed && !needs.ids.includes('stable-name') ? nameExamples(subject, formFor(subject, discovery)) : []),
    ...(lacksIpv6 ? scriptExamples(subject, ipv6Line) : []),
  ];
  return {
    status: node.isComplete ? 'not-met' : 'unknown',
    reason: `Discovery needs ${joinWithAnd(missing)}. ${lacking} this discovery connects no nodes.`,
    advice: examples.length > 0 ? `Set ${one} for every node.` : 'Meet the requirements on the members’ names and their list.',
    examples,
  };
}

function examplesFor({ id }: FormationRemark, discovery: Discovery, subject: Subject): readonly Example[] {
  const { container } = subject.node;
  if (id === 'ipv6-without-proto-dist') return scriptExamples(subject, ipv6Line);
  if (/^(?:short-names|host-differs|same-node-name|not-distributed)$/.test(id) && !subject.needs.ids.includes('stable-name'))
    return nameExamples(subject, formFor(subject, discovery));
  if (!/^service-not-(?:headless|found)$/.test(id) || !container?.pod) return [];
  const { pod, name = 'NAME', path } = container;
  const service = id === 'service-not-found' ? (discovery.service ?? headlessServiceOf(subject)) : `${name}-headless`;
  const comment =
    id === 'service-not-found'
      ? ''
      : `# Let discovery name this second Service.\n${pod.serviceName && discovery.dials === 'pod' ? `# Change \`serviceName\` to it too.\n# ${recreating('that field')}\n` : ''}`;
  return [{ path, text: `---\n${comment}${headlessService(service, pod.namespace, pod.labels ?? { LABEL: 'OF_THE_PODS' })}` }];
}
