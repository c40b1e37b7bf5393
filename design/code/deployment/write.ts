/** Writes a plan into the draft of a project. Where a file is the user's, it records the lines to add instead. */
import { joinWithAnd } from '../../../core/text/words';
import type { Platform } from '../../decide/questions';
import { sampleSizeIn, withNamedMembers } from '../cluster-size';
import { addKeeper, discoveryChild, needsKeeper } from '../libcluster/discovery';
import type { Addition, InstallTarget } from '../recipe';
import { runtimeConfigOf } from '../release-config';
import type { CodeFile } from '../types';
import { productionCodeOf } from './existing';
import { type Cluster, isSet, type Layout } from './layout';
import type { Plan } from './plan';
import { keepsName, scriptLines } from './script';
import { isUnedited, stamped } from './stamp';
import { literalNodes } from './topology';

const purpose = 'How the nodes find each other.';

/** Replaces the sample members in a configuration with those of the plan. */
export function withPlannedMembers(text: string, { cluster: { listed }, target }: Plan): string {
  const members = target?.layout.members ?? (listed && (() => literalNodes(listed)));
  return members ? withNamedMembers(text, members) : text;
}

export function writeDeployment(plan: Plan, install: InstallTarget): Addition {
  const { draft, project } = install;
  const { cluster, target } = plan;
  const runtime = runtimeConfigOf(project);
  const addition = writeDiscovery(plan, runtime, install);
  const text = draft.read(runtime);
  if (text !== undefined) draft.edit(runtime, withPlannedMembers(text, plan), 'The names of the members.');
  if (!target) draft.notes.push(...notesWithoutPlatform(plan, draft.read(runtime) ?? '', project.files.has('mix.exs')));
  else if (cluster.kept?.dials === 'unknown' && !cluster.isStable)
    draft.notes.push('No start script was written, because the names that your discovery dials are not known.');
  else writeRelease(cluster, target.layout, target.platform, install);
  return addition;
}

function writeDiscovery(plan: Plan, path: string, install: InstallTarget): Addition {
  const { cluster, settings, earlier, unsuitable, isRequested, target } = plan;
  const { draft, project } = install;
  const { kept } = cluster;
  const text = `${settings}\n`;
  const nothing: Addition = { pieces: [], children: [], needs: [], configuration: [] };
  // In an umbrella, the shared settings may be for the supervisor of another application.
  const isElsewhere = cluster.facts.root !== '' && (kept ?? earlier) !== undefined;
  const mayAdd = isRequested || target !== undefined;
  const library = {
    ...nothing,
    ...(mayAdd && { needs: ['libcluster'], children: isElsewhere ? [] : [discoveryChild] }),
  };
  if (kept) {
    if (isRequested) draft.notes.push(`The project’s ${kept.library === 'dns_cluster' ? '`DNSCluster`' : 'own discovery'} was kept.`);
    if (cluster.isStable && kept.dials === 'unknown')
      draft.notes.push('Check that your discovery finds the members by their stable names.');
    if (kept.library !== 'libcluster' || (!isRequested && project.dependencies.includes('libcluster'))) return nothing;
    return mayAdd && !isElsewhere && needsKeeper(productionCodeOf(project)) ? { ...library, ...addKeeper(install) } : library;
  }
  if (unsuitable) {
    const isTopology = unsuitable.library === 'libcluster';
    const problem = `${isTopology ? 'Your topology' : '`DNSCluster`'} finds only nodes that are named after their IP address, but the members need stable names.`;
    if (isTopology || !mayAdd) {
      draft.manual.push({ path, text, what: `${problem} Replace it with ${isTopology ? 'this one' : 'libcluster and this topology'}.` });
      return nothing;
    }
    // While the user's files name the nodes by address, `DNSCluster` is what connects them.
    const isRemoved = target !== undefined && !cluster.name && removeDnsCluster(install);
    draft.notes.push(`${problem} libcluster replaces it: remove its ${isRemoved ? '' : 'child, '}query and package.`);
  }
  if (!mayAdd && !earlier) return nothing;
  if (earlier && earlier !== settings) draft.notes.push(`The new topology in \`${path}\` replaces the one that was generated before.`);
  const before = draft.read(path) ?? 'import Config\n';
  draft.edit(path, earlier ? before.replace(earlier, () => settings) : `${before.trimEnd() || 'import Config'}\n\n${text}`, purpose);
  return { ...library, configuration: [{ path, text }] };
}

