import { joinWithAnd } from '../../../core/text/words';
import { block, directoryFor, diskOwner, lines, volumeClaim } from '../deployment/layout';
import { onNode } from './commands';
import { inManifest, inService, podTemplate, recreating, variableLines } from './examples';
import type { Requirement, Subject, Verdict } from './types';

const isBelow = (directory: string, volume: string): boolean =>
  !directory.includes('..') && `${directory}/`.startsWith(volume.replace(/\/?$/, '/'));

export const ownDisk: Requirement = {
  text: 'Each member has a disk of its own that outlives a deploy.',
  isForMembers: true,
  judge(subject) {
    const { node, needs } = subject;
    const { container, directories } = node;
    const { volumes = [] } = container ?? {};
    const open = needs.disks.filter((disk) => !volumes.some((volume) => isBelow(directories[disk] ?? '', volume)));
    const names = joinWithAnd((open.length > 0 ? open : needs.disks).map((disk) => `\`${disk}\``));
    if (open.length === 0 && needs.disks.length > 0) return { status: 'met', place: container, reason: `Its volume holds ${names}.` };
    const unset = open.filter((disk) => !node.variables.some(([name]) => name === disk));
    const remedy = remedyFor(subject, open, names);
    const fails = (reason: string): Verdict => ({ status: 'not-met', place: container, reason, ...remedy });
    const withoutVariable = unset.length > 0 ? ` Without ${names}, the release does not boot.` : '';
    if (container && !container.hasUnknownVolumes && !container.isOpen) {
      if (volumes.length === 0) return fails(`The node has no volume of its own, so its data may not outlive a deploy.${withoutVariable}`);
      const outside = open.find((disk) => directories[disk]);
      if (outside)
        return fails(
          `\`${outside}\` is \`${directories[outside]}\`, which is not on the node’s own volume, so a deploy can erase its data.`,
        );
      if (unset.length > 0 && node.isComplete) return fails(`No file sets ${names}, so the release does not boot.`);
    }
    return {
      status: 'unknown',
      place: container,
      reason: `Netsplit cannot tell from the files that it reads where a member keeps its data.${withoutVariable}`,
      check: {
        command: onNode(subject, `df ${directories[open[0] ?? ''] ?? 'DIRECTORY'}`),
        expect: `For the directory in ${names || 'the store’s settings'}, it must show a persistent disk that no other member has.`,
      },
      ...remedy,
    };
  },
};

function remedyFor(subject: Subject, disks: readonly string[], names: string): Pick<Verdict, 'advice' | 'examples'> {
  const { node, needs, platform } = subject;
  const { name = 'SERVICE', volumes = [], pod } = node.container ?? {};
  // A Compose service's other volumes may hold anything, such as the sources.
  const own = platform === 'compose' ? undefined : volumes[0];
  const volume = own ?? (platform === 'fly' ? '/data' : '/member-data');
  const variables = variableLines(subject, Object.fromEntries(disks.map((disk) => [disk, directoryFor(disk, volume)])));
  const remedy = (advice: string, text: string) => ({ advice, examples: [inManifest(subject, text)] });
  const onVolume = `Put ${names} on a volume for each member.`;
  if (disks.length === 0) return {};
  if (platform === 'kubernetes') {
    const mount = !own && block('volumeMounts', `- name: member-data\n  mountPath: ${volume}`);
    const template = podTemplate(subject, lines(variables, mount), !own && diskOwner);
    const isRunning = !own && pod?.kind === 'StatefulSet';
    const recreate = isRunning ? ` ${recreating('the claims')}` : '';
    return remedy(onVolume + recreate, block('spec', template, !own && volumeClaim('member-data')));
  }
  if (platform === 'fly')
    return own
      ? remedy(onVolume, variables)
      : remedy(
          `${onVolume} Create them first, in the Machines’ regions: \`fly volumes create data --count ${needs.members}\`.`,
          lines(variables, `[mounts]\n  source = "data"\n  destination = "${volume}"`),
        );
  if (platform !== 'compose') return remedy(`Set ${names} to a directory on a persistent disk.`, variables);
  return remedy(
    `${onVolume} In the image, create \`${volume}\` for the user that runs the release.`,
    lines(inService(subject, variables, block('volumes', `- ${name}-data:${volume}`)), block('volumes', `${name}-data:`)),
  );
}
