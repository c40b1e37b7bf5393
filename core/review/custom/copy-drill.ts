/** Writes the drill that shows a copy losing writes in a partition. */

import { readersOf, writerOf } from '../../analysis/replication/contents';
import type { Copy } from '../../analysis/replication/copies';
import type { Code } from '../../analysis/summaries/project-code';
import { drillVersionLine } from '../../text/elixir';

export interface CopyDrill {
  readonly command: string;
  /** The same drill as a file, for an editor, which has no command line. */
  readonly file: string;
}

const drill = (write: string, observe: string): CopyDrill => ({
  command: `netsplit drill --write '${write}' --observe '${observe}' --scenario cut`,
  file: `${drillVersionLine}\n\ndrill "no write is lost" do\n  scenarios [:cut]\n  write ${write}\n  observe(${observe})\nend`,
});

/** The capitals stand for code that only the user can supply. */
export const drillTemplate = drill('WRITE(i)', 'LIST_WRITTEN()');

/** Uses the module's own functions, if they have the shape of a set or of a map. */
export function drillOf(code: Code, copy: Copy): CopyDrill {
  const writer = writerOf(code, copy);
  if (!writer || writer.callback || writer.minArity < 1 || writer.minArity > 2) return drillTemplate;
  const isSet = writer.minArity === 1;
  const write = `${writer.module}.${writer.name}(${isSet ? 'i' : 'i, i'})`;
  const readers = readersOf(code, writer.module, copy);
  const one = readers.find(({ minArity, name }) => minArity === 1 && (name.endsWith('?') || !isSet));
  if (one) {
    const read = `${one.module}.${one.name}(i)`;
    return drill(write, `for i <- 0..9999, ${one.name.endsWith('?') ? read : `${read} in [i, {:ok, i}, [{i, i}]]`}, do: i`);
  }
  const [all, other] = readers.filter(({ minArity }) => minArity === 0);
  if (!all || other) return drill(write, 'LIST_WRITTEN()');
  return drill(write, isSet ? `Enum.to_list(${all.module}.${all.name}())` : `Enum.map(${all.module}.${all.name}(), &elem(&1, 0))`);
}
