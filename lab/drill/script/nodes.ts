/** The nodes that a script can name. */
import { enumerated } from '../../../core/text/words';
import { LabError } from '../../error';
import type { Label } from '../../history/drill';

/** A step cannot be carried out, so the script ends without a verdict. */
export class StepError extends LabError {}

/** Takes a label, an Erlang node name, or the part before its `@` if only one node has that. `where` starts the error. */
export function labelNamed(node: string, names: ReadonlyMap<Label, string>, where = ''): Label {
  if (names.has(node)) return node;
  const [only, other] = [...names].filter(([, name]) => name === node || name.startsWith(`${node}@`));
  if (only && !other) return only[0];
  const known = enumerated([...names.keys()].map((label) => `:${label}`));
  throw new StepError(`${where}unknown node :${node}. The nodes of this drill are ${known}.`);
}
