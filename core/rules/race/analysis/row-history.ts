/** What happens to an Ecto struct between its query and the function that updates it. It reads other files, so only edits ask. */

import type { Code } from '../../../analysis/summaries/project-code';
import { bindingOf, pathOf } from '../../../analysis/values/bindings';
import { conditionsOf } from '../../../analysis/values/control-dependence';
import { capturesOf, inputsOf, resultsOfFunction } from '../../../analysis/values/data-flow';
import { callsTo, type FileFacts, type FunctionDef, fullNameOf, functionsIn, parentOf } from '../../../elixir/facts';
import { type Call, calledName, callsBelow, type Expr, pairsOf } from '../../../elixir/ir';
import { isRepo } from './commits';
import { checksOf, readsField } from './row-checks';

export type Located = readonly [e: Expr, file: FileFacts];

/** Whether code sets a field of the struct in memory, which a reload would overwrite. A reload keeps the fields in `kept`. */
export function isChangedInMemory(code: Code, rows: readonly Located[], kept: readonly string[] = []): boolean {
  return historyOf(code, rows).some(([e]) => fieldsSetBy(e).some((field) => field === undefined || !kept.includes(field)));
}

/** Whether a caller tests the field before it passes the row on. A lock in the callee leaves that check stale. */
export function isCheckedByCaller(code: Code, row: Located, field: string): boolean {
  return historyOf(code, [row]).some(([e, file]) => {
    const call = parentOf(file, e);
    if (call?.kind !== 'call') return false;
    return (
      checksOf(code, file, call, field).length > 0 ||
      (e !== row[0] && conditionsOf(file, call).some(([test]) => readsField(file, test, field)))
    );
  });
}

/** The arguments that the project passes for a parameter. For a capture, as in `Enum.map(rows, &pay/1)`, it is the collection. */
export function argumentsOf(code: Code, home: FileFacts, def: FunctionDef, index: number): readonly Located[] {
  const name = fullNameOf(def);
  return filesAt(code, home, code.callsTo(name)).flatMap((file) => {
    const direct = callsTo(file, [name]).flatMap((call) => (takes(def, call) && call.args[index]) || []);
    const takers = capturesOf(file, def).map((capture) => parentOf(file, capture));
    const collections = takers.flatMap((e) => (index === 0 && e?.kind === 'call' && e.args[0]) || []);
    return [...direct, ...collections].map((e): Located => [e, file]);
  });
}

const takes = (def: FunctionDef, { args }: Call): boolean => def.minArity <= args.length && args.length <= def.arity;

function filesAt(code: Code, own: FileFacts, places: readonly { readonly path: string }[]): readonly FileFacts[] {
  const others = new Set(places.map(({ path }) => path).filter((path) => path !== own.path));
  return [own, ...[...others].flatMap((path) => code.factsAt(path) ?? [])];
}

/** The rows, and every expression that they come from, back to their queries. */
function historyOf(code: Code, rows: readonly Located[]): readonly Located[] {
  const keyOf = ([e, file]: Located): string => `${file.path} ${e.id}`;
  const reached = new Map(rows.map((row) => [keyOf(row), row]));
  for (const row of reached.values()) for (const source of sourcesOf(code, row)) reached.set(keyOf(source), source);
  return [...reached.values()];
}

function sourcesOf(code: Code, [e, file]: Located): readonly Located[] {
  const here = (all: readonly Expr[]) => all.map((each): Located => [each, file]);
  // A map that holds the row has fields of its own.
  if (pathOf(file, e).some(({ step }) => step === 'key')) return [];
  const source = bindingOf(file, e)?.source;
  if (source?.from === 'parameter') return argumentsOf(code, file, source.clause.def, source.index);
  if (e.kind === 'map') return here(e.base ? [e.base] : []);
  if (e.kind === 'match') return here([e.value]);
  if (e.kind === 'field') return [];
  if (e.kind !== 'call') return here(inputsOf(file, e));
  if (e.name === 'preload' || fieldsSetBy(e).length > 0) return here(e.args.slice(0, 1));
  if (/^(?:Enum|Stream|List)\.|^Kernel\.(?:then|tap|hd)$/.test(calledName(e))) return here(e.args);
  return (isRepo(e) ? [] : filesAt(code, file, code.functionsNamed(calledName(e)))).flatMap((home) =>
    functionsIn(home)
      .filter((def) => fullNameOf(def) === calledName(e) && takes(def, e))
      .flatMap(resultsOfFunction)
      .map((result): Located => [result, home]),
  );
}

/** `undefined` stands for a field whose name is computed. */
function fieldsSetBy(e: Expr): readonly (string | undefined)[] {
  const nameOf = (key: Expr | undefined) => (key?.kind === 'atom' ? key.value : undefined);
  if (e.kind === 'map') return e.base || e.struct ? e.pairs.map(({ key }) => nameOf(key)) : [];
  if (e.kind !== 'call') return [];
  const [name, [first, second]] = [calledName(e), e.args];
  if (/^Map\.(?:put|replace|update)!?$/.test(name)) return [nameOf(second)];
  if (/^Kernel\.(?:put|update)_in$/.test(name)) return [first?.kind === 'field' ? first.name : undefined];
  if (/^apply_(?:changes|action!?)$/.test(e.name)) return [undefined];
  if (!second || !/^(?:Map\.merge|Kernel\.struct!?)$/.test(name)) return [];
  // An earlier reload merges the columns that `__schema__/1` lists.
  if (callsBelow(second).some((call) => call.name === '__schema__')) return [];
  return pairsOf(second).length > 0 ? pairsOf(second).map(({ key }) => nameOf(key)) : [undefined];
}
