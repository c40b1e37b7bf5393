/** Names the console: the node without the application that joins the cluster in the `console` scenario. */
import { LabError } from '../../error';
import type { DrillSpec } from '../spec';

/** Returns the console's name, by default like that of a release's `remote` shell. `members` are the other nodes' names. */
export function consoleNameOf({ consoleName, place }: DrillSpec, members: readonly string[]): string {
  const [first = ''] = members;
  if (consoleName === undefined) return `rem-3f9c-${first}`;
  const name = consoleName.includes('@') ? consoleName : `${consoleName}${first.slice(first.indexOf('@'))}`;
  const start = `${place ? `${place.path}:${place.line}: ` : ''}the console cannot be named ${name}`;
  if (members.includes(name)) throw new LabError(`${start}, which is a node of the cluster. Choose another name.`);
  if (name.includes('.') !== first.includes('.'))
    throw new LabError(
      `${start}: nodes with long and with short names cannot connect, and the first node is ${first}. Leave out the host.`,
    );
  return name;
}
