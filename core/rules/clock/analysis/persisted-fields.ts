/** How long a field lives: in this run of the program only, or also in a row, a file or a message of somebody else. */

import { writersOf } from '../../../analysis/summaries/field-writes';
import { mayComeFrom, originsOf } from '../../../analysis/values/origins';
import { type FileFacts, fullNameOf, functionClauseOf, isProcess, moduleOf } from '../../../elixir/facts';
import { descendants, type Expr, valueOfPair } from '../../../elixir/ir';
import { ectoFunctions } from '../../../libraries/ecto';
import { libraryFunctionOf } from '../../../libraries/functions';
import type { ProjectFacts } from '../../../project/project';
import { isStandard } from './time-flow';

/**
 * Whether the field that `read` reads lives in this run only: in the state of a process, in a struct of this module, or in something that no other
 * module makes. What is a column, or is made elsewhere, may be stored, sent and shown, and its times have to stay dates.
 */
export function livesInThisRun(file: FileFacts, read: Expr, name: string, project: ProjectFacts | undefined): boolean {
  const module = moduleOf(file, read);
  if (!module || timestamps.has(name)) return false;
  if (isProcess(module) && !mayComeFrom(file, read, 'call', 'unknown')) return true;
  if (!project) return true;
  if (project.code.gather([`:${name}`, /field|attribute/], columnsIn).includes(name)) return false;
  return writersOf(project.code, name).every((writer) => writer.module === module.name);
}

/** Whether the project stores a lease: a schema or table of that name has the field, or a caller of the function uses a database or a store. */
export function isStoredByProject(file: FileFacts, read: Expr, fields: readonly string[], project: ProjectFacts | undefined): boolean {
  const def = functionClauseOf(file, read)?.def;
  if (!project || !def) return false;
  if (
    fields.some((name) => project.code.gather([`:${name}`, /field|attribute/, /[Ll](?:ease|eader|ock)|[Mm]utex/], columnsIn).includes(name))
  ) {
    return true;
  }
  const name = fullNameOf(def);
  return project.code.gatherCalling(name, callsWithExternalValues).includes(name);
}

/** The functions to which a file passes what a database, a store or another node returned. */
function callsWithExternalValues(file: FileFacts): readonly string[] {
  const isExternal = (e: Expr): boolean =>
    originsOf(file, e).some(
      (o) =>
        o.kind === 'remote' ||
        (o.kind === 'call' &&
          !isStandard(o.at) &&
          (libraryFunctionOf(o.at) !== undefined || ectoFunctions.test(`${o.at.module}.${o.at.name}`))),
    );
  return [...file.calls].flatMap(([name, calls]) => (calls.some(({ args }) => args.some(isExternal)) ? [name] : []));
}

/** Columns that `timestamps()` adds. */
const timestamps: ReadonlySet<string> = new Set(['inserted_at', 'updated_at']);

/** Names that a schema declares, or a list of attributes of a Mnesia table. */
function columnsIn(file: FileFacts): readonly string[] {
  const columns: string[] = [];
  for (const module of file.modules) {
    for (const e of module.schema ? module.body.flatMap((part) => [...descendants(part)]) : []) {
      const [column] = e.kind === 'call' && /^(?:field|attribute)$/.test(e.name) ? e.args : [];
      if (column?.kind === 'atom') columns.push(column.value);
    }
  }
  for (const e of file.exprs) {
    const attributes = valueOfPair(e, 'attributes');
    for (const item of attributes?.kind === 'list' ? attributes.items : []) if (item.kind === 'atom') columns.push(item.value);
  }
  return columns;
}
