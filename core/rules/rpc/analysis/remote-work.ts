/** What the work of a remote call waits for on the other node. */

import { findIn, findInFunction, libraryOf, type Search, searchFor } from '../../../analysis/calls/call-graph';
import { clientOr } from '../../../analysis/calls/external-effects';
import { codeAround } from '../../../analysis/summaries/project-code';
import { constantOf } from '../../../analysis/values/evaluation/evaluate';
import type { FileFacts } from '../../../elixir/facts';
import type { Call } from '../../../elixir/ir';
import { schemaChanges } from '../../../libraries/mnesia';
import type { ProjectFacts } from '../../../project/project';

export const callsServer = searchFor(/GenServer/, (_, { calls }) => calls === 'GenServer.call');

export const callsServerWithTimeout = searchFor(/GenServer/, (_, { calls, arity }) => calls === 'GenServer.call' && arity === 3);

const waiting = /^(?:(?:Process|:timer)\.sleep|System\.(?:cmd|shell))$/;

export const waits = searchFor(
  clientOr('sleep|System|mnesia'),
  (code, step) => waiting.test(step.calls) || schemaChanges.test(step.calls) || libraryOf(code, step)?.does === 'asks another system',
);

/** A `multi_call` queues behind whatever else its server does, so all callbacks count. */
export function remoteWorkHas(search: Search, file: FileFacts, call: Call, project: ProjectFacts | undefined): boolean {
  const code = codeAround(file, project);
  if (call.name !== 'multi_call') return findIn(search, code, file, call) !== undefined;
  const server = call.args.at(-2);
  const functions = code.functionsOf((server && constantOf(file, server)) ?? '');
  return functions.some((fn) => fn.callback !== undefined && findInFunction(search, code, fn));
}
