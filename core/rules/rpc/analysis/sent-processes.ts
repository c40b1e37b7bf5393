/** Processes that a process was told of: they may be on any node that can reach it. */

import { fieldWrites } from '../../../analysis/summaries/field-writes';
import { bindingOf } from '../../../analysis/values/bindings';
import { partOf } from '../../../analysis/values/data-flow';
import { fieldName, type Origin, originsOf } from '../../../analysis/values/origins';
import { answersOf } from '../../../analysis/values/result-branches';
import { callsTo, type FileFacts, moduleOf, parentOf } from '../../../elixir/facts';
import { type Expr, tupleItems, type Variable } from '../../../elixir/ir';

/** Whether the value is taken from a message that its process received, now or when it was put into the state or a table of ETS. */
export function isSentProcess(file: FileFacts, e: Expr): boolean {
  const origins = originsOf(file, e);
  if (origins.some(isMessage)) return true;
  const field = fieldName(origins);
  if (field !== undefined && fieldWrites(file, e, field).some((write) => originsOf(file, write).some(isMessage))) return true;
  return e.kind === 'variable' && isKeptInTable(file, e);
}

/** A part of what `handle_call`, `handle_cast` or `handle_info` is given; not of what the runtime itself tells. */
function isMessage(origin: Origin): boolean {
  if (origin.kind !== 'parameter' || origin.path.length === 0) return false;
  const { clause, index } = origin;
  const [message] = clause.clause.patterns;
  const tag = tupleItems(message)[0];
  if (tag?.kind === 'atom' && /^[A-Z]+$/.test(tag.value)) return false;
  return (
    /\.handle_(?:call\/3|cast\/2|info\/2)$/.test(clause.def.callback ?? '') && (index === 0 || (index === 1 && clause.def.arity === 3))
  );
}

/** An element of a table, into which the module inserts something that it was sent. */
function isKeptInTable(file: FileFacts, e: Variable): boolean {
  const source = bindingOf(file, e)?.source;
  if (source?.from !== 'argument' || source.index !== 0) return false;
  const takers = answersOf(file, source.fn).map((use) => parentOf(file, use));
  if (!takers.some((call) => call?.kind === 'call' && call.module === ':ets' && /^fold[lr]$/.test(call.name))) return false;
  return callsTo(file, [':ets.insert/2', ':ets.insert_new/2']).some((insert) => {
    const [, row] = insert.args;
    const item = row && moduleOf(file, insert) === moduleOf(file, e) ? partOf(row, source.path) : undefined;
    return item !== undefined && originsOf(file, item).some(isMessage);
  });
}
