import { type CallSite, callSiteOf, placeOf, runsInOtherProcess, stepAt, summaryAround } from '../../analysis/calls/call-graph';
import { entryPointsOfFunction, isRunByMany, runsConcurrently } from '../../analysis/processes/entry-points';
import { findOnSomeCallPath } from '../../analysis/solver/call-paths';
import { lockProtecting } from '../../analysis/stores/guards';
import { productionEntryPointsOf } from '../../analysis/stores/single-writer';
import { isRepoCall } from '../../analysis/stores/store-calls';
import { gatherNamed } from '../../analysis/summaries/descriptions';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import { parameterBehind } from '../../analysis/values/bindings';
import { calledFunction, capturesOf, definitionOf } from '../../analysis/values/data-flow';
import { evaluate, optionsIn } from '../../analysis/values/evaluation/evaluate';
import { keyOf } from '../../analysis/values/evaluation/value';
import { type Flow, traceBack } from '../../analysis/values/flow/backward';
import { itemKeepingFunctions, returnedBy } from '../../analysis/values/flow/containers';
import { everything, withPath } from '../../analysis/values/flow/parts';
import { ancestorsOf, collect, exprsIn, type FileFacts, fullNameOf, functionsIn } from '../../elixir/facts';
import { type Call, calledName, descendants, type Expr, hasPart, isAtom, isEnumeration, keywordValue, labelOf } from '../../elixir/ir';
import { firstUpTo } from '../../incremental/caps';
import { hasAnyEffect } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { contains } from '../../text/positions';
import { isUniqueWorker } from './analysis/repeated-steps';

export default {
  id: 'upsert-batches-deadlock',
  summary: 'Concurrent batches upsert rows in different orders, so they can deadlock.',
  category: 'availability',
  severity: 'warning',
  reportsAtOrigin: true,
  whyNoEdit: 'Sorting changes the order of generated ids and of `returning:`, and the rows may already arrive in order.',
  triggers: { words: ['insert_all'], pattern: /on_conflict/ },

  *check(file, { project }) {
    // SQLite has one writer at a time.
    if (project?.dependencies.has('ecto_sqlite3') && !project.dependencies.has('postgrex')) return;
    const code = codeAround(file, project);
    for (const { call, rows, target, conflict } of firstUpTo(upsertsIn(file), maxUpsertsPerFile, 'upserts of a file')) {
      const site = callSiteOf(file, call);
      const parts = rowInputsOf(file, rows);
      if (!site || isOrdered(file, code, site, parts, target)) continue;
      // Disjoint chunks cannot deadlock with each other, only with those of another caller that has the same keys.
      const chunking = disjointChunkingOf(parts);
      if (chunking && (hasConstantKeyColumn(file, parts, target) || !hasConcurrentCallers(code, file, chunking))) continue;
      const parallel = chunking ? undefined : findOnSomeCallPath(code, site, (way) => runsInParallel(code, way) || undefined);
      const isOneJob = productionEntryPointsOf(code, site).every(({ function: fn }) => isUniqueWorker(code, fn.module));
      if (!parallel && !chunking && (isOneJob || !isRunByMany(code, file, call))) continue;
      // Deduplicating a batch or incrementing on conflict suggests that the same keys recur.
      const repeats = parts.some((e) => /^Enum\.(?:uniq|dedup)/.test(calledName(e))) || hasPart(conflict, isIncrement);
      yield {
        range: call.callee,
        silencedBy: lockProtecting(file, project, { reads: [call], write: call }),
        message:
          'Deadlock between upserts: concurrent batches can lock shared rows in different orders, and one is aborted. Sort the rows by the conflict target.',
        ...(!(parallel && repeats && !hasConstantKeyColumn(file, parts, target)) && { severity: 'info' }),
        ...(parallel && { related: [{ message: 'Batches run concurrently here.', ...placeOf(parallel) }] }),
      };
    }
  },
} satisfies Rule;

/** Whether `e` is the key `inc:`, a sum, or SQL with a sum. */
const isIncrement = (e: Expr): boolean => isAtom(e, 'inc') || (e.kind === 'binary' ? e.operator : labelOf(e)).includes('+');

/** The maximum number of upserts checked per file, since each one's rows are traced through the whole file. */
const maxUpsertsPerFile = 25;

interface Upsert {
  readonly call: Call;
  readonly rows: Expr;
  readonly conflict: Expr;
  /** The columns of `conflict_target`; empty where they are not known. */
  readonly target: readonly string[];
}

/** Returns the `insert_all` calls that update on conflict, and whose rows are neither a list literal nor a query. */
const upsertsIn = (file: FileFacts): readonly Upsert[] =>
  collect(file.exprs, (call) => {
    if (call.kind !== 'call' || call.name !== 'insert_all' || !(isRepoCall(call) || hasAnyEffect(call, 'inserts rows'))) return [];
    const [rows, options] = [call.args.at(-2), optionsIn(file, call.args.at(-1))];
    const [given, columns] = [options.get('on_conflict'), options.get('conflict_target')];
    const conflict = given && definitionOf(file, given);
    if (!rows || !conflict || conflict.kind === 'variable' || isAtom(conflict, 'nothing') || isAtom(conflict, 'raise')) return [];
    const list = definitionOf(file, rows);
    if ((list.kind === 'list' && !list.tail) || (list.kind === 'call' && /^(?:from|select|subquery)$/.test(list.name))) return [];
    const value = columns && evaluate(file, columns);
    const target = (value?.kind === 'list' ? value.items : value ? [value] : []).map(keyOf);
    return {
      call,
      rows,
      conflict,
      target: target.every((each) => each !== undefined) ? target : [],
    };
  });

