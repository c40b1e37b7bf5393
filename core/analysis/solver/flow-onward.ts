/**
 * Forward data flow across the project: follows a value into the functions that it is passed to, and to the callers of those that return
 * it. A rule configures it with a `ForwardFlow` (`values/flow/forward.ts`), whose `to` must return plain data.
 */

import { callsAt, callsTo, type FileFacts, findFunction, findModule, fullNameOf, functionClauseOf } from '../../elixir/facts';
import { countSteps } from '../../elixir/step-budget';
import { noteDepth } from '../../incremental/caps';
import { splitName } from '../../libraries/functions';
import type { Place } from '../../text/positions';
import type { Code } from '../summaries/project-code';
import { parameterPatternsAt } from '../values/flow/backward';
import { type ForwardFlow, type TracedUse, traceForward } from '../values/flow/forward';
import { type Selectors, withPath } from '../values/flow/parts';
import { parameterizedFind } from './flow';

export interface ForwardFlowResult<Found> {
  /** The results of `to`, nearest first. */
  readonly sinks: readonly Found[];
  /** Whether the value also reaches code that is not followed, so there may be more sinks. */
  readonly isOpen: boolean;
}

/**
 * Where a trace starts in one file. `call`: the result of the call whose name begins at `start`. `result`: the results of all calls of a
 * function. `parameter`: a function's parameter.
 */
type TraceQuery = { readonly path: Selectors; readonly isEntered: boolean } & (
  | { readonly kind: 'call'; readonly start: number }
  | { readonly kind: 'result'; readonly name: string }
  | {
      readonly kind: 'parameter';
      readonly name: string;
      readonly arity: number;
      readonly index: number;
      readonly start: number;
      readonly within: string;
    }
);

interface FileSegment<Found> {
  readonly file: string;
  readonly sinks: readonly Found[];
  /** Where the trace continues in other files. Undefined marks a use that cannot be followed. */
  readonly next: readonly (TraceQuery | undefined)[];
}

const maxSegments = 40;

/**
 * Defines a tracer that follows the result of the call at a place, without entering the calls at `leftOut`. `name` is its cache key, so
 * define each once, at the top level.
 */
export function defineForwardFlow<Found>(
  name: string,
  flow: ForwardFlow<Found>,
): (code: Code, call: Place, leftOut?: readonly Place[]) => ForwardFlowResult<Found> {
  function legsIn(file: FileFacts, question: TraceQuery): readonly FileSegment<Found>[] {
    const start = startExprsOf(file, question);
    if (start.length === 0) return [];
    const { sinks, open, isCut } = traceForward(file, flow, withPath(start, question.path), question.isEntered ? [undefined] : []);
    const next = [...open.map((use) => nextQueryFor(file, use)), ...(isCut ? [undefined] : [])];
    return [{ file: file.path, sinks: sinks.map(({ found }) => found), next }];
  }

  return (code, call, leftOut = []) => {
    const work: [string, TraceQuery | undefined][] = [[call.path, { kind: 'call', start: call.range.start, path: [], isEntered: false }]];
    const [sinks, asked]: [Found[], Set<string>] = [[], new Set()];
    let isOpen = false;
    const findFor = (question: TraceQuery) => parameterizedFind(name, question, legsIn);
    for (const [file, question] of work) {
      countSteps();
      const key = JSON.stringify([file, question]);
      if (
        asked.has(key) ||
        (question?.kind === 'parameter' && leftOut.some(({ path, range }) => path === file && range.start === question.start))
      )
        continue;
      if (!question || asked.add(key).size > maxSegments) {
        if (question) noteDepth(`it follows a value through only ${maxSegments} calls between files`);
        isOpen = true;
        continue;
      }
      let legs: readonly unknown[];
      if (question.kind === 'call') legs = code.gatherIn(file, findFor(question));
      else if (question.kind === 'result') legs = code.gatherCalling(question.name, findFor(question));
      else {
        const names = question.name.includes('.') ? [question.name] : code.meaningsOf(question.name, question.within);
        legs = names.flatMap((name) =>
          code.gatherAt(splitName(name).module, findFor({ ...question, name, start: 0, within: '', isEntered: true })),
        );
        // The callee's result may be derived from the argument, so follow it too.
        work.push([file, { kind: 'call', start: question.start, path: [], isEntered: question.isEntered }]);
      }
      isOpen ||= legs.length === 0 && question.kind !== 'result';
      for (const leg of legs as readonly FileSegment<Found>[]) {
        sinks.push(...leg.sinks);
        for (const next of leg.next) work.push([leg.file, next]);
      }
    }
    return { sinks, isOpen };
  };
}

function startExprsOf(file: FileFacts, question: TraceQuery) {
  if (question.kind === 'result') return callsTo(file, [question.name]);
  if (question.kind === 'call') return callsAt(file, question.start);
  const { module, name } = splitName(question.name);
  const home = findModule(file, module);
  const def = home && findFunction(home, name, question.arity);
  return def ? parameterPatternsAt(def, question.index, question.arity) : [];
}

function nextQueryFor(file: FileFacts, { kind, by, e, path, calls }: TracedUse): TraceQuery | undefined {
  const def = functionClauseOf(file, by)?.def;
  if (kind === 'returned') return def && { kind: 'result', name: fullNameOf(def), path, isEntered: false };
  if (by.kind !== 'call' || by.receiver) return undefined;
  const name = by.module === undefined ? by.name : `${by.module}.${by.name}`;
  const at = { arity: by.args.length, index: by.args.indexOf(e), start: by.callee.start, within: def?.module.name ?? '' };
  return { kind: 'parameter', name, ...at, path, isEntered: calls.length > 0 };
}
