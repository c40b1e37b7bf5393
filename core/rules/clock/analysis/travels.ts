import { defineForwardFlow } from '../../../analysis/solver/flow-onward';
import { lastPart } from '../../../analysis/sources/project-sources';
import { fieldWritesIn } from '../../../analysis/summaries/field-writes';
import type { Code } from '../../../analysis/summaries/project-code';
import { calledFunction } from '../../../analysis/values/data-flow';
import { functionsNamedBy, isOwnNodeCall } from '../../../analysis/values/known-functions';
import { mayComeFrom } from '../../../analysis/values/origins';
import { isMatchedOrOperand } from '../../../analysis/values/result-branches';
import {
  callsIn,
  callsTo,
  enclosing,
  type FileFacts,
  type FunctionDef,
  findModule,
  firstFound,
  fullNameOf,
  functionClauseOf,
  type ModuleDef,
  moduleOf,
  onceFor,
} from '../../../elixir/facts';
import { type Call, calledName, descendants, type Expr } from '../../../elixir/ir';
import { firstUpTo, noteDepth } from '../../../incremental/caps';
import { functionsWithEffect, hasAnyEffect, splitName } from '../../../libraries/functions';
import type { RelatedPlace } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { ownRegistration } from '../../../project/usage/cluster-names';
import { sinksIn } from '../../../project/usage/sinks';
import type { Place } from '../../../text/positions';
import { readingsReturnedBy } from './escapes';
import type { TimeCheck } from './time-checks';
import { hasReadingIn, publicResultsOf, readingsIn, type TimeTrace } from './time-flow';
/** Finds evidence that a module's callers carry a recorded time to another VM, where monotonic time would be meaningless. */

/** Returns a location that shows the time may leave the VM, if there is one. */
export function findCrossNodeUse(file: FileFacts, at: Expr, trace: TimeTrace, project: ProjectFacts | undefined): RelatedPlace | undefined {
  const module = moduleOf(file, at);
  const field = module && publicFieldIn(file, module, trace);
  return here('The time is a field of a public struct.', field) ?? findSharingOf(file, at, trace, project);
}

const here = (message: string, e: Expr | undefined) => e && { message, range: e.range };

/** The public functions that return the time. */
const makersOf = (file: FileFacts, module: ModuleDef, trace: TimeTrace): readonly FunctionDef[] =>
  module.functions.filter(
    ({ kind, clauses }) => kind === 'def' && clauses.some((clause) => hasReadingIn(trace, readingsReturnedBy(clause, file))),
  );

/** Returns where the module's table or its callers take the time out of the VM. */
export function findSharingOf(file: FileFacts, at: Expr, trace: TimeTrace, project: ProjectFacts | undefined): RelatedPlace | undefined {
  const module = moduleOf(file, at);
  if (!module) return undefined;
  const makers = makersOf(file, module, trace);
  // An Agent counts as well: the functions passed to it may use a time read on the caller's node.
  const isAsked = makers.some(({ callback }) => callback) || usesAgent(module, file);
  return (
    here('The table is written to disk here.', callsTo(file, [':ets.tab2file', ':ets.to_dets'], module)[0]) ??
    here('Processes of any node call this one.', isAsked ? ownRegistration(file, module, project)?.at : undefined) ??
    (project && findRemoteUseByCallers(project.code, makers, functionClauseOf(file, at)?.def))
  );
}

/** Whether the checked time arrives in a `handle_call` request, and there is no evidence that the server talks to another node. */
export function staysInLocalServer(file: FileFacts, { expr, trace }: TimeCheck, project: ProjectFacts | undefined): boolean {
  const module = moduleOf(file, expr);
  if (!module || !trace.isRequested || trace.readings.size > 0 || ownRegistration(file, module, project)) return false;
  if (callsIn(file, module).some((call) => isOwnNodeCall(call) || sinkCallsIn(file).has(call))) return false;
  return !project?.code.gather([lastPart(module.name)], remoteServersIn).includes(module.name);
}

const remoteServersIn = (file: FileFacts): readonly string[] =>
  sinksIn(file).flatMap(({ call }) => [...descendants(call)].flatMap((e) => (e.kind === 'alias' ? e.name : [])));

const usesAgent = onceFor((module: ModuleDef, file: FileFacts) => callsIn(file, module).some((call) => call.module === 'Agent'));

/**
 * Finds an expression that uses the time as a field of a public struct. A struct defined in this file counts as private if the module
 * records the time but never returns it, or if the file has an `@opaque` type.
 */
export function publicFieldIn(file: FileFacts, module: ModuleDef, trace: TimeTrace): Expr | undefined {
  const { fields, readings } = trace;
  const isState = readings.size > 0 && makersOf(file, module, trace).length === 0;
  const isPrivate = (name: string) => findModule(file, name) && (isState || file.declarations.some(({ keyword }) => keyword === '@opaque'));
  return firstFound(fields, ([name, [read]]) => {
    if (module.struct?.has(name) && !isPrivate(module.name)) return read;
    return fieldWritesIn(file, module, name).find((write) => {
      const struct = enclosing(file, write, 'map')?.struct;
      return struct?.kind === 'alias' && !isPrivate(struct.name);
    });
  });
}

