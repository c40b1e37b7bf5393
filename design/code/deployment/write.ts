/** Writes a plan into the draft of a project. Where a file is the user's, it records the lines to add instead. */
import { joinWithAnd } from '../../../core/text/words';
import type { Platform } from '../../decide/questions';
import { sampleSizeIn, withNamedMembers } from '../cluster-size';
import { addKeeper, discoveryChildFor, needsKeeper } from '../libcluster/discovery';
import { withLineBreaks } from '../line-breaks';
import type { Addition, InstallTarget } from '../recipe';
import { runtimeConfigOf } from '../release-config';
import { addProbeModule, probePathOf } from '../startup-probe/probe';
import type { CodeFile } from '../types';
import { hasDevelopmentTopology, lacksLibcluster, productionCodeOf, setsTopologies } from './existing';
import { type Cluster, isSet, type Layout } from './layout';
import type { Plan } from './plan';
import { keepsName, scriptLines } from './script';
import { isUnedited, stamped } from './stamp';
import { developmentSettings, literalNodes, nodesFromEnvironment, requiredCountIn, requiredNodes } from './topology';

const purpose = 'How the nodes find each other.';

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
  if (text !== undefined && target) draft.edit(runtime, withPlannedMembers(text, plan), 'The names of the members.');
  if (cluster.isStable && (target?.platform === 'kubernetes' || project.files.has(probePathOf(cluster.app))))
    addProbeModule(cluster.disks, install);
  let isPending = !target && project.files.has('mix.exs') && !cluster.listed && (cluster.isStable || (plan.isRequested && !cluster.kept));
  if (!target) draft.notes.push(...notesWithoutPlatform(plan, runtime, install));
  else if (cluster.kept?.dials === 'unknown' && !cluster.isStable)
    draft.notes.push('No start script was written, because the names that your discovery dials are not known.');
  else isPending = writeRelease(cluster, target.layout, target.platform, install);
  if (isPending || draft.manual.some((edit) => /RELEASE_(?:NODE|DIST)|CLUSTER_|proto_dist|kind:|hostname:|aliases:/.test(edit.text)))
    draft.notes.unshift(
      `The ${cluster.isStable ? 'members' : 'nodes'} cannot meet until the manual steps are done. Do them before you deploy.`,
    );
  if (!plan.isRequested && project.files.has('mix.exs')) draft.notes.push(...notesForWorkloads(cluster.disks));
  if (
    addition.configuration.some(({ text }) => text.includes('Cluster.Strategy.Epmd')) &&
    /^(?:[0-2]\.|3\.[0-2]\.|3\.3\.[0-2]$)/.test(project.locked?.libcluster ?? '')
  )
    draft.notes.push('Update libcluster to 3.3.3 or later. Before that, the `Epmd` strategy does not reconnect.');
  return addition;
}

