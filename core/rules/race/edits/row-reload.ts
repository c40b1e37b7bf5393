/** Plans the reload of a struct's fields under a lock: which fields, by what code, and what it may break. */

import {
  bodiesOf,
  definitionOf,
  dependenciesInFileOf,
  dependenciesOf,
  reachedFrom,
  resultsOf,
  sameValue,
} from '../../../analysis/values/data-flow';
import { type FileFacts, functionClauseOf } from '../../../elixir/facts';
import {
  atomOrTagOf,
  type Call,
  calledName,
  callsBelow,
  containsKind,
  type Expr,
  keywordValue,
  pairsOf,
  stringValue,
} from '../../../elixir/ir';
import { conflictAt } from '../../../lint/edits/places';
import type { Conflict, NoEditReason } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { fieldSetInMemory } from '../analysis/row-history';
import { changesOf, fieldReadAt, type NamedRow, namedRowOf, pairsBeside } from '../analysis/row-names';
import { fieldUpdates, updatesBy } from '../analysis/row-updates';
import { schemasWithField } from '../analysis/schemas';
import { schemaOfRow } from './ecto-query';
import { reloadHarmsOf } from './locking/reload';
import { definitionCalled, type EditScope, scopeAround } from './locking/scope';

export interface RowWrite {
  readonly row: Expr;
  readonly update: Call;
  readonly read?: Call | undefined;
  /** The field that the finding is about. */
  readonly field: string;
}

export interface Reload extends NamedRow {
  readonly update: Call;
  readonly fields: readonly string[];
  /** The name of the primary key. Undefined if it has several fields, or the files do not tell. */
  readonly key: string | undefined;
  /** The uses of the row from which the update computes its changes. */
  readonly inputs: readonly Expr[];
  readonly conflicts: readonly Conflict[];
}

export function reloadOf(file: FileFacts, project: ProjectFacts | undefined, write: RowWrite): Reload | NoEditReason {
  const { row, update, field } = write;
  const { code } = scopeAround(file, project).project;
  const named = namedRowOf(file, row, update);
  if (!named) return conflictAt(file, row, 'The row has no name by which it could be reloaded: bind it to a variable first.');
  const known = schemaOfRow(code, file, row);
  const schemas = known.unloaded ? [known] : schemasWithField(code, field);
  const fields = fieldsInConflict(
    file,
    project,
    write,
    schemas.flatMap((each) => each.fields ?? []),
  ).filter((each) => !schemas.some(({ unloaded }) => unloaded?.includes(each) && (known.unloaded || each !== field)));
  if (!fields.includes(field))
    return conflictAt(file, update, `A query does not load \`${field}\`, so a reload under a lock would not refresh it.`);
  if (known.isKeyless && !known.hasKeyFields)
    return conflictAt(file, update, 'The schema has no primary key by which its row could be locked.');
  const prefix = keywordValue(update.args.at(-1), 'prefix');
  if (prefix)
    return conflictAt(file, prefix, 'With `prefix:`, the update may go to another table than the one in which the row would be locked.');

  const taken = pairsBeside(file, named).find(({ key, value }) => {
    const name = atomOrTagOf(key) ?? '';
    return name === field || (fields.includes(name) && containsKind(value, 'variable'));
  });
  if (taken)
    return conflictAt(
      file,
      taken,
      `This pattern takes \`${atomOrTagOf(taken.key)}\` from the struct before a lock can be taken, so a reload would not refresh it.`,
    );
  const dependencies = [...dependenciesOf(file, changesOf(update))];
  const other = dependencies.find(
    (e) => e.kind === 'field' && fields.includes(e.name) && !named.uses.includes(e.subject) && sameValue(file, e.subject, row),
  );
  if (other)
    return conflictAt(file, other, 'This reads the row under another name than the update uses, so a reload would not refresh it.');

  const harms = reloadHarmsOf(code, file, update, known.module, fields).filter(({ isRemote }) => !isRemote);
  if (harms[0]?.isCertain) return harms[0].conflict;
  const [set, home] = fieldSetInMemory(code, [[row, file]], (each) => fields.includes(each)) ?? [];
  const advice = `This may set a field of the struct in memory. Check that it is not \`${fields.slice(0, 3).join('` or `')}\`, which the reload overwrites.`;
  const keys = new Set(schemas.map(({ key, isKeyless }) => (isKeyless ? undefined : typeof key === 'string' ? key : (key?.name ?? 'id'))));
  return {
    ...named,
    update,
    fields,
    key: keys.size > 1 ? undefined : keys.size === 0 ? 'id' : [...keys][0],
    inputs: named.uses.filter((use) => dependencies.includes(use) && fields.includes(fieldReadAt(file, use) ?? field)),
    conflicts: [
      ...harms.map(({ conflict }) => conflict),
      ...(set && home ? [{ ...conflictAt(home, set, advice), needsReview: true as const }] : []),
    ],
  };
}

/**
 * The fields that two runs of this clause contend for: those that it computes from the row, and those that the update sets. Ecto drops a
 * change that equals the struct's value, so the latter must be current too.
 */
function fieldsInConflict(
  file: FileFacts,
  project: ProjectFacts | undefined,
  { row, update, field }: RowWrite,
  declared: readonly string[],
): readonly string[] {
  const computed = fieldUpdates(file, project).filter(
    (each) => functionClauseOf(file, each.update) === functionClauseOf(file, update) && sameValue(file, each.row, row),
  );
  const changers = dependenciesInFileOf(file, changesOf(update), (e) => sameValue(file, e, row));
  const set = changers
    .flatMap((e) => fieldsChangedBy(scopeAround(file, project), file, e))
    .filter((name) => declared.length === 0 || declared.includes(name.replace(/_id$/, '')) || declared.includes(name));
  const handed = updatesBy(file, update, project, 3).flatMap((each) => (each.row && sameValue(file, each.row, row) ? each.changes : []));
  return [...new Set([field, ...computed.map((each) => each.field), ...set, ...handed.map((each) => each.field)])];
}

/** The fields that a call puts into a changeset by name, itself or through functions of the project. */
function fieldsChangedBy(scene: EditScope, file: FileFacts, e: Expr, hops = 2): readonly string[] {
  if (e.kind !== 'call') return [];
  const changes = /changeset|^(?:cast|(?:put_|force_)?change)$/.test(e.name) ? e.args[1] : undefined;
  const partsOf = (part: Expr): readonly Expr[] =>
    part.kind === 'call' && /^(?:Map|Keyword)\.(?:put|merge)$/.test(calledName(part))
      ? part.args.slice(0, 2)
      : [...resultsOf(definitionOf(file, part)), ...pairsOf(part).map(({ key }) => key)];
  const keys = changes ? [...reachedFrom([changes], partsOf)] : [];
  const callee = hops > 0 ? definitionCalled(scene, e) : undefined;
  const inner = callee
    ? bodiesOf(callee.def).flatMap((body) => callsBelow(body).flatMap((call) => fieldsChangedBy(scene, callee.file, call, hops - 1)))
    : [];
  return [...keys.flatMap((key) => (key.kind === 'atom' ? key.value : (stringValue(key) ?? []))), ...inner];
}
