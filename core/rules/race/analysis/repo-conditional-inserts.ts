/** Finds Ecto inserts that run because an earlier lookup found no row. */

import { calleesOf, enclosingRunnersOf } from '../../../analysis/calls/call-graph';
import { sourceOf } from '../../../analysis/sources/project-sources';
import { queryOf } from '../../../analysis/stores/queries';
import { isRepoCall } from '../../../analysis/stores/store-calls';
import { type Callee, calleeOf, lookUpDefinitionData, perFunction } from '../../../analysis/summaries/descriptions';
import { type Code, codeAround } from '../../../analysis/summaries/project-code';
import { calledFunction, definitionOf, resultsOfFunction } from '../../../analysis/values/data-flow';
import { optionsIn } from '../../../analysis/values/evaluation/evaluate';
import { notFoundBranches } from '../../../analysis/values/not-found-branches';
import { mayMatch } from '../../../analysis/values/pattern-matching';
import { usesOfValue } from '../../../analysis/values/result-branches';
import { callsIn, collect, type FileFacts, functionClauseOf, parentOf } from '../../../elixir/facts';
import {
  type Call,
  calledModuleOf,
  callsBelow,
  type Expr,
  isAtom,
  keywordPair,
  keywordValue,
  pairsOf,
  stringValue,
} from '../../../elixir/ir';
import { bareFunctionNames, functionsWhere } from '../../../libraries/functions';
import type { ProjectFacts } from '../../../project/project';
import { readsOneRow } from './commits';

interface RowLookup {
  readonly repo: string | undefined;
  readonly schema: string;
  /** The columns that the lookup filters by, if known. */
  readonly columns: readonly string[] | undefined;
  /** Whether the lookup is on a query rather than a bare schema, and so may filter by more columns. */
  readonly isNarrowed: boolean;
  /** Whether the columns come from a `where` rather than from `get` or `get_by`. Such a lookup may tolerate duplicates. */
  readonly isByQuery: boolean;
  readonly absent: 'nil' | 'false';
}

/** A row lookup, and an insert into the same schema that runs if no row is found. */
export interface ConditionalInsert extends RowLookup {
  /** The lookup call: a repo call, or a project function that only wraps one. */
  readonly asked: Call;
  readonly insert: Call;
  /** The code that runs where no row is found. */
  readonly branch: Expr;
  /**
   * Whether a conflict raises: with `insert!`, with a bare struct, which declares no unique constraint, or if no pattern matches the error.
   */
  readonly raises: boolean;
  /** Whether the insert has `mode: :savepoint`, so that its failure leaves a transaction usable. */
  readonly hasSavepoint: boolean;
  /** Whether the insert has an `on_conflict` option, or unknown options that may include one. */
  readonly isUpsert: boolean;
}

export const repoLookupPattern = new RegExp(
  String.raw`epo\.(?:${bareFunctionNames(functionsWhere(({ oneRow }) => oneRow)).join('|')}|exists)\b(?!!)`,
);
export const repoInsertPattern = /epo\.insert\b/;

/** The kinds of parent node that test a call's result, or bind it for a later test. */
const testingParentKinds: ReadonlySet<Expr['kind'] | undefined> = new Set(['case', 'match', 'arrow', 'binary', 'if', 'unary', 'call']);

export function conditionalInserts(file: FileFacts, project: ProjectFacts | undefined): readonly ConditionalInsert[] {
  const code = codeAround(file, project);
  const mayReach = (call: Call, word: RegExp, hops: number) =>
    calledFunction(file, call) || project?.code.mayReach(`${call.module}.${call.name}`, word, hops);
  const searchBy = (call: Call) =>
    mayReach(call, repoLookupPattern, 0) ? lookUpDefinitionData(file, code, calleeOf(call), lookupsAndInsertsIn)?.search : undefined;
  return collect(file.exprs, (answer): ConditionalInsert[] => {
    const asked = answer.kind === 'block' ? answer.body.at(-1) : answer;
    if (asked?.kind !== 'call' || !testingParentKinds.has(parentOf(file, answer)?.kind)) return [];
    const def = functionClauseOf(file, asked)?.def;
    if (def?.module.name && project && !project.code.mayReachFrom(sourceOf(file), def.name, repoInsertPattern, 2)) return [];
    const search = isRepoCall(asked) ? rowLookupOf(file, asked, code) : searchBy(asked);
    if (!search) return [];
    for (const branch of notFoundBranches(file, { call: answer, absent: search.absent })) {
      for (const insert of callsBelow(branch)) {
        const made = isRepoCall(insert)
          ? insertOf(file, insert, code)
          : mayReach(insert, repoInsertPattern, 1) && insertInHelper(code, file, calleeOf(insert), search.schema);
        if (!made || made.schema !== search.schema) continue;
        const raises = made.raises || (made.isReturned && failsMatchOnError(file, insert));
        return [{ asked, insert, branch, isUpsert: made.isUpsert, hasSavepoint: made.hasSavepoint, raises, ...search }];
      }
    }
    return [];
  });
}