/** `disks` has the variables of the stores' directories. */
export function notesForWorkloads(disks: readonly string[]): readonly string[] {
  const needs = joinWithAnd([
    'a node name that the members can reach',
    'the same list of members',
    ...disks.map((disk) => `its own \`${disk}\``),
  ]);
  const note = `Every workload that starts this release, such as a worker, now needs ${needs}. A migration that runs with \`eval\` does not.`;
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
  const append = (block: string) => `${draft.read(path)?.trimEnd() || 'import Config'}\n\n${block}`;
  if (addsDevelopment) {
    const development = `${withLineBreaks(developmentSettings(cluster.app))}\n`;
    if (!hasDevelopmentTopology(project)) draft.edit(path, append(development), 'How the nodes find each other in development.');
    draft.notes.push(
      'Production keeps `DNSCluster`, which connects nothing without a DNS query. So libcluster connects the nodes in `CLUSTER_NODES` in development, and has no topology elsewhere.',
    );
    return { ...library, configuration: [{ path, text: development }] };
  }
  if (kept) {
    if (isRequested) draft.notes.push(`The project’s ${kept.library === 'dns_cluster' ? '`DNSCluster`' : 'own discovery'} was kept.`);
    if (cluster.isStable && (kept.dials === 'unknown' || (kept.dials === 'list' && !cluster.listed)))
      draft.notes.push('Check that your discovery finds the members by their stable names.');
    if (kept.library !== 'libcluster' || (!isRequested && project.dependencies.includes('libcluster'))) return nothing;
    return mayAdd && !isElsewhere && needsKeeper(productionCodeOf(project)) ? { ...library, ...addKeeper(install) } : library;
  }
  if (unsuitable) {
    const isTopology = unsuitable.library === 'libcluster';
    const subject = isTopology ? 'The topology' : unsuitable.library === 'other' ? 'Your discovery' : '`DNSCluster`';
    const problem = `${subject}${unsuitable.path ? ` in \`${unsuitable.path}\`` : ''} finds nodes that are named after their IP address, but the members need stable names.`;
    if (isTopology || !mayAdd) {
      const start = 'Start `Cluster.Supervisor` with `Application.get_env(:libcluster, :topologies, [])`.';
      const isRead = /:libcluster,\s+:topologies/.test(productionCodeOf(project));
      draft.manual.push({
        path,
        text,
        what: `${problem} Remove it, and add ${isTopology && !lacksLibcluster(project) ? 'this one' : 'libcluster and this topology'}.${isRead ? '' : ` ${start}`}`,
      });
      return nothing;
    }
    // While the user's files name the nodes by address, `DNSCluster` is what connects them.
    const isRemoved = target !== undefined && !cluster.name && removeDnsCluster(install);
    draft.notes.push(
      `${problem} libcluster replaces it: remove its ${isRemoved || unsuitable.library === 'other' ? '' : 'child, '}settings and package${isRemoved ? '' : ', once the nodes have their new names'}.`,
    );
  }
  if (!mayAdd && !earlier) return nothing;
  if (earlier && earlier !== settings) draft.notes.push(`The new topology in \`${path}\` replaces the one that was generated before.`);
  if (!earlier && setsTopologies.test(productionCodeOf(project)))
    draft.notes.push('Remove your unused `:libcluster` topology, or the new `Cluster.Supervisor` starts it too.');
  draft.edit(path, earlier ? (draft.read(path) ?? '').replace(earlier, () => settings) : append(text), purpose);
  return { ...library, configuration: [{ path, text }] };
}

