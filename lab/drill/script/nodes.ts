/** Resolves the node references in a script. */
import { joinWithAnd } from '../../../core/text/words';
import { LabError } from '../../error';
import type { Label } from '../../history/drill';

/** Thrown when a step cannot be carried out. The script then ends without a verdict. */
export class StepError extends LabError {}

/** Resolves a label, a full node name, or an unambiguous name without `@host` to a label. `where` prefixes the error message. */
export function resolveNodeLabel(node: string, names: ReadonlyMap<Label, string>, where = ''): Label {
  if (names.has(node)) return node;
  const [only, other] = [...names].filter(([, name]) => name === node || name.startsWith(`${node}@`));
  if (only && !other) return only[0];
  const known = joinWithAnd([...names.keys()].map((label) => `:${label}`));
  throw new StepError(`${where}unknown node :${node}. The nodes of this drill are ${known}.`);
}