/**
 * Finds where a caller sends or stores the result of one of `makers` (the functions that return the time), or runs one of them or `check`
 * on another node.
 */
function findRemoteUseByCallers(code: Code, makers: readonly FunctionDef[], check: FunctionDef | undefined): RelatedPlace | undefined {
  const names = [...makers, check].flatMap((def) => (def?.kind === 'def' && !def.callback ? fullNameOf(def) : []));
  const remote = firstFound(names, (name) =>
    code.gather([lastPart(splitName(name).module), `:${lastPart(name)}`], remoteFunctionsIn).find(({ runs }) => runs === name),
  );
  if (remote) return { message: 'Another node runs the function here.', path: remote.path, range: remote.range };
  const calls = makers.flatMap((def) => (def.callback ? [] : code.callsTo(fullNameOf(def))));
  const sink = firstFound(
    firstUpTo(calls, maxCallSitesTraced, 'calls of a function that returns a time', noteDepth),
    (call) => traceOutOfVm(code, call).sinks[0],
  );
  return sink && { message: 'The time leaves the VM here.', ...sink };
}

const maxCallSitesTraced = 10;

const remoteFunctionsIn = (file: FileFacts) =>
  callsTo(file, functionsWithEffect('runs on other nodes')).flatMap((call) =>
    functionsNamedBy(call).map((runs) => ({ runs, path: file.path, range: call.callee })),
  );

const sinkCallsIn = onceFor((file: FileFacts) => new Set<Expr>(sinksIn(file).map(({ call }) => call)));

/** Functions that serialise a value, or send it to a client. Controllers, channels and LiveViews import theirs. */
const outputFunctionPattern =
  /^(?:encode\w*|term_to_(?:binary|iovec)|pack|json|text|html|render|send_resp|resp|chunk|put_(?:session|resp_\w+)|push(?:_event)?|reply|broadcast\w*|sign|encrypt|publish|produce)!?$/;

export const isOutput = (file: FileFacts, call: Call): boolean =>
  sinkCallsIn(file).has(call) ||
  hasAnyEffect(call, 'encodes', 'asks another system', 'inserts job', 'sends mail') ||
  /^(?:File|:file|:gen_tcp|:gen_udp|:ssl)\./.test(calledName(call)) ||
  (outputFunctionPattern.test(call.name) && call.module !== 'GenServer' && !calledFunction(file, call));

const traceOutOfVm = defineForwardFlow<Place>('times that leave the VM', {
  stopAt: (file, by) => by.kind === 'call' && isOutput(file, by),
  to(file, { by, kind, path }) {
    if (by.kind === 'call' && isOutput(file, by)) return { path: file.path, range: by.callee };
    // A channel's reply is the second element of its result.
    const isReply = kind === 'returned' && path[0]?.startsWith('1/3') && functionClauseOf(file, by)?.def.name === 'handle_in';
    return isReply ? { path: file.path, range: by.range } : undefined;
  },
});

/**
 * For a lease that the module's callers hold, finds evidence that its holder is a node: the lease is built with a node name, or the module
 * compares against `node()`.
 */
export function holderNodeOf(file: FileFacts, { expr, trace }: TimeCheck): RelatedPlace | undefined {
  const module = moduleOf(file, expr);
  if (!module || trace.publicFunctions.size + trace.fields.size === 0 || functionClauseOf(file, expr)?.def.callback) return undefined;
  if (trace.readings.size > 0 && !hasReadingIn(trace, publicResultReadings(module, file))) return undefined;
  const named = firstFound(trace.fields.keys(), (name) => nodeWrittenWith(fieldWritesIn(file, module, name), file));
  const holder = named ?? comparedNodeIn(module, file);
  return holder && { message: 'The holder is a node, so other nodes see the lease.', range: holder.range };
}

/** Returns the first pair whose value may be a node name, in the maps that contain these writes. */
const nodeWrittenWith = onceFor((writes: readonly Expr[], file: FileFacts): Expr | undefined =>
  firstFound(writes, (write) => enclosing(file, write, 'map')?.pairs.find(({ value }) => mayComeFrom(file, value, 'this-node', 'nodes'))),
);

const comparedNodeIn = onceFor((module: ModuleDef, file: FileFacts) =>
  callsIn(file, module).find((call) => isOwnNodeCall(call) && isMatchedOrOperand(file, call)),
);

/** Returns the clock readings contained in the results of the module's public functions. */
export const publicResultReadings = onceFor(
  (module: ModuleDef, file: FileFacts): ReadonlySet<Call> => readingsIn(file, publicResultsOf(module)),
);
