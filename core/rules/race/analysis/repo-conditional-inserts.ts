/** Ecto: rows that are inserted because none was found. */

import { calleesOf, runnersOf } from '../../../analysis/calls/call-graph';
import { sourceOf } from '../../../analysis/sources/project-sources';
import { queryOf } from '../../../analysis/stores/queries';
import { type Callee, calleeOf, described, perFunction } from '../../../analysis/summaries/descriptions';
import { type Code, codeAround } from '../../../analysis/summaries/project-code';
import { calledFunction, definitionOf, resultsOfFunction } from '../../../analysis/values/data-flow';
import { optionsIn } from '../../../analysis/values/evaluation/evaluate';
import { notFoundBranches } from '../../../analysis/values/not-found-branches';
import { callsIn, collect, type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import { type Call, callsBelow, type Expr, keywordPair, pairsOf, stringValue } from '../../../elixir/ir';
import { functionsWhere, namesOf } from '../../../libraries/functions';
import type { ProjectFacts } from '../../../project/project';
import { isRepo, readsOneRow } from './commits';

interface Search {
  readonly repo: string | undefined;
  readonly schema: string;
  /** The columns that are searched by, where they are known. */
  readonly columns: readonly string[] | undefined;
  /** It searches a query, which may ask for more columns. */
  readonly isNarrowed: boolean;
  /** The columns are those of a `where`. Such a lookup may tolerate duplicates. */
  readonly isByQuery: boolean;
  readonly absent: 'nil' | 'false';
}

/** A search for a row, and the insert of one of the same schema where it finds none. */
export interface ConditionalInsert extends Search {
  /** What is written in the function: the search itself, or a function of the project that only does that. */
  readonly asked: Call;
  readonly insert: Call;
  /** The code that runs where no row is found. */
  readonly branch: Expr;
  /** A conflict is no error that is returned: of `insert!`, and of a struct, which has no constraints that name the index. */
  readonly raises: boolean;
  /** It says what to do about a conflict, or may do so in options that are not known. */
  readonly isUpsert: boolean;
}

export const searchText = new RegExp(String.raw`epo\.(?:${namesOf(functionsWhere(({ oneRow }) => oneRow)).join('|')}|exists)\b(?!!)`);
export const insertText = /epo\.insert\b/;

/** What holds an answer that is tested, at once or by its name. */
const testing: ReadonlySet<Expr['kind'] | undefined> = new Set(['case', 'match', 'arrow', 'binary', 'if', 'unary', 'call']);

export function conditionalInserts(file: FileFacts, project: ProjectFacts | undefined): readonly ConditionalInsert[] {
  const code = codeAround(file, project);
  const mayReach = (call: Call, word: RegExp, hops: number) =>
    calledFunction(file, call) || project?.code.mayReach(`${call.module}.${call.name}`, word, hops);
  const searchBy = (call: Call) => (mayReach(call, searchText, 0) ? described(file, code, calleeOf(call), accessesIn)?.search : undefined);
  return collect(file.exprs, (answer): ConditionalInsert[] => {
    const asked = answer.kind === 'block' ? answer.body.at(-1) : answer;
    if (asked?.kind !== 'call' || !testing.has(parentOf(file, answer)?.kind)) return [];
    const def = functionClauseOf(file, asked)?.def;
    if (def?.module.name && project && !project.code.mayReachFrom(sourceOf(file), def.name, insertText, 2)) return [];
    const search = isRepo(asked) ? searchOf(file, asked, code) : searchBy(asked);
    if (!search) return [];
    for (const branch of notFoundBranches(file, { call: answer, absent: search.absent })) {
      for (const insert of callsBelow(branch)) {
        const made = isRepo(insert)
          ? insertOf(file, insert, code)
          : mayReach(insert, insertText, 1) && insertBehind(code, file, calleeOf(insert), search.schema);
        if (made && made.schema === search.schema) return [{ asked, insert, branch, ...made, ...search }];
      }
    }
    return [];
  });
}

/** The insert of a row of the schema in a helper, or in a function that it calls. A helper that looks the row up again is judged by itself. */
function insertBehind(code: Code, file: FileFacts, helper: Callee, schema: string) {
  const steps = calleesOf(code, { calls: `${helper.module}.${helper.name}`, arity: helper.arity }).flatMap((fn) => fn.steps);
  const inner = steps.filter((step) => step.under.length === 0 && code.mayReach(step.calls, insertText, 0));
  const all = [helper, ...inner.flatMap((step) => calleesOf(code, step))].flatMap((fn) => described(file, code, fn, accessesIn) ?? []);
  const first = all.flatMap(({ accesses }) => accesses).find((access) => access.schema === schema);
  return first && 'raises' in first ? first : undefined;
}

/** For each function, the search whose result it returns, and all of its searches and inserts. */
const accessesIn = (file: FileFacts) =>
  perFunction(file, (def) => {
    const [only, other] = resultsOfFunction(def).map((e) => (e.kind === 'call' && e.name === 'preload' ? e.args[0] : e));
    const calls = def.clauses.flatMap((clause) => callsIn(file, clause).filter(isRepo));
    const accesses = calls.flatMap((call) => insertOf(file, call) ?? searchOf(file, call) ?? []);
    return { search: only?.kind === 'call' && !other && isRepo(only) ? searchOf(file, only) : undefined, accesses };
  });

/** What a call looks for, where it is a search of one row. */
function searchOf(file: FileFacts, call: Call, code?: Code): Search | undefined {
  const [queryable, by] = call.args;
  // A row with a key that is written in the code is made once and for all.
  const keys = pairsOf(by && definitionOf(file, by)).map(({ value }) => value);
  if (by && (keys.length > 0 ? keys : [by]).every(isLiteral)) return undefined;
  const absent = readsOneRow(call) && !call.name.endsWith('!') ? 'nil' : call.name === 'exists?' ? 'false' : undefined;
  if (!absent) return undefined;
  const { schema, columns: tested } = queryOf(file, queryable, code);
  const given = call.name === 'get' ? ['id'] : keys.length > 0 ? [...optionsIn(file, by).keys()] : undefined;
  const [isByQuery, isNarrowed] = [!call.name.startsWith('get'), !queryable || definitionOf(file, queryable).kind !== 'alias'];
  return schema ? { repo: call.module, schema, columns: isByQuery ? tested : given, absent, isNarrowed, isByQuery } : undefined;
}

function insertOf(file: FileFacts, call: Call, code?: Code) {
  const [row, options] = call.args;
  if (!row || !/^insert!?$/.test(call.name)) return undefined;
  const isUpsert = keywordPair(options, 'on_conflict') !== undefined || options?.kind === 'variable';
  const raises = (call.name === 'insert!' || definitionOf(file, row).kind === 'map') && !runnersOf(file, call).includes('rescue');
  return { schema: queryOf(file, row, code).schema, isUpsert, raises };
}

const isLiteral = (e: Expr): boolean => e.kind === 'integer' || e.kind === 'attribute' || stringValue(e) !== undefined;
