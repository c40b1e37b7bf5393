/** Ecto: rows that are inserted because none was found. */

import { sourceOf } from '../../../analysis/sources/project-sources';
import { calleeOf, described, perFunction } from '../../../analysis/summaries/descriptions';
import { calledFunction, definitionOf, resultsOfFunction } from '../../../analysis/values/data-flow';
import { optionsIn } from '../../../analysis/values/evaluation/evaluate';
import { notFoundBranches } from '../../../analysis/values/not-found-branches';
import { collect, type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import { type Call, descendants, type Expr, keywordPair, pairsOf, stringValue } from '../../../elixir/ir';
import { functionsWhere, namesOf } from '../../../libraries/functions';
import type { ProjectFacts } from '../../../project/project';
import { isRepo, readsOneRow } from './commits';
import { schemaOf } from './schemas';

/** A search for a row, and the insert of one of the same schema where it finds none. */
export interface ConditionalInsert {
  /** What is written in the function: the search itself, or a function of the project that only does that. */
  readonly asked: Call;
  readonly insert: Call;
  /** The code that runs where no row is found. */
  readonly branch: Expr;
  /** A conflict is no error that is returned: of `insert!`, and of a struct, which has no constraints that name the index. */
  readonly raises: boolean;
  /** It says what to do about a conflict, or may do so in options that are not known. */
  readonly isUpsert: boolean;
  readonly schema: string;
  /** The columns that are searched by, where they are known. */
  readonly columns: readonly string[] | undefined;
  /** It searches a query, which may ask for more columns. */
  readonly isNarrowed: boolean;
}

interface Search extends Pick<ConditionalInsert, 'schema' | 'columns' | 'isNarrowed'> {
  readonly absent: 'nil' | 'false';
}

export const searchText = new RegExp(String.raw`epo\.(?:${namesOf(functionsWhere(({ oneRow }) => oneRow)).join('|')}|exists)\b(?!!)`);
export const insertText = /epo\.insert\b/;

/** What holds an answer that is tested, at once or by its name. */
const testing: ReadonlySet<Expr['kind'] | undefined> = new Set(['case', 'match', 'arrow', 'binary', 'if', 'unary', 'call']);

export function conditionalInserts(file: FileFacts, project: ProjectFacts | undefined): readonly ConditionalInsert[] {
  const accessBy = (call: Call, word: RegExp) => {
    if (isRepo(call)) return accessOf(file, call);
    const isWorthReading = calledFunction(file, call) || project?.code.mayReach(`${call.module}.${call.name}`, word, 0);
    return isWorthReading ? described(file, project?.code, calleeOf(call), accessesIn) : undefined;
  };
  return collect(file.exprs, (asked): ConditionalInsert[] => {
    if (asked.kind !== 'call' || !testing.has(parentOf(file, asked)?.kind)) return [];
    const def = functionClauseOf(file, asked)?.def;
    if (def?.module.name && project && !project.code.mayReachFrom(sourceOf(file), def.name, insertText, 1)) return [];
    const search = accessBy(asked, searchText)?.search;
    const branches = search ? notFoundBranches(file, { call: asked, absent: search.absent }) : [];
    for (const [branch, insert] of branches.flatMap((branch) => [...descendants(branch)].map((e) => [branch, e] as const))) {
      const made = insert.kind === 'call' ? accessBy(insert, insertText)?.insert : undefined;
      if (search && made && insert.kind === 'call' && made.schema === search.schema) return [{ asked, insert, branch, ...made, ...search }];
    }
    return [];
  });
}

/** Of the functions that answer with one call of a repository. */
const accessesIn = (file: FileFacts) =>
  perFunction(file, (def) => {
    const [only, other] = resultsOfFunction(def);
    return only?.kind === 'call' && !other && isRepo(only) ? accessOf(file, only) : undefined;
  });

const accessOf = (file: FileFacts, call: Call) => ({ search: searchOf(file, call), insert: insertOf(file, call) });

/** What a call looks for, where it is a search of one row. */
function searchOf(file: FileFacts, call: Call): Search | undefined {
  const [queryable, by] = call.args;
  // A row with a key that is written in the code is made once and for all.
  const keys = pairsOf(by && definitionOf(file, by)).map(({ value }) => value);
  if (by && (keys.length > 0 ? keys : [by]).every(isLiteral)) return undefined;
  const absent = readsOneRow(call) && !call.name.endsWith('!') ? 'nil' : call.name === 'exists?' ? 'false' : undefined;
  const schema = absent && schemaOf(file, queryable);
  if (!schema) return undefined;
  const columns = call.name === 'get' ? ['id'] : call.name === 'get_by' && keys.length > 0 ? [...optionsIn(file, by).keys()] : undefined;
  return { schema, columns, absent, isNarrowed: !queryable || definitionOf(file, queryable).kind !== 'alias' };
}

function insertOf(file: FileFacts, { name, args: [row, options] }: Call) {
  if (!row || !/^insert!?$/.test(name)) return undefined;
  const isUpsert = keywordPair(options, 'on_conflict') !== undefined || options?.kind === 'variable';
  return { schema: schemaOf(file, row), isUpsert, raises: name === 'insert!' || definitionOf(file, row).kind === 'map' };
}

const isLiteral = (e: Expr): boolean => e.kind === 'integer' || e.kind === 'attribute' || stringValue(e) !== undefined;
