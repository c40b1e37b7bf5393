import { joinWithAnd } from '../../../core/text/words';
import { block, directoryFor, diskOwner, lines, recreating, volumeClaim } from '../deployment/layout';
import { onNode } from './commands';
import { inManifest, inService, podTemplate, variableLines } from './examples';
import type { Guide, Requirement, Subject } from './types';
import { isInNoFile } from './variables';

const isBelow = (directory: string, volume: string): boolean =>
  !directory.includes('..') && `${directory}/`.startsWith(volume.replace(/\/?$/, '/'));

const namesOf = (disks: readonly string[]): string => joinWithAnd(disks.map((disk) => `\`${disk}\``));

/** The directories that no file puts on a volume of the node's own. */
const openDisksOf = ({ node: { container, directories }, needs }: Subject): readonly string[] =>
  needs.disks.filter((disk) => !container?.volumes.some((volume) => isBelow(directories[disk] ?? '', volume)));

export const ownDisk: Requirement = {
  text: 'Each member has a disk of its own that outlives a deploy.',
  isForMembers: true,
  guide(subject) {
    const { node, needs } = subject;
    const open = openDisksOf(subject);
    const directory = node.directories[open[0] ?? needs.disks[0] ?? ''];
    const expect = 'It must show a persistent disk that no other member has.';
    return {
      action: `${open.length > 0 ? `Set ${namesOf(open)} to a directory` : 'Keep the store’s directory'} on a persistent, writable disk, one for each member.`,
      reason: 'A member that loses its disk loses its data.',
      check: directory ? { command: onNode(subject, `df ${directory}`), expect } : undefined,
      ...(open.length > 0 && remedyFor(subject, open)),
    };
  },
  fault(subject) {
    const { container: place, directories } = subject.node;
    const open = openDisksOf(subject);
    const unset = open.filter((disk) => isInNoFile(subject, disk));
    if (unset.length > 0) return { place, need: 'boot', reason: `The release does not boot without ${namesOf(unset)}.` };
    if (!place || place.hasUnknownVolumes || place.isOpen) return undefined;
    if (place.volumes.length === 0) return { place, reason: 'The node has no volume of its own, so its data may not outlive a deploy.' };
    const outside = open.find((disk) => directories[disk]);
    const reason = `\`${outside}\` is \`${directories[outside ?? '']}\`, which is not on the node’s own volume, so a deploy can erase its data.`;
    return outside ? { place, reason } : undefined;
  },
};

function remedyFor(subject: Subject, disks: readonly string[]): Pick<Guide, 'advice' | 'examples'> {
  const { node, needs, platform } = subject;
  const { name = 'SERVICE', volumes = [], pod } = node.container ?? {};
  // A Compose service's other volumes may hold anything, such as the sources.
  const own = platform === 'compose' ? undefined : volumes[0];
  const volume = own ?? (platform === 'fly' ? '/data' : '/member-data');
  const variables = variableLines(subject, Object.fromEntries(disks.map((disk) => [disk, directoryFor(disk, volume)])));
  const remedy = (advice: string | false, text: string) => ({ advice, examples: [inManifest(subject, text)] });
  // The files do not show what else the project does with a volume that it has.
  if (own) {
    const text = platform === 'kubernetes' ? block('spec', podTemplate(subject, variables)) : variables;
    return remedy(`Use \`${own}\` only if nothing empties it, such as an entry point or an init container.`, text);
  }
  if (platform === 'kubernetes') {
    const mount = block('volumeMounts', `- name: member-data\n  mountPath: ${volume}`);
    const owner = `${diskOwner.trimEnd()} # Keep your own, if the pod has one.`;
    const claims = block('spec', podTemplate(subject, lines(variables, mount), owner), volumeClaim('member-data'));
    if (pod?.kind === 'StatefulSet') return remedy(recreating('the claims'), claims);
    return remedy('Only a StatefulSet has claim templates.', `kind: StatefulSet\n${claims}`);
  }
  if (platform === 'fly')
    return remedy(
      `Create the volumes first, in the Machines’ regions: \`fly volumes create data --count ${needs.members}\`.`,
      lines(variables, `[mounts]\n  source = "data"\n  destination = "${volume}"`),
    );
  if (platform !== 'compose') return remedy(false, variables);
  return remedy(
    `In the image, create \`${volume}\` for the user that runs the release.`,
    lines(inService(subject, variables, block('volumes', `- ${name}-data:${volume}`)), block('volumes', `${name}-data:`)),
  );
}