/** Removes the child where it is an item of its own that others follow, as Phoenix generates it. */
function removeDnsCluster({ draft, project }: InstallTarget): boolean {
  const child = /(?<=[,[]\n)(?: *#.*\n)* *\{DNSCluster,[^{}]*\},\n/;
  const path = project.supervisors?.find((one) => child.test(draft.read(one) ?? ''));
  if (path) draft.edit(path, (draft.read(path) ?? '').replace(child, ''), 'Replaces `DNSCluster`.');
  return path !== undefined;
}

function writeRelease(cluster: Cluster, layout: Layout, platform: Platform, { draft }: InstallTarget): void {
  const { facts, name, kept, listed } = cluster;
  const put = ({ path, text, what }: CodeFile, advice: string) => {
    const before = draft.read(path);
    if (before === undefined ? facts.paths.includes(path) : !isUnedited(before)) draft.manual.push({ path, text, what: advice });
    else draft.edit(path, stamped(text, platform), what);
  };
  const script = scriptLines(cluster, layout, platform);
  if (script) put({ path: facts.script, text: script, what: 'Sets the node up for discovery.' }, 'Add these lines at the end.');
  if (name && !keepsName(cluster, layout, platform))
    draft.notes.push(`Remove the node name that \`${name.path}\` sets now: discovery needs \`${cluster.basename}@${layout.host}\`.`);
  for (const manifest of layout.manifests) put(manifest, 'Add this as a further document.');
  draft.manual.push(...layout.manual.filter(({ text }) => text !== ''));
  draft.notes.push(...layout.notes);
  if (kept?.dials === 'address' && kept.variable && !layout.query && !isSet(cluster, kept.variable))
    draft.notes.push(`Set \`${kept.variable}\` to a DNS name that has the address of every node.`);
  const stray = listed?.find((node) => layout.stableHosts?.test(node.replace(/.*@/, '')) === false);
  if (stray && (cluster.isStable || kept?.dials === 'list'))
    draft.notes.push(
      `The configuration lists \`${stray}\`, but the nodes will be named \`${cluster.basename}@${layout.host}\`. Change the list. A member’s data does not follow it to a new name.`,
    );
  if (!isSet(cluster, 'RELEASE_COOKIE')) draft.notes.push(layout.cookie);
}

function notesWithoutPlatform({ cluster, settings, isRequested, earlier }: Plan, runtime: string, isProject: boolean): readonly string[] {
  const answer = 'answer `platform` (`kubernetes`, `fly` or `hosts`)';
  if (!isRequested && !cluster.isStable)
    return isProject ? [`Nothing connects the nodes yet, so each works alone on its own data. To get discovery, ${answer}.`] : [];
  const production = cluster.kept || !(isRequested || earlier) ? '' : settings.slice(0, settings.indexOf('\nend'));
  const steps = [
    sampleSizeIn(runtime) > 0 && 'put the names of your nodes into each list of nodes in config/runtime.exs',
    production.includes('CLUSTER_NODES') && 'set `CLUSTER_NODES` to the names of the nodes',
    production.includes('CLUSTER_DNS') &&
      `set \`CLUSTER_DNS\`, \`RELEASE_DISTRIBUTION=name\` and \`RELEASE_NODE=${cluster.basename}@ADDRESS\``,
    ...cluster.disks.map((disk) => `set \`${disk}\` to a persistent disk`),
  ].flatMap((step) => step || []);
  return [`${steps.length > 0 ? `For production, ${joinWithAnd(steps)}. ` : ''}To get the deployment’s files, ${answer}.`];
}
