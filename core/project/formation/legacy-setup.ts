/** The fields of a node in the answer to `netsplit/releaseSetup` that only other clients read. A released field is never removed. */
import type { ReleaseNode } from '../../libraries/release-setup';
import { lineAt, lineStarts } from '../../text/positions';
import { entriesAt } from '../platforms/documents';
import { displayText, literalOf, type SymbolicText, withDefaults } from '../platforms/values';
import type { Node } from './node';

const literalIn = (text: SymbolicText | undefined): string | undefined => literalOf(withDefaults(text ?? [])) || undefined;

/** The lines that assign `RELEASE_NODE`, if a script names the node. */
function linesNaming({ script, wrappers, name, start }: Node): readonly number[] {
  const place = name.value ? name.place : start.variable('RELEASE_NODE')?.place;
  const file = [script, ...wrappers].find((one) => one?.path === place?.path);
  const starts = lineStarts(file?.text ?? '');
  return file?.facts.settings.filter((one) => one.name === 'RELEASE_NODE').map(({ range }) => lineAt(starts, range.start) + 1) ?? [];
}

export function withLegacyFields(current: ReleaseNode, node: Node): ReleaseNode {
  const { name, cookie, container, listed, scriptIgnoredBy } = current;
  const [base, host] = [literalIn(node.name.value?.base), literalIn(node.name.value?.host)];
  const pod = node.container?.pod;
  const keys = [...entriesAt(pod?.container), ...entriesAt(pod?.spec, 'securityContext')].map(([key]) => key);
  const legacy = {
    mixStart: node.mixStart && scriptIgnoredBy,
    listedCount: listed.length,
    cookie: cookie && { ...cookie, isSure: node.cookie.value !== undefined },
    name: name && {
      ...name,
      lines: linesNaming(node),
      hostText: displayText(node.name.value?.host ?? []),
      literal: base && host && `${base}@${host}`,
    },
    container: container && {
      ...container,
      nodeName: literalIn(node.container?.variables.get('RELEASE_NODE')?.value),
      volume: container.volumes[0],
      autoscaler: container.autoscalerPlace?.path,
      pod: container.pod && { ...container.pod, keys },
    },
  };
  return { ...current, ...legacy };
}
