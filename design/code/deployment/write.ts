/** Writes a plan into the draft of a project. It changes no start script or manifest of the user's. */

import { parentOf } from '../../../core/elixir/facts';
import { isAlias, tupleItems } from '../../../core/elixir/ir';
import { childListOf } from '../../../core/project/additions/child-list';
import { backtickedName } from '../../../core/text/markdown';
import { joinWithAnd } from '../../../core/text/words';
import type { Platform } from '../../decide/questions';
import { withNamedMembers } from '../cluster-size';
import { addSettings } from '../config-file';
import { addKeeper, crashingStrategy, discoveryChildFor } from '../libcluster/discovery';
import type { Addition, InstallTarget } from '../recipe';
import { runtimeConfigOf } from '../release-config';
import { addProbeModule, probePathOf } from '../startup-probe/probe';
import { withLineBreaks } from '../syntax';
import type { CodeFile } from '../types';
import { hasDevelopmentTopology, lacksLibcluster, readsTopologies, setsTopologies, startsInProduction, variablesOf } from './existing';
import { type Cluster, isSet, type Layout } from './layout';
import type { Plan } from './plan';
import { scriptLines } from './script';
import { isUnedited, stamped } from './stamp';
import { developmentSettings, literalNodes, nodesFromEnvironment, requiredNodes } from './topology';

/** Replaces the sample members in a configuration with those of the plan. */
export function withPlannedMembers(text: string, { cluster: { listed, isStable, members, nodes }, target }: Plan): string {
  if (listed && !target?.layout.names) return withNamedMembers(text, literalNodes(listed));
  // The Machines of Fly.io have no names before their first start.
  return target || isStable
    ? withNamedMembers(text, target?.platform === 'fly' ? nodesFromEnvironment : requiredNodes(members || nodes))
    : text;
}

export function writeDeployment(plan: Plan, install: InstallTarget): Addition {
  const { draft, project } = install;
  const { cluster, target } = plan;
  const runtime = runtimeConfigOf(project);
  const addition = writeDiscovery(plan, runtime, install);
  const text = draft.read(runtime);
  if (text !== undefined && target) draft.edit(runtime, withPlannedMembers(text, plan), 'Lists the members’ node names.');
  const isAskedFor = plan.addsStore && project.files.has('mix.exs');
  if (cluster.isStable && (isAskedFor || target?.platform === 'kubernetes' || project.files.has(probePathOf(cluster.app))))
    addProbeModule(cluster.disks, install);
  // If the names that a discovery dials are not known, any name could be the wrong one.
  if (target && (cluster.kept?.dials !== 'unknown' || cluster.isStable)) writeRelease(cluster, target.layout, target.platform, install);
  const elsewhere = target?.platform === 'hosts' ? [] : cluster.facts.composePaths;
  if (!plan.isRequested && project.files.has('mix.exs')) draft.note('deploy', ...notesForWorkloads(cluster.disks, elsewhere));
  if (
    addition.configuration.some(({ text }) => text.includes('Cluster.Strategy.Epmd')) &&
    /^(?:[0-2]\.|3\.[0-2]\.|3\.3\.[0-2]$)/.test(project.locked?.libcluster ?? '')
  )
    draft.note('deploy', 'Update libcluster to 3.3.3 or later. Before that, the `Epmd` strategy does not reconnect.');
  return addition;
}

/** `disks` has the variables of the stores' directories, and `paths` the further files that start the release. */
export function notesForWorkloads(disks: readonly string[], paths: readonly string[] = []): readonly string[] {
  const needs = joinWithAnd([
    'a node name that the members can reach',
    'the same list of members',
    ...disks.map((disk) => `its own \`${disk}\``),
  ]);
  const examples = ['a worker', ...new Set(paths.map((path) => `a service in ${backtickedName(path)}`))].join(' or ');
  const note = `Every workload that starts this release, such as ${examples}, now needs ${needs}. So do Mix tasks with \`MIX_ENV=prod\`, even during builds. A migration with \`eval\` does not.`;
  return disks.length > 0 ? [note] : [];
}

