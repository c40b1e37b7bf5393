/** Lists what a project's files leave open about the two names that must agree: the node's own, and the one that discovery dials. */
import type { Deployment, Discovery, Formation, HostKind, NodeName } from '../core/project/formation/model';
import { titleOf } from '../core/project/formation/rows';
import { backtickedName } from '../core/text/markdown';
import { joinWithAnd } from '../core/text/words';
import type { CannotTell } from './diagnosis';
import { probeCommandOn } from './probe-commands';

/** Returns undefined if, in every deployment with distribution, some discovery is shown to dial the node's name. */
export function whatIsMissing({ deployments }: Pick<Formation, 'deployments'>): CannotTell | undefined {
  const gaps = deployments.map(gapsOf);
  const first = deployments.find((_, index) => gaps[index]?.length);
  if (!first) return undefined;
  const missing = [...new Set(gaps.flat())].map((gap) => {
    const titles = deployments.filter((_, index) => gaps[index]?.includes(gap)).map(titleOf);
    return titles.length < deployments.length ? `${gap}. This applies to ${joinWithAnd(titles)}.` : `${gap}.`;
  });
  const unsetVariables = unsetVariablesOf(deployments);
  return {
    missing,
    ...(unsetVariables.length > 0 && { unsetVariables }),
    probe: probeCommandOn(first.release, first.platform.kind === 'unknown' ? undefined : first.platform.value),
  };
}

/** Returns the variables that discovery reads, if every strategy of every deployment lacks its own. */
function unsetVariablesOf(deployments: readonly Deployment[]): readonly string[] {
  const forPeers = deployments.flatMap(({ discovery }) => discovery).filter(({ mechanism }) => mechanism !== 'runners');
  const names = forPeers.flatMap(({ unsetVariable }) => unsetVariable ?? []);
  return names.length === forPeers.length ? [...new Set(names)] : [];
}

function gapsOf(deployment: Deployment): readonly string[] {
  const { nodeName, distribution, discovery } = deployment;
  if (distribution.kind !== 'unknown' && distribution.value === 'none') return [];
  const unnamed = whyNameIsUnknown(deployment);
  const name = unnamed === undefined && nodeName.kind !== 'unknown' ? nodeName.value : undefined;
  const active = discovery.filter(({ enabled }) => enabled.kind === 'unknown' || enabled.value);
  // FLAME connects a node to its runners, and not to its peers.
  const forPeers = active.filter(({ mechanism }) => mechanism !== 'runners');
  const open = (forPeers.length > 0 ? forPeers : active).map((each) => discoveryGaps(each, name));
  return [
    ...(unnamed === undefined ? [] : [`The node's name: ${unnamed}`]),
    ...(name && distribution.kind === 'unknown' ? [`Whether names are long or short: ${distribution.reason}`] : []),
    ...(active.length === 0
      ? [
          `What connects the nodes: ${discovery.length > 0 ? 'discovery is off in these files' : 'did not find the settings of a known discovery library'}`,
        ]
      : []),
    ...(open.some((gaps) => gaps.length === 0) ? [] : open.flat()),
  ];
}

function whyNameIsUnknown({ nodeName, platform }: Deployment): string | undefined {
  if (nodeName.kind === 'unknown') return nodeName.reason;
  if (nodeName.kind === 'default' && platform.kind === 'unknown')
    return 'did not find `RELEASE_NODE`, or a manifest that shows the environment';
  return undefined;
}

function discoveryGaps(discovery: Discovery, name: NodeName | undefined): readonly string[] {
  const { enabled, query, dials, isAnnounced } = discovery;
  const strategy = backtickedName(discovery.strategy);
  const unknownQuery = query?.kind === 'unknown' ? query.reason : undefined;
  const doubt = name && whyNameMayDiffer(discovery, name);
  return [
    enabled.kind === 'unknown' && enabled.reason !== unknownQuery && `Whether ${strategy} runs: ${enabled.reason}`,
    unknownQuery && `What ${strategy} looks up: ${unknownQuery}`,
    dials.kind === 'unknown' && !isAnnounced && `Which nodes ${strategy} connects to: ${dials.reason}`,
    name && doubt && `Whether ${strategy} reaches ${backtickedName(name.text)}: ${doubt}`,
  ].flatMap((gap) => gap || []);
}

/** The kind of host, with both IP versions as `address`. A variable such as `POD_IP` is taken at its word. */
function formOf({ host, hostKind }: NodeName): HostKind {
  return hostKind === 'ipv4' || hostKind === 'ipv6' || /^\$\{(?:\w+_)?IP(?:V[46]|_ADDR(?:ESS)?)?\}$/i.test(host) ? 'address' : hostKind;
}

function whyNameMayDiffer({ dials, hosts, isAnnounced }: Discovery, name: NodeName): string | undefined {
  const form = formOf(name);
  if (isAnnounced && form === 'loopback') return 'only nodes on the same machine can reach that host';
  if (dials.kind === 'unknown') return isAnnounced && form === 'unknown' ? 'the host is known only at run time' : undefined;
  const isSameForm = form !== 'unknown' && form === formOf(dials.value);
  const agrees = hosts
    ? hosts.some((each) => each === name.text || (isSameForm && /[<$]/.test(name.host) && each.startsWith(`${name.basename}@`)))
    : isSameForm && dials.value.basename === name.basename;
  return agrees
    ? undefined
    : `it connects to ${backtickedName(dials.value.text)}${hosts && hosts.length > 1 ? ` and ${hosts.length - 1} more` : ''}`;
}