/** Traces the inputs of the rows, including the keys by which they are sorted or deduplicated. */
const rowInputsFlow: Flow<never> = {
  isComputed: true,
  through: (file, e) =>
    e.kind === 'call' && itemKeepingFunctions.test(calledName(e))
      ? withPath(
          e.args.flatMap((arg, at) => (at > 0 ? returnedBy(file, arg) : arg)),
          [everything],
        )
      : undefined,
};

/** Returns the expressions that the rows are computed from, nearest first, including those in same-file callers. */
const rowInputsOf = (file: FileFacts, rows: Expr): readonly Expr[] =>
  traceBack(file, rowInputsFlow, [[rows, [everything]]]).visits.map(({ e }) => e);

const sortFunctions = /^(?:Enum\.sort(?:_by)?|List\.keysort|:lists\.\w*sort|[\w.]+\.order_by)$/;
/** Matches map and set functions, which count as sorting: their key order does not depend on the order of the input. */
const mapOrderFunctions = /^(?:Enum\.(?:group_by|frequencies(?:_by)?)|Map\.(?:values|keys|to_list)|MapSet\.\w+)$/;

const isSort = (e: Expr): boolean => keywordValue(e, 'order_by') !== undefined || sortFunctions.test(calledName(e));

/** Returns, per function, facts missing from its summary: whether it sorts, and where it starts tasks in a loop. */
const sortAndTaskFactsIn = (file: FileFacts) =>
  functionsIn(file).map((def) => {
    const exprs = def.clauses.flatMap((clause) => exprsIn(file, clause));
    const tasks = exprs.filter(
      (e) => e.kind === 'call' && hasAnyEffect(e, 'another process') && [...ancestorsOf(file, e)].some(isEnumeration),
    );
    return { name: fullNameOf(def), sorts: exprs.some(isSort), tasksInLoops: tasks.map(({ range }) => range) };
  });

const sortAndTaskFactsOf = (code: Code, name: string) => gatherNamed(code, name, sortAndTaskFactsIn);

function isOrdered(file: FileFacts, code: Code, site: CallSite, parts: readonly Expr[], target: readonly string[]): boolean {
  const fieldsIn = (e: Expr): readonly string[] =>
    [...descendants(e)].flatMap((part) => (part.kind === 'field' ? part.name : part.kind === 'atom' ? part.value : []));
  const keys = [...target, ...parts.flatMap((e) => target.flatMap((key) => [keywordValue(e, key) ?? []].flat().flatMap(fieldsIn)))];
  const sortsIn = (name: string): boolean => sortAndTaskFactsOf(code, name).some(({ sorts }) => sorts);
  const orders = (e: Expr): boolean => {
    if (e.kind !== 'call') return isSort(e);
    const name = calledName(e);
    const fields = name === 'Enum.sort_by' && e.args[1] && target.length > 0 ? fieldsIn(e.args[1]) : [];
    if (sortFunctions.test(name)) return fields.length === 0 || fields.some((field) => keys.includes(field));
    return mapOrderFunctions.test(name) || (!calledFunction(file, e) && code.defines(e.module ?? '') && sortsIn(name));
  };
  const sortsFirst = (caller: CallSite): true | undefined =>
    (caller.function.path !== file.path && sortsIn(`${caller.function.module}.${caller.function.name}`)) || undefined;
  return parts.some(orders) || findOnSomeCallPath(code, site, sortsFirst) !== undefined;
}

/** Returns the call that splits a deduplicated list into the batches, which therefore share no rows. */
function disjointChunkingOf(parts: readonly Expr[]): Expr | undefined {
  const at = (name: RegExp): number => parts.findIndex((e) => name.test(calledName(e)));
  const chunking = at(/\.chunk_every$/);
  return chunking < at(/\.uniq(?:_by)?$/) ? parts[chunking] : undefined;
}

/** Whether several requests or jobs can run the function around `e` at once. */
function hasConcurrentCallers(code: Code, file: FileFacts, e: Expr): boolean {
  const fn = summaryAround(file, e);
  const entries = fn ? entryPointsOfFunction(code, fn) : [];
  return entries.some((entry) => runsConcurrently(entry) && !isUniqueWorker(code, entry.function.module));
}

/** Whether a conflict target column, such as an owner id, has one value for the whole batch. Different batches may then share no rows. */
const hasConstantKeyColumn = (file: FileFacts, parts: readonly Expr[], target: readonly string[]): boolean =>
  parts.some((row) =>
    target.some((key) => {
      const value = keywordValue(row, key);
      const parameter = value && parameterBehind(file, value.kind === 'field' ? value.subject : value);
      return parameter !== undefined && capturesOf(file, parameter.clause.def).length === 0;
    }),
  );

/** Whether the call runs in a task started in a loop, or in an `async_stream` or Flow without `max_concurrency: 1`. */
function runsInParallel(code: Code, site: CallSite): boolean {
  const { function: fn } = site;
  const { under } = stepAt(site);
  if (under.some((name) => /async_stream|^Flow\./.test(name)))
    return !fn.steps.some(({ args }) => args.at(-1)?.options?.max_concurrency === '1');
  const loops = runsInOtherProcess(stepAt(site))
    ? sortAndTaskFactsOf(code, `${fn.module}.${fn.name}`).flatMap(({ tasksInLoops }) => tasksInLoops)
    : [];
  return loops.some((range) => contains(range, placeOf(site).range));
}
