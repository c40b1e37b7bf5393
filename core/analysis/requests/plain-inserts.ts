/** Decides whether an Ecto insert is known to change no existing row. This reads other files, so it is used only for building edits. */

import type { FileFacts } from '../../elixir/facts';
import { type Call, type Expr, isAtom, keywordValue, labelOf } from '../../elixir/ir';
import { countSteps } from '../../elixir/step-budget';
import { changesetSteps, isMulti } from '../../libraries/ecto';
import { jobSchema } from '../../libraries/oban';
import { isOneOf } from '../../text/one-of';
import type { Frame } from '../calls/callees';
import { bodiesCalledBy } from '../calls/callees';
import type { ExprInFile } from '../calls/references';
import { registerDerive } from '../sources/file-queries';
import { isRepoCall } from '../stores/store-calls';
import type { Code } from '../summaries/project-code';
import { parameterBehind } from '../values/bindings';
import { branchEndsOf, definitionOf, directDefinitionsOf, resultsOf } from '../values/data-flow';

type Test = (e: Expr, frame: Frame) => boolean;

const maxSteps = 300;

/** An undefined entry stands for a schema that the code does not name. */
export type Schemas = readonly (string | undefined)[];

/**
 * Returns the schemas of the new rows, or undefined if the insert may change an existing row. It can do so through `on_conflict:`, and
 * through an association that holds a loaded row or its changeset.
 */
export function schemasOfPlainInsert(code: Code, file: FileFacts, insert: Call): Schemas | undefined {
  const [row, second, third] = insert.args.slice(isMulti(insert) ? 2 : 0);
  if (insert.name === 'insert_all') return cannotUpsert(file, third) ? [row?.kind === 'alias' ? row.name : undefined] : undefined;
  return cannotUpsert(file, second) ? schemasOfNewRows(code, file, row) : undefined;
}

/** The schemas of the rows or jobs that an effect of the kind `inserts` adds. */
export const schemasInsertedAt = (code: Code, [e, file]: ExprInFile): Schemas =>
  e.kind === 'call' && (isRepoCall(e) || isMulti(e)) ? (schemasOfPlainInsert(code, file, e) ?? [undefined]) : [jobSchema];

function cannotUpsert(file: FileFacts, given: Expr | undefined): boolean {
  if (!given) return true;
  const options = definitionOf(file, given);
  if (options.kind !== 'list' || options.tail || options.items.some(({ kind }) => kind !== 'pair')) return false;
  const action = keywordValue(options, 'on_conflict');
  return !action || isAtom(action, 'nothing') || isAtom(action, 'raise');
}

function schemasOfNewRows(code: Code, file: FileFacts, row: Expr | undefined): Schemas | undefined {
  const associations = code.gather(['schema'], associationsIn);
  const schemas: (string | undefined)[] = [];
  let steps = 0;

  /** Whether each value of `e` passes, through variables, branches and the project's functions. */
  function always(e: Expr | undefined, frame: Frame, test: Test): boolean {
    countSteps();
    if (!e || ++steps > maxSteps) return false;
    const bodies = e.kind === 'call' ? bodiesCalledBy(code, frame.file, e) : [];
    if (e.kind === 'call' && bodies.length > 0)
      return bodies.every(([body, home]) => always(body, { file: home, caller: { call: e, frame } }, test));
    const parameter = parameterBehind(frame.file, e);
    if (parameter?.path.length === 0 && frame.caller) return always(frame.caller.call.args[parameter.index], frame.caller.frame, test);
    const values = branchEndsOf(e) ?? directDefinitionsOf(frame.file, e);
    return values.length > 0 ? values.every((value) => always(value, frame, test)) : test(e, frame);
  }

  /** The schemas whose rows `e` itself builds. */
  function builtBy(e: Expr): Schemas {
    if (e.kind === 'map') return e.struct ? [e.struct.kind === 'alias' ? e.struct.name : undefined] : [];
    if (e.kind !== 'call') return [];
    const [first, second] = e.args;
    if (/^struct!?$/.test(e.name)) return [first && labelOf(first)];
    if (!/^(?:build|cast|put)_assoc$/.test(e.name)) return [];
    const declared = associations.filter(({ name }) => isAtom(second, name));
    // The row that a new one belongs to is usually loaded. If it is new too, its own struct shows that.
    const built = declared.filter(({ macro }) => macro !== 'belongs_to' || e.name !== 'put_assoc');
    return declared.length > 0 ? built.map(({ schema }) => schema || undefined) : [undefined];
  }

  const isNew: Test = (e, frame) => {
    schemas.push(...builtBy(e));
    if (e.kind === 'map') return areChangesPlain(e, frame);
    if (e.kind === 'list') return !e.tail && e.items.every((item) => always(item, frame, isNew));
    if (e.kind === 'fn') return e.clauses.flatMap(({ body }) => resultsOf(body)).every((result) => always(result, frame, isNew));
    if (e.kind !== 'call') return false;
    const [first, second, third] = e.args;
    const arePlain = (changes: Expr | undefined): boolean => !changes || always(changes, frame, areChangesPlain);
    if (e.name === 'build_assoc') return arePlain(third);
    if (/^struct!?$/.test(e.name)) return first?.kind === 'alias' && arePlain(second);
    if (!(changesetSteps.includes(e.name) || e.name === 'unique_constraint') || !always(first, frame, isNew)) return false;
    if (/^(?:put_assoc|put_change|force_change)$/.test(e.name)) return isPlainChange(second, third, frame, e.name === 'put_assoc');
    return e.name !== 'change' || arePlain(second);
  };

  const areChangesPlain: Test = (e, frame) => {
    const entries = e.kind === 'map' && !e.base ? e.pairs : e.kind === 'list' && !e.tail ? e.items : undefined;
    return entries?.every((entry) => entry.kind === 'pair' && isPlainChange(entry.key, entry.value, frame, false)) ?? false;
  };

  function isPlainChange(key: Expr | undefined, value: Expr | undefined, frame: Frame, isAssociation: boolean): boolean {
    if (key?.kind !== 'atom' || !value) return false;
    const declared = associations.filter(({ name }) => name === key.value);
    const given = definitionOf(frame.file, value);
    const isChangeset = given.kind === 'call' && (changesetSteps.includes(given.name) || given.name.endsWith('changeset'));
    if (declared.length === 0 && !isAssociation && !isChangeset) return true;
    // Only `belongs_to` keeps the key in the new row. The other associations write it into the loaded one.
    const keepsKey = declared.length > 0 && declared.every(({ macro }) => macro === 'belongs_to');
    const isLoaded = (e: Expr): boolean => e.kind === 'field' || (e.kind === 'call' && isRepoCall(e));
    return always(value, frame, (e, at) => isOneOf(e.kind, 'atom', 'string') || (keepsKey && isLoaded(e)) || isNew(e, at));
  }

  return always(row, { file }, isNew) ? schemas : undefined;
}

export const associationsIn = ({ exprs }: FileFacts) =>
  exprs.flatMap((e) =>
    e.kind === 'call' && /^(?:belongs_to|has_one|has_many|many_to_many)$/.test(e.name) && e.args[0]?.kind === 'atom'
      ? { macro: e.name, name: e.args[0].value, schema: e.args[1] && labelOf(e.args[1]) }
      : [],
  );
registerDerive(associationsIn);
