/** Database writes that are sent to another node, and so need that node as well as the database. */

import type { Code } from '../../analysis/summaries/project-code';
import type { FileFacts } from '../../elixir/facts';
import { type Call, descendants } from '../../elixir/ir';
import { remoteWrites } from '../../libraries/fly-rpc';
import { doesAny } from '../../libraries/functions';
import { ownerOf, type Sighting } from './sighting';

export const remoteWritesOf = (code: Code): readonly Sighting[] =>
  code.gather([/rpc|Node\.spawn/], remoteWritesIn).map((found) => ({ ...found, kind: remoteWrites }));

const remoteWritesIn = (file: FileFacts) =>
  file.exprs.flatMap((e) =>
    e.kind === 'call' && doesAny(e, 'runs on other nodes') && callsGivenTo(e).some(writes)
      ? { name: ownerOf(file, e), path: file.path, range: e.callee }
      : [],
  );

const writes = (call: Call): boolean => doesAny(call, 'inserts rows', 'changes rows', 'inserts job');

/** The calls in a function that is passed, and the one that a module, a name and a list stand for. */
const callsGivenTo = (call: Call): readonly Call[] =>
  call.args.flatMap((arg, at): readonly Call[] => {
    if (arg.kind === 'fn') return [...descendants(arg)].filter((e) => e.kind === 'call');
    const [name, args] = call.args.slice(at + 1);
    return arg.kind === 'alias' && name?.kind === 'atom' && args?.kind === 'list'
      ? [{ ...call, module: arg.name, name: name.value, args: args.items }]
      : [];
  });
