import { isInTask } from '../../analysis/processes/entry-points';
import { numberOf } from '../../analysis/values/evaluation/evaluate';
import { type FileFacts, functionClauseOf } from '../../elixir/facts';
import { type Call, type Capture, calledName, keywordValue } from '../../elixir/ir';
import { hasAnyEffect, libraryFunctionOf, libraryModuleOf, modulesWithEffect, serviceClientModules } from '../../libraries/functions';
import type { RelatedPlace, Rule } from '../../lint/rule';
import { diffCallbacks } from './analysis/tracker';

/** Blocking functions, and what each waits for. An entry without `name` covers the whole module. */
const blockingFunctions: readonly { readonly module: RegExp; readonly name?: RegExp; readonly what: string }[] = [
  { module: new RegExp(`^(?:${modulesWithEffect('reads rows').join('|')})$`), what: 'the database' },
  { module: new RegExp(`^(?:${serviceClientModules.join('|')})$`), what: 'another service' },
  {
    module: /^(?:GenServer|:gen_server|:gen_statem|Agent)$/,
    name: /^(?:call|multi_call|get|get_and_update|update)$/,
    what: 'another process',
  },
  { module: /^(?:Process|:timer)$/, name: /^sleep$/, what: 'a timer' },
  { module: /^Task$/, name: /^(?:await|await_many|yield)$/, what: 'a task' },
  { module: /^File$/, name: /^(?:read|write|stream|copy|cp|rm)/, what: 'the disk' },
];

export default {
  id: 'tracker-diff-blocking',
  summary: 'A tracker callback makes a blocking call.',
  category: 'availability',
  severity: 'warning',
  strict: true,
  reportsAtOrigin: true,
  whyNoEdit: 'Moving the work to a task changes its order and its failures, and only you know whether those matter.',
  triggers: { words: ['handle_diff', 'handle_metas'] },

  *check(file) {
    for (const { def, calls } of diffCallbacks(file)) {
      for (const call of calls) {
        const what = describeAwaitedResource(file, call);
        if (what === undefined) continue;
        const isOwn = functionClauseOf(file, call)?.def === def;
        yield {
          range: call.kind === 'call' ? call.callee : call.range,
          message: `Blocking call in a tracker callback: waiting for ${what} delays heartbeats, so live nodes can be marked as down. Move the work to a task.`,
          silencedBy: shortTimeoutOf(file, call),
          ...(!isOwn && { related: [{ message: 'This callback runs in the tracker process for each change.', range: def.nameRange }] }),
        };
      }
    }
  },
} satisfies Rule;

function describeAwaitedResource(file: FileFacts, call: Call | Capture): string | undefined {
  const row = blockingFunctions.find(({ module, name }) => module.test(libraryModuleOf(call.module)) && (!name || name.test(call.name)));
  const what = row?.what ?? (hasAnyEffect(call, 'runs on other nodes') && libraryFunctionOf(call)?.waits ? 'another node' : undefined);
  return what && !isInTask(file, call) ? what : undefined;
}

/** The longest harmless wait, in milliseconds. A tracker sends a heartbeat every 1.5 seconds. */
const maxHarmlessWaitMs = 500;

function shortTimeoutOf(file: FileFacts, call: Call | Capture): RelatedPlace | undefined {
  const at = timeoutPositions.get(calledName(call));
  const timeout = call.kind === 'call' ? (keywordValue(call.args.at(-1), 'timeout') ?? call.args[at ?? -1]) : undefined;
  const isShort = timeout && (numberOf(file, timeout) ?? Number.NaN) <= maxHarmlessWaitMs;
  return isShort ? { message: 'This timeout is shorter than a heartbeat.', range: timeout.range } : undefined;
}

const timeoutPositions = new Map(
  Object.entries({ 'GenServer.call': 2, 'Task.await': 1, 'Task.await_many': 1, 'Task.yield': 1, ':rpc.call': 4, ':erpc.call': 4 }),
);