function writeDiscovery(plan: Plan, path: string, install: InstallTarget): Addition {
  const { cluster, settings, earlier, unsuitable, addsDevelopment, isRequested, target } = plan;
  const { draft, project } = install;
  const { kept } = cluster;
  const text = `${settings}\n`;
  const nothing: Addition = { pieces: [], children: [], needs: [], configuration: [] };
  // In an umbrella, the shared settings may be for the supervisor of another application.
  const isElsewhere =
    cluster.facts.root !== '' &&
    !lacksLibcluster(project) &&
    (hasDevelopmentTopology(project) || (!addsDevelopment && (kept ?? earlier) !== undefined));
  const mayAdd = isRequested || target !== undefined || project.files.has('mix.exs');
  const library = {
    ...nothing,
    ...(mayAdd && !isElsewhere && { needs: ['libcluster'], children: [discoveryChildFor(project)] }),
  };
  if (addsDevelopment) {
    const development = `${withLineBreaks(developmentSettings(cluster.app))}\n`;
    if (!hasDevelopmentTopology(project))
      addSettings(draft, path, development, 'Connects the nodes in development. Production keeps `DNSCluster`.');
    return { ...library, configuration: [{ path, text: development }] };
  }
  if (kept) {
    if (kept.library !== 'libcluster' || (!isRequested && project.dependencies.includes('libcluster'))) return nothing;
    return mayAdd && !isElsewhere && startsInProduction(project, crashingStrategy) ? { ...library, ...addKeeper(install) } : library;
  }
  if (unsuitable) {
    const isTopology = unsuitable.library === 'libcluster';
    const subject = isTopology ? 'The topology' : unsuitable.library === 'other' ? 'Your discovery' : '`DNSCluster`';
    const problem = `${subject}${unsuitable.path ? ` in ${backtickedName(unsuitable.path)}` : ''} finds nodes that are named after their IP address, but the members need stable names.`;
    if (isTopology || !mayAdd) {
      const start = 'Start `Cluster.Supervisor` with `Application.get_env(:libcluster, :topologies, [])`.';
      const isRead = readsTopologies(project);
      const when = target?.platform === 'fly' && !cluster.listed ? ' Keep the old one until the deploy that sets `CLUSTER_NODES`.' : '';
      draft.manual.push({
        path,
        text,
        what: `${problem} Remove it, and add ${isTopology && !lacksLibcluster(project) ? 'this one' : 'libcluster and this topology'}.${isRead ? '' : ` ${start}`}${when}`,
      });
      return nothing;
    }
    // While the user's files name the nodes by address, `DNSCluster` is what connects them.
    const isRemoved = target !== undefined && !cluster.name && removeDnsCluster(install);
    draft.note(
      'deploy',
      `${problem} libcluster replaces it: remove its ${isRemoved || unsuitable.library === 'other' ? '' : 'child, '}settings and package${isRemoved ? '' : ', once the nodes have their new names'}.`,
    );
  }
  if (!mayAdd && !earlier) return nothing;
  if (!earlier && setsTopologies(project))
    draft.note('deploy', 'Remove your unused `:libcluster` topology, or the new `Cluster.Supervisor` starts it too.');
  if (earlier)
    draft.edit(
      path,
      (draft.read(path) ?? '').replace(earlier, () => settings),
      'Replaces the topology that was generated before.',
    );
  else addSettings(draft, path, text, 'Configures node discovery.');
  return { ...library, configuration: [{ path, text }] };
}

/** Removes the child where it is an item of its own that others follow, as Phoenix generates it. */
function removeDnsCluster({ draft, project }: InstallTarget): boolean {
  const files = (project.supervisors ?? []).flatMap((path) => draft.factsOf(path) ?? []);
  const children = childListOf(files);
  // Unless its replacement has a certain place, the project would be left without discovery.
  if (!children || children.doubt) return false;
  for (const file of files) {
    const child = file.exprs.find((e) => isAlias(tupleItems(e)[0], 'DNSCluster'));
    const list = child && parentOf(file, child);
    if (!child || list?.kind !== 'list' || list.items.at(-1) === child || !file.text.startsWith(',\n', child.range.end)) continue;
    // Its comments go with it.
    const start = file.text.indexOf('\n', list.items[list.items.indexOf(child) - 1]?.range.end ?? list.range.start);
    if (start > child.range.start) continue;
    draft.apply(file.path, { range: { start, end: child.range.end + 1 }, newText: '' }, 'Replaces `DNSCluster`.');
    return true;
  }
  return false;
}

/** Creates the files that the project lacks, and updates the wizard's own unedited ones. */
function writeRelease(cluster: Cluster, layout: Layout, platform: Platform, { draft, project }: InstallTarget): void {
  const { facts, deployed } = cluster;
  const { scriptIgnoredBy, startedBy = 'release', container } = deployed[0] ?? {};
  const put = ({ path, text, what }: CodeFile): void => {
    const before = draft.read(path);
    if (before === undefined ? facts.paths.includes(path) : !isUnedited(before)) return;
    const content = stamped(text, platform);
    if (!facts.ignoredPaths?.includes(path)) draft.edit(path, content, what);
    else if (content !== before) draft.manual.push({ path, text: content, what: `${what} Git ignores this file, so write it yourself.` });
  };
  const earlier = draft.read(facts.script);
  const lacksIpv6 = platform === 'fly' && variablesOf(project).includes('ECTO_IPV6') && !isSet(cluster, 'ECTO_IPV6');
  // An app that is launched reaches its database already, perhaps over IPv4.
  const setsIpv6 = lacksIpv6 && (!container || /^ *export ECTO_IPV6/m.test(earlier ?? ''));
  const script = startedBy === 'release' && !scriptIgnoredBy ? scriptLines(cluster, layout, platform, setsIpv6, earlier) : '';
  if (script) put({ path: facts.script, text: script, what: 'Sets the node up for discovery.' });
  if (script && earlier === undefined) {
    draft.note('code', 'If anyone builds on Windows, add `*.sh.eex text eol=lf` to `.gitattributes`.');
    if (lacksIpv6 && !setsIpv6) draft.note('deploy', 'If the database is on the private network of Fly.io, set `ECTO_IPV6=true`.');
  }
  for (const manifest of layout.manifests ?? []) put(manifest);
  draft.note('deploy', ...(layout.notes ?? []));
  const written = (layout.manifests ?? []).filter(({ path }) => draft.read(path) !== project.files.get(path));
  if (written.length > 0)
    draft.note('deploy', `When you deploy, apply ${joinWithAnd(written.map(({ path }) => backtickedName(path)))} to the cluster.`);
}
