/** Ecto: rows that are inserted because none was found. */

import { type FunctionHome, functionHome } from '../../../analysis/homes';
import { notFoundBranches } from '../../../analysis/not-found-branches';
import { sourceOf } from '../../../analysis/sources';
import { calledFunction, definitionOf, resultsOf } from '../../../analysis/values';
import { type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import { type Call, descendants, type Expr, keywordPair, pairsOf, stringValue } from '../../../elixir/ir';
import type { ProjectFacts } from '../../../project/project';
import { isRepo } from './commits';
import { schemaOf } from './schemas';

/** A search for a row, and the insert of one of the same schema where it finds none. */
export interface ConditionalInsert {
  /** What is written in the function: the search itself, or a function of the project that only does that. */
  readonly asked: Call;
  readonly insert: Call;
  /** The insert into the database, perhaps in another file. */
  readonly made: CallIn;
  readonly schema: string;
  /** The columns that are searched by, where they are known. */
  readonly columns: readonly string[] | undefined;
}

interface Search {
  readonly schema: string;
  readonly columns: readonly string[] | undefined;
  readonly absent: 'nil' | 'false';
}

export const searchText = /epo\.(?:get|get_by|one|exists)\b(?!!)/;
export const insertText = /epo\.insert\b/;

/** What holds an answer that is tested, at once or by its name. */
const testing: ReadonlySet<Expr['kind'] | undefined> = new Set(['case', 'match', 'arrow', 'binary', 'if', 'unary', 'call']);

export function conditionalInserts(file: FileFacts, project: ProjectFacts | undefined): readonly ConditionalInsert[] {
  return file.exprs.flatMap((asked): ConditionalInsert[] => {
    if (asked.kind !== 'call' || !testing.has(parentOf(file, asked)?.kind)) return [];
    const def = functionClauseOf(file, asked)?.def;
    if (def?.module.name && project && !project.code.mayReachFrom(sourceOf(file), def.name, insertText, 1)) return [];
    const search = searchOf({ file, call: asked }, project);
    const branches = search ? notFoundBranches(file, { call: asked, absent: search.absent }) : [];
    for (const insert of branches.flatMap((branch) => [...descendants(branch)])) {
      const made = insert.kind === 'call' ? insertOf({ file, call: insert }, project) : undefined;
      if (search && made && insert.kind === 'call' && schemaOf(made.file, made.call.args[0]) === search.schema)
        return [{ asked, insert, made, ...search }];
    }
    return [];
  });
}

/** What a call looks for, where it is a search of one row or a function that does nothing else. */
function searchOf({ file, call }: CallIn, project: ProjectFacts | undefined, hops = 1): Search | undefined {
  if (isRepo(call)) {
    const [queryable, by] = call.args;
    // A row with a key that is written in the code is made once and for all.
    const keys = pairsOf(by && definitionOf(file, by)).map(({ value }) => value);
    if (by && (keys.length > 0 ? keys : [by]).every(isLiteral)) return undefined;
    const absent = /^(?:get|get_by|one)$/.test(call.name) ? 'nil' : call.name === 'exists?' ? 'false' : undefined;
    const schema = absent && schemaOf(file, queryable);
    if (!schema) return undefined;
    const columns = call.name === 'get' ? ['id'] : call.name === 'get_by' ? columnsOf(file, by) : undefined;
    return { schema, columns, absent };
  }
  const callee = hops > 0 ? calleeOf({ file, call }, project, searchText) : undefined;
  const [only, ...others] = callee?.def.clauses.flatMap(({ clause }) => resultsOf(clause.body)) ?? [];
  return callee && only?.kind === 'call' && others.length === 0
    ? searchOf({ file: callee.file, call: only }, project, hops - 1)
    : undefined;
}

/** The insert that a call does, itself or as the result of a function of the project; not one that says what to do about a conflict. */
function insertOf({ file, call }: CallIn, project: ProjectFacts | undefined, hops = 1): CallIn | undefined {
  if (isRepo(call))
    return /^insert!?$/.test(call.name) && !keywordPair(call.args[1], 'on_conflict') && call.args[1]?.kind !== 'variable'
      ? { file, call }
      : undefined;
  const callee = hops > 0 ? calleeOf({ file, call }, project, insertText) : undefined;
  const [only, ...others] = callee?.def.clauses.flatMap(({ clause }) => resultsOf(clause.body)) ?? [];
  return callee && only?.kind === 'call' && others.length === 0
    ? insertOf({ file: callee.file, call: only }, project, hops - 1)
    : undefined;
}

function columnsOf(file: FileFacts, by: Expr | undefined): readonly string[] | undefined {
  const pairs = pairsOf(by && definitionOf(file, by));
  return pairs.length > 0 && pairs.every(({ key }) => key.kind === 'atom')
    ? pairs.map(({ key }) => (key.kind === 'atom' ? key.value : ''))
    : undefined;
}

const isLiteral = (e: Expr): boolean => e.kind === 'integer' || e.kind === 'attribute' || stringValue(e) !== undefined;

interface CallIn {
  readonly file: FileFacts;
  readonly call: Call;
}

/** The function that a call runs, here or in another file of the project: that one is only read if the function may get to the word. */
export function calleeOf({ file, call }: CallIn, project: ProjectFacts | undefined, word?: RegExp, hops = 0): FunctionHome | undefined {
  const isWorthReading = !word || calledFunction(file, call) || project?.code.mayReach(`${call.module}.${call.name}`, word, hops);
  return isWorthReading ? functionHome(file, call, project?.code) : undefined;
}
