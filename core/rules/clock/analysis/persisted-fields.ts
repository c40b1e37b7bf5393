/** Determines whether a field exists only in the running VM, or also in a database row, a file or an external message. */

import { defineFlow } from '../../../analysis/solver/flow';
import { modulesWritingField } from '../../../analysis/summaries/field-writes';
import { mayComeFrom, originsOf } from '../../../analysis/values/origins';
import { collect, type FileFacts, fullNameOf, functionClauseOf, isProcess, moduleOf } from '../../../elixir/facts';
import { type Call, calledName, callsBelow, type Expr, valueOfPair } from '../../../elixir/ir';
import { ectoFunctions } from '../../../libraries/ecto';
import { libraryFunctionOf } from '../../../libraries/functions';
import type { ProjectFacts } from '../../../project/project';
import { isStandardLibraryCall, shiftedTime, wallReadingIn } from './time-flow';

/**
 * Whether the field `name`, accessed by `read`, exists only in memory and can therefore hold monotonic time. False if its value may come
 * from a database column of that name, or from a field that another module writes.
 */
export function isInMemoryOnly(file: FileFacts, read: Expr, name: string, project: ProjectFacts | undefined): boolean {
  const module = moduleOf(file, read);
  if (!module || timestampColumns.has(name)) return false;
  if (!project || (isProcess(module) && !mayComeFrom(file, read, 'call', 'unknown'))) return true;
  const isColumn = project.code.gather([`:${name}`, /field|attribute/], columnsIn).includes(name);
  if (!isColumn && modulesWritingField(project.code, name).every((writer) => writer.module === module.name)) return true;
  const { sources, ends } = wallClockSourceModulesFlow.into(file, read, project.code);
  // Assume that a function without callers receives the module's own struct.
  const isTraced = [...ends].every((end) => end === 'literal' || (end === 'parameter' && module.struct?.has(name)));
  return isTraced && (sources.length > 0 || ends.has('parameter')) && sources.every(({ found }) => found === module.name);
}

const wallClockSourceModulesFlow = defineFlow<string>('modules that record a time', {
  // Every path must be followed, and a server's state passes through another file in each of its handlers.
  maxSegments: 200,
  from: (file, e) => wallReadingIn(file, e) && moduleOf(file, e)?.name,
  through(file, e, path) {
    const time = shiftedTime(file, e);
    return time && [[time, path]];
  },
});

/**
 * Whether the project persists the lease: a schema or table in a file that mentions leases or locks has one of the fields, or a caller
 * passes in a value from a database, a store or another node.
 */
export function isStoredByProject(file: FileFacts, read: Expr, fields: readonly string[], project: ProjectFacts | undefined): boolean {
  const def = functionClauseOf(file, read)?.def;
  if (!project || !def) return false;
  const words = [/field|attribute/, /[Ll](?:ease|eader|ock)|[Mm]utex/];
  if (fields.some((name) => project.code.gather([`:${name}`, ...words], columnsIn).includes(name))) return true;
  const name = fullNameOf(def);
  return project.code.gatherCalling(name, callsWithExternalValues).includes(name);
}

/** Returns the names of the functions that the file calls with a value from a database, a store or another node. */
function callsWithExternalValues(file: FileFacts): readonly string[] {
  const isStore = (call: Call): boolean =>
    !isStandardLibraryCall(call) && (libraryFunctionOf(call) !== undefined || ectoFunctions.test(calledName(call)));
  const isExternal = (e: Expr): boolean => originsOf(file, e).some((o) => o.kind === 'remote' || (o.kind === 'call' && isStore(o.at)));
  return [...file.calls].flatMap(([name, calls]) => (calls.some(({ args }) => args.some(isExternal)) ? [name] : []));
}

/** Columns that `timestamps()` adds. */
const timestampColumns: ReadonlySet<string> = new Set(['inserted_at', 'updated_at']);

/** Returns the field names that the file declares in schemas or in the `attributes:` of Mnesia tables. */
function columnsIn(file: FileFacts): readonly string[] {
  const declarations = file.modules.flatMap(({ schema, body }) => (schema ? body.flatMap(callsBelow) : []));
  const fields = declarations.flatMap(({ name, args }) => (/^(?:field|attribute)$/.test(name) ? args.slice(0, 1) : []));
  const attributes = collect(file.exprs, (e) => valueOfPair(e, 'attributes') ?? []).flatMap((list) =>
    list.kind === 'list' ? list.items : [],
  );
  return [...fields, ...attributes].flatMap((e) => (e.kind === 'atom' ? e.value : []));
}
