/**
 * Finds wall-clock readings that escape their module. Unknown code may store them, send them or use them as dates, so they must stay
 * wall-clock time.
 */

import { lastPart } from '../../../analysis/sources/project-sources';
import { nounOfWrite } from '../../../analysis/stores/operations';
import { patternIds } from '../../../analysis/summaries/field-writes';
import { calledFunction, definitionOf, resultsOf } from '../../../analysis/values/data-flow';
import { storageWritesOf } from '../../../analysis/values/flow/places';
import {
  callsIn,
  callsTo,
  collect,
  type FileFacts,
  type FunctionClause,
  type FunctionDef,
  isProcess,
  type ModuleDef,
  moduleOf,
  onceFor,
} from '../../../elixir/facts';
import { atomOrTagOf, type Call, type Expr, tagOf, tupleItems } from '../../../elixir/ir';
import { hasAnyEffect } from '../../../libraries/functions';
import type { ProjectFacts } from '../../../project/project';
import { sinksIn } from '../../../project/usage/sinks';
import { hasReadingIn, isStandardLibraryCall, readingsIn, type TimeTrace } from './time-flow';

/** Matches modules that are assumed to print a value or compute with it, without storing it. */
const nonStoringModules =
  /^(?:Logger|IO|:logger|:io|:telemetry|(?:Naive)?DateTime|Date|Time|Calendar|:calendar|Integer|Float|String|:lists|:maps)$/;

export function escapingArgumentsOf(file: FileFacts, e: Expr): readonly Expr[] {
  if (e.kind === 'apply') return e.args;
  if (e.kind !== 'call' || storageWritesOf(file, e).length > 0) return [];
  if (isStandardLibraryCall(e)) return /^(?:apply|send)$/.test(e.name) ? e.args : [];
  const def = calledFunction(file, e);
  const stays = def ? def.kind !== 'defdelegate' : nonStoringModules.test(e.module ?? '') || (e.local && e.name === 'assign');
  return stays || hasAnyEffect(e, 'sets field', 'shifts time', 'subtracts time') ? [] : e.args;
}

/** Returns the wall-clock readings that are sent, persisted, or passed to a dynamic call or to another module that may store them. */
export const escapingReadings = onceFor((file: FileFacts): ReadonlySet<Call> => {
  const patterns = patternIds(file);
  const passed = collect(file.exprs, (e) => (patterns.has(e.id) ? [] : escapingArgumentsOf(file, e)));
  return readingsIn(file, [...sinksIn(file).flatMap(({ data }) => data), ...passed]);
});

export const isNamedLikeWrite = (e: Expr): boolean => e.kind === 'call' && nounOfWrite(e.name.replace(/!$/, '')) !== undefined;

const sentOrStoredReadings = onceFor((file: FileFacts): ReadonlySet<Call> => {
  const written = collect(file.exprs, (e) => (isNamedLikeWrite(e) ? escapingArgumentsOf(file, e) : []));
  return readingsIn(file, [...sinksIn(file).flatMap(({ data }) => data), ...written]);
});

/** The readings that are packed into bits, as in a Snowflake or a ULID. */
export const packedReadings = onceFor((file: FileFacts) =>
  readingsIn(
    file,
    collect(file.exprs, (e) => {
      if (e.kind === 'binary') return e.operator === '<<<' ? [e.left] : [];
      return e.kind === 'bitstring' ? e.items : e.kind === 'call' && e.name === 'bsl' ? e.args.slice(0, 1) : [];
    }),
  ),
);

/** Whether the time is sent to another node or written to a store, where monotonic time would be meaningless. */
export const isSentOrStored = (file: FileFacts, trace: TimeTrace): boolean => hasReadingIn(trace, sentOrStoredReadings(file));

/** Returns the clock readings in a clause's result. For a callback, only the reply counts. */
export const readingsReturnedBy = onceFor(({ def, clause }: FunctionClause, file: FileFacts): ReadonlySet<Call> => {
  if (def.callback === undefined) return readingsIn(file, [clause.body]);
  const results = resultsOf(clause.body).map((result) => definitionOf(file, result));
  const replies = results.flatMap((e) => (tagOf(e) === 'reply' ? tupleItems(e).slice(1, 2) : []));
  return readingsIn(file, replies);
});

/**
 * Returns the public clauses through which a module may expose stored values. Empty for a stateless module: its callers are assumed to hold
 * its records and pass them back, as in `Lease.valid?(Lease.grant())`.
 */
export const gettersOf = onceFor((module: ModuleDef, file: FileFacts): readonly FunctionClause[] => {
  const stores =
    isProcess(module) ||
    module.functions.some(({ callback }) => callback) ||
    callsIn(file, module).some((call) => storageWritesOf(file, call).length > 0);
  return stores ? module.functions.filter(({ kind }) => kind === 'def').flatMap(({ clauses }) => clauses) : [];
});

/** The stored readings that a public function or a reply returns. */
export const readingsExposedByGetters = (file: FileFacts, module: ModuleDef): readonly Call[] =>
  gettersOf(module, file).flatMap((getter) => [...readingsReturnedBy(getter, file)]);

/**
 * Whether another module appears to call the function or, for a `handle_call` clause, to send its request (directly or through a client
 * function). Other files are checked by text search.
 */
function isUsedByOthers(file: FileFacts, { def, clause }: FunctionClause, project: ProjectFacts | undefined): boolean {
  const { module } = def;
  const isNamed = (word: string): boolean =>
    project?.code.filesWith([lastPart(module.name), word]).some(({ path }) => path !== file.path) ?? false;
  const isCalled = ({ name }: FunctionDef): boolean =>
    isNamed(`.${name}`) || callsTo(file, [`${module.name}.${name}`]).some((call) => moduleOf(file, call) !== module);
  if (def.callback === undefined) return isCalled(def);
  const request = atomOrTagOf(clause.patterns[0]);
  const asks = (client: FunctionClause): boolean =>
    callsTo(file, ['GenServer.call'], client).some(({ args }) => atomOrTagOf(args[1]) === request);
  return isNamed(`:${request}`) || module.functions.some((client) => client.clauses.some(asks) && isCalled(client));
}

/** Whether the time that is checked at `at` is passed out of its module, or returned to another module of the project. */
export function escapesModule(file: FileFacts, at: Expr, trace: TimeTrace, project: ProjectFacts | undefined): boolean {
  const module = moduleOf(file, at);
  if (!module || trace.readings.size === 0) return false;
  if (hasReadingIn(trace, escapingReadings(file))) return true;
  return gettersOf(module, file).some(
    (getter) => hasReadingIn(trace, readingsReturnedBy(getter, file)) && isUsedByOthers(file, getter, project),
  );
}