/** Removes the child where it is an item of its own that others follow, as Phoenix generates it. */
function removeDnsCluster({ draft, project }: InstallTarget): boolean {
  const child = /(?<=[,[]\n)(?: *#.*\n)* *\{DNSCluster,[^{}]*\},\n/;
  const path = project.supervisors?.find((one) => child.test(draft.read(one) ?? ''));
  if (path) draft.edit(path, (draft.read(path) ?? '').replace(child, ''), 'Replaces `DNSCluster`.');
  return path !== undefined;
}

/** Returns whether the nodes depend on one of its notes to meet. */
function writeRelease(cluster: Cluster, layout: Layout, platform: Platform, { draft, project }: InstallTarget): boolean {
  const { facts, name, kept, listed, deployed } = cluster;
  const { distribution, cookie, scriptIgnoredBy, container } = deployed[0] ?? {};
  const put = ({ path, text, what }: CodeFile, advice: string) => {
    const before = draft.read(path);
    if (before === undefined ? facts.paths.includes(path) : !isUnedited(before)) draft.manual.push({ path, text, what: advice });
    else draft.edit(path, stamped(text, platform), what);
  };
  const earlier = draft.read(facts.script);
  const lacksIpv6 = platform === 'fly' && productionCodeOf(project).includes('"ECTO_IPV6"') && !isSet(cluster, 'ECTO_IPV6');
  // An app that is launched reaches its database already, perhaps over IPv4.
  const setsIpv6 = lacksIpv6 && (!container || /^ *export ECTO_IPV6/m.test(earlier ?? ''));
  const script = scriptLines(cluster, layout, platform, setsIpv6);
  if (script) put({ path: facts.script, text: script, what: 'Sets the node up for discovery.' }, 'Add these lines at the end.');
  if (script && earlier === undefined) draft.notes.push('If anyone builds on Windows, add `*.sh.eex text eol=lf` to `.gitattributes`.');
  if (script && lacksIpv6 && !setsIpv6) draft.notes.push('If the database is on the private network of Fly.io, set `ECTO_IPV6=true`.');
  if (script && scriptIgnoredBy)
    draft.notes.push(
      `The start script has no effect with \`${scriptIgnoredBy}\` as it is. Copy \`rel\` before \`mix release\`, and start that release.`,
    );
  const isRenamed = name && !keepsName(cluster, layout, platform);
  const wanted = `discovery needs \`${isRenamed || name?.basename ? cluster.basename : 'NAME'}@${layout.host}\``;
  const cited = name && name.lines.length > 1 ? `, on lines ${joinWithAnd(name.lines.map(String))}` : '';
  const elsewhere = layout.marker ? ` If other platforms need it, keep it only where \`${layout.marker}\` is not set.` : '';
  if (isRenamed) draft.notes.push(`Remove the node name that \`${name.path}\` sets now${cited}: ${wanted}.${elsewhere}`);
  else if (name?.host === 'unknown' && !kept) draft.notes.push(`Check the node name that \`${name.path}\` computes: ${wanted}.`);
  if (distribution && script.includes('RELEASE_DISTRIBUTION'))
    draft.notes.push(
      `Remove the \`RELEASE_DISTRIBUTION\` or name flag that \`${distribution.path}\` sets now: it would override the new line.${elsewhere}`,
    );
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
  if (!cookie || (platform === 'fly' && !cookie.isSure)) draft.notes.push(layout.cookie);
  else if (!cookie.isSure) draft.notes.push(`Check that every node gets the same cookie: \`${cookie.path}\` does not show it.`);
  const affected = cluster.isStable || !layout.marker ? facts.nodes : deployed;
  const others = new Set(affected.flatMap(({ container: one }) => (one && one.path !== container?.path ? `\`${one.path}\`` : [])));
  const own = ['CLUSTER_NODES', kept?.variable ?? 'CLUSTER_SERVICE'].filter(
    (one) => script.includes(one) || (!kept && layout.isService && one !== 'CLUSTER_NODES'),
  );
  if (cluster.isStable && platform !== 'hosts') for (const path of facts.composePaths ?? []) others.add(`\`${path}\``);
  const effect = cluster.isStable ? 'it now needs stable names, members and disks too' : 'the same start script applies';
  if (script && others.size > 0) draft.notes.push(`The release also runs in ${joinWithAnd([...others])}, where ${effect}.`);
  if (platform === 'kubernetes' && own.length > 0)
    draft.notes.push(`In an environment whose Service has another name, set ${joinWithAnd(own.map((one) => `\`${one}\``))}.`);
  return Boolean(isRenamed || (script && scriptIgnoredBy) || layout.notes.some((note) => note.includes('CLUSTER_NODES')));
}

function notesWithoutPlatform({ cluster, settings, isRequested }: Plan, path: string, install: InstallTarget): readonly string[] {
  const [runtime, isProject] = [install.draft.read(path) ?? '', install.project.files.has('mix.exs')];
  const answer = 'answer “Where do the nodes run?” (`platform`)';
  if (!isRequested && !cluster.isStable && !isProject) return [];
  const production = cluster.kept || !(isRequested || isProject) ? '' : settings.slice(0, settings.indexOf('\nend'));
  const mixStart = cluster.deployed[0]?.mixStart;
  const naming = mixStart
    ? [`a name in \`${mixStart}\` (\`elixir --name ${cluster.basename}@ADDRESS --cookie COOKIE -S mix …\`)`]
    : ['`RELEASE_DISTRIBUTION=name`', `\`RELEASE_NODE=${cluster.basename}@ADDRESS\``];
  const steps = [
    sampleSizeIn(runtime) > 0 && `put the names of your nodes into each list of nodes in ${path}`,
    (production.includes('CLUSTER_NODES') || requiredCountIn(runtime) > 0) &&
      `set \`CLUSTER_NODES\` to the ${cluster.isStable ? `stable names of the ${cluster.members} members` : 'names of the nodes'}`,
    cluster.isStable && !cluster.name && !mixStart && 'give each node its name with `RELEASE_NODE` and `RELEASE_DISTRIBUTION`',
    cluster.kept?.dials === 'address' &&
      (cluster.name?.host ?? 'short') === 'short' &&
      `give each node the name that your discovery dials (${joinWithAnd(naming)})`,
    cluster.isStable && cluster.listed && `check the members, which come from your configuration (\`${cluster.listed.join(', ')}\`)`,
    cluster.kept?.dials === 'address' &&
      cluster.kept.variable !== undefined &&
      !isSet(cluster, cluster.kept.variable) &&
      `set \`${cluster.kept.variable}\` to a DNS name that has the address of every node`,
    production.includes('CLUSTER_DNS') && `set ${joinWithAnd(['`CLUSTER_DNS`', ...naming])}`,
    ...cluster.disks.map((disk) => `set \`${disk}\` to a persistent disk`),
  ].flatMap((step) => step || []);
  const until = cluster.isStable ? '' : 'Until then, each deployed node works alone on its own data. ';
  return [`${steps.length > 0 ? `For production, ${joinWithAnd(steps)}. ${until}` : ''}To get the deployment’s files, ${answer}.`];
}
