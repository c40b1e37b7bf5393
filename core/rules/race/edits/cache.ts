/** Suggestions for a cache: a wider key, and the same change on every node. */

import { bindingOf } from '../../../analysis/values/bindings';
import { conditionsOf } from '../../../analysis/values/control-dependence';
import { dependenciesOf } from '../../../analysis/values/data-flow';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import { isWholeOf, statementOf } from '../../../analysis/values/result-branches';
import { callsAt, collect, type FileFacts, type FunctionClause } from '../../../elixir/facts';
import { calledName, callsBelow, type Expr, hasPart, keywordValue, tupleItems } from '../../../elixir/ir';
import { argumentCodeOf, codeOf, replaceCode, suggest, writtenModuleOf } from '../../../lint/edits/code';
import { insertBefore } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import type { Range } from '../../../text/positions';
import { argumentsBehind, askedFor } from '../analysis/cache-keys';
import { hasTableOption, tableOf } from '../analysis/stores';

/** The key with each argument that the query uses and the key lacks; of `user.id` only that field. Withheld where other code evicts or writes the old key. */
export function widerKey(
  project: ProjectFacts | undefined,
  file: FileFacts,
  clause: FunctionClause,
  key: Expr,
  known: ReadonlySet<string>,
  code: readonly Expr[],
): readonly Suggestion[] {
  const [make] = code;
  const takesKey =
    make?.kind === 'fn' && make.clauses.some(({ patterns }) => patterns.some((e) => e.kind !== 'variable' || !e.name.startsWith('_')));
  const inputs = code.flatMap(askedFor).flatMap((asked) => [...dependenciesOf(file, asked)]);
  const missing = inputs.flatMap((e) => {
    if (bindingOf(file, e)?.source.from !== 'parameter') return [];
    const field = inputs.find((each) => each.kind === 'field' && each.subject === e);
    return [...argumentsBehind(file, clause, e)].some((name) => !known.has(name)) ? codeOf(file, (field ?? e).range) : [];
  });
  const added = [...new Set(missing)];
  const parts = (key.kind === 'tuple' ? key.items : [key]).map(({ range }) => codeOf(file, range));
  const title = { title: 'Add the missing arguments to the key', caveat: 'Change the key also where the entry is evicted.' };
  const shape = shapeOfKey(file, key);
  const others =
    shape === '' || !project
      ? evictedIn(file)
      : project.code.gather([/cache_(?:evict|put)|\.(?:del|delete|put)!?\(/, shape.replace(/^\d+ (?:[\w.]*[.:])?/, '')], evictedIn);
  return takesKey || added.length === 0 || others.includes(shape)
    ? []
    : suggest(title, replaceCode(file, key.range, `{${[...parts, ...added].join(', ')}}`));
}

/** The size and the tag of a tuple; empty for any other key. */
function shapeOfKey(file: FileFacts, key: Expr): string {
  const items = tupleItems(key);
  const tag = constantOf(file, items[0]);
  return tag === undefined ? '' : `${items.length} ${tag}`;
}

const evictedIn = (file: FileFacts): readonly string[] =>
  collect(file.exprs, (e) => {
    if (e.kind !== 'call' || !/^(?:cache_(?:evict|put)|del|delete|put)!?$/.test(e.name) || !/cache/i.test(calledName(e))) return [];
    const keys = e.name.startsWith('cache_')
      ? [keywordValue(e.args.at(-1), 'key'), keywordValue(e.args.at(-1), 'keys')]
      : e.args.slice(0, 2);
    return keys.flatMap((key) => (key?.kind === 'list' ? key.items : (key ?? []))).map((key) => shapeOfKey(file, key));
  });

export function onOtherNodes(file: FileFacts, callee: Range): readonly Suggestion[] {
  const call = callsAt(file, callee.start).at(-1);
  if (!call || call.local || call.module === 'Map') return [];
  const table = call.module === ':ets' && call.args[0] && tableOf(file, call.args[0]);
  if (call.module === ':ets' && !(table && hasTableOption(file, table, 'public') && hasTableOption(file, table, 'named_table'))) return [];
  // The other nodes may lack a table that this one has to look for.
  if (conditionsOf(file, call).some(([test]) => callsBelow(test).some((e) => /^:ets\.(?:whereis|info)$/.test(calledName(e))))) return [];
  const statement = statementOf(file, call);
  // The arguments are evaluated twice.
  const isRepeatable = call.args.every((arg) => !hasPart(arg, 'call', 'fn'));
  if (!isRepeatable || /fetch|store/.test(call.name) || !isWholeOf(statement, call)) return [];
  const args = call.args.map((arg) => argumentCodeOf(file, arg)).join(', ');
  const remote = `:erpc.multicast(Node.list(), ${writtenModuleOf(file, call)}, :${call.name}, [${args}])`;
  return suggest(
    { title: 'Make the same change on the other nodes', caveat: 'A node that is disconnected misses it.' },
    insertBefore(file, call, remote),
  );
}