/**
 * Finds an insert into `schema` in a helper or its direct callees. Skips a helper that repeats the lookup first, since it is checked
 * separately.
 */
function insertInHelper(code: Code, file: FileFacts, helper: Callee, schema: string) {
  const steps = calleesOf(code, { calls: `${helper.module}.${helper.name}`, arity: helper.arity }).flatMap((fn) => fn.steps);
  const inner = steps.filter((step) => step.under.length === 0 && code.mayReach(step.calls, repoInsertPattern, 0));
  const accessesOf = (fn: Callee) => lookUpDefinitionData(file, code, fn, lookupsAndInsertsIn)?.accesses ?? [];
  const direct = accessesOf(helper);
  const first = [...direct, ...inner.flatMap((step) => calleesOf(code, step)).flatMap(accessesOf)].find((each) => each.schema === schema);
  // The helper may handle an error that its callee returns.
  return first && 'raises' in first ? { ...first, isReturned: first.isReturned && direct.includes(first) } : undefined;
}

/** Returns, per function, its lookups and inserts (`accesses`), and the lookup that is its only result, if any (`search`). */
const lookupsAndInsertsIn = (file: FileFacts) =>
  perFunction(file, (def) => {
    const [only, other] = resultsOfFunction(def).map((e) => (e.kind === 'call' && e.name === 'preload' ? e.args[0] : e));
    const calls = def.clauses.flatMap((clause) => callsIn(file, clause).filter(isRepoCall));
    const accesses = calls.flatMap((call) => insertOf(file, call) ?? rowLookupOf(file, call) ?? []);
    return { search: only?.kind === 'call' && !other && isRepoCall(only) ? rowLookupOf(file, only) : undefined, accesses };
  });

/** Parses a repo call that looks up a single row. */
function rowLookupOf(file: FileFacts, call: Call, code?: Code): RowLookup | undefined {
  const [queryable, by] = call.args;
  // Skip literal keys: such a row is created only once.
  const keys = pairsOf(by && definitionOf(file, by)).map(({ value }) => value);
  if (by && (keys.length > 0 ? keys : [by]).every(isLiteral)) return undefined;
  const absent = readsOneRow(call) && !call.name.endsWith('!') ? 'nil' : call.name === 'exists?' ? 'false' : undefined;
  if (!absent) return undefined;
  const { schema, columns: tested } = queryOf(file, queryable, code);
  const given = call.name === 'get' ? ['id'] : keys.length > 0 ? [...optionsIn(file, by).keys()] : undefined;
  const [isByQuery, isNarrowed] = [!call.name.startsWith('get'), !queryable || definitionOf(file, queryable).kind !== 'alias'];
  return schema ? { repo: calledModuleOf(call), schema, columns: isByQuery ? tested : given, absent, isNarrowed, isByQuery } : undefined;
}

function insertOf(file: FileFacts, call: Call, code?: Code) {
  const [row, options] = call.args;
  if (!row || !/^insert!?$/.test(call.name)) return undefined;
  const isUpsert = keywordPair(options, 'on_conflict') !== undefined || options?.kind === 'variable';
  const hasSavepoint = isAtom(keywordValue(options, 'mode'), 'savepoint');
  const fails = call.name === 'insert!' || definitionOf(file, row).kind === 'map' || failsMatchOnError(file, call);
  const raises = fails && !enclosingRunnersOf(file, call).includes('rescue');
  const isReturned = usesOfValue(file, call).every(({ kind }) => kind === 'returned');
  return { schema: queryOf(file, row, code).schema, isUpsert, raises, isReturned, hasSavepoint };
}

/** Whether an `{:error, changeset}` from the call raises at each of its uses, in a `=` or a `case`. A `with` passes it on. */
const failsMatchOnError = (file: FileFacts, call: Call): boolean =>
  usesOfValue(file, call).every(
    (use) => use.kind === 'matched' && use.at.kind !== 'arrow' && !use.patterns.some((pattern) => mayMatch(pattern, ['error', undefined])),
  );

const isLiteral = (e: Expr): boolean => e.kind === 'integer' || e.kind === 'attribute' || stringValue(e) !== undefined;
