import { callSiteOf, placeOf, stepAt } from '../../analysis/calls/call-graph';
import { projectCallers, someCallPath } from '../../analysis/solver/call-paths';
import { defineFlow } from '../../analysis/solver/flow';
import { lookUpDefinitionData, perModule } from '../../analysis/summaries/descriptions';
import { codeAround } from '../../analysis/summaries/project-code';
import { conditionsOf } from '../../analysis/values/control-dependence';
import { definitionOf, exprsRunBy, precedes } from '../../analysis/values/data-flow';
import { type Flow, traceBack } from '../../analysis/values/flow/backward';
import { withPath } from '../../analysis/values/flow/parts';
import { messageTagOf } from '../../analysis/values/flow/places';
import {
  callsIn,
  callsTo,
  type FileFacts,
  type FunctionClause,
  functionClauseOf,
  groupBy,
  moduleOf,
  onceFor,
  textOf,
} from '../../elixir/facts';
import { atomOrTagOf, type Call, calledName, descendants, type Expr, tagOf, tupleItems } from '../../elixir/ir';
import { hasAnyEffect, libraryFunctionOf } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { parseChildSpec } from '../../project/on-demand';

export default {
  id: 'call-to-closing-process',
  summary: 'A process that is started on demand stops by itself, and a caller that has just found it crashes.',
  category: 'availability',
  severity: 'info',
  whyNoEdit: 'The cure is a retry around the lookup and the call, and only you know whether the request is safe to send twice.',
  triggers: { calls: ['GenServer.call'], pattern: /\{:stop\b|already_started/ },

  *check(file, { project }) {
    const code = codeAround(file, project);
    for (const call of callsTo(file, ['GenServer.call'])) {
      const [target, message] = call.args;
      const own = moduleOf(file, call);
      if (!own || !target || !message) continue;
      const closingOf = (server: string | undefined) => {
        const closing = lookUpDefinitionData(file, code, server, selfStopsIn);
        return closing?.requests.includes(messageTagOf(definitionOf(file, message))) ? closing : undefined;
      };
      // Check the server's own file first, to avoid reading other files for a server that never stops.
      const isServer = own.functions.some(({ name, callback }) => callback && name === 'handle_call');
      if (isServer && !closingOf(own.name)) continue;
      const start = findOrStartFlow.into(file, target, code).sources[0] ?? precedingEnsureStarted(file, call, target);
      const server = isServer ? own.name : start?.found;
      const closing = start && closingOf(server);
      const site = closing && callSiteOf(file, call);
      if (!start || !closing || !site || (start.found && start.found !== server)) continue;
      const { found } = someCallPath(site, {
        ...projectCallers(code),
        stopAt: (at) => stepAt(at).under.includes('catch') || undefined,
        limits: { hops: 3 },
      });
      yield {
        range: call.callee,
        message:
          'Race between lookup and call: this process stops by itself, so a caller that has just found it can crash. Catch `:exit` and start it again.',
        related: [
          { message: 'A running process is reused here.', ...start.at },
          { message: 'The process stops here.', ...closing.at },
        ],
        cause: server ?? '',
        silencedBy: found && { message: 'The exit is caught here.', ...placeOf(found) },
      };
    }
  },
} satisfies Rule;

const isStart = (e: Expr): e is Call =>
  e.kind === 'call' &&
  (hasAnyEffect(e, 'starts child') || /^(?:(?:Dynamic)?Supervisor\.start_child|GenServer\.start(?:_link)?)$/.test(calledName(e)));

/** Returns the module that the call starts, or an empty string if unknown. */
function moduleStartedBy(file: FileFacts, call: Call): string {
  const child = call.args[call.name === 'start_child' ? 1 : 0];
  return (child && parseChildSpec(file, definitionOf(file, child))?.module) ?? '';
}

/** Whether the function around `start` also accepts a running process: it looks up the name or matches `:already_started`. */
function reusesRunningProcess(file: FileFacts, start: Call): boolean {
  const body = functionClauseOf(file, start)?.clause.body;
  return [...(body ? descendants(body) : [])].some(
    (e) => tagOf(e) === 'already_started' || /\.(?:whereis(?:_name)?|lookup)$/.test(calledName(e)),
  );
}

const findOrStartFlow = defineFlow<string>('processes that are found or started', {
  crosses: ['result', 'caller', 'argument'],
  from: (file, e, path) => path.length > 0 && isStart(e) && reusesRunningProcess(file, e) && moduleStartedBy(file, e),
});

/** Finds a call such as `ensure_started(id)` before a call to a `:via` or `:global` name. */
function precedingEnsureStarted(file: FileFacts, call: Call, target: Expr) {
  const clause = functionClauseOf(file, call);
  if (!clause || !/^(?:via|global)$/.test(tagOf(definitionOf(file, target)) ?? '')) return undefined;
  const start = findOrStartCallsIn(clause, file).find(({ calls }) => calls.some((other) => precedes(file, other, call)))?.start;
  return start && { found: moduleStartedBy(file, start), at: { path: file.path, range: start.callee } };
}

/**
 * Groups the clause's calls by source text. Returns each group (`calls`) that leads to code that finds or starts a process, with the start
 * call (`start`).
 */
const findOrStartCallsIn = onceFor((clause: FunctionClause, file: FileFacts) =>
  [...groupBy(callsIn(file, clause), ({ range }) => textOf(file, range)).values()].flatMap((calls) => {
    const start = exprsRunBy(file, calls.slice(0, 1)).find((e): e is Call => isStart(e) && reusesRunningProcess(file, e));
    return start ? { calls, start } : [];
  }),
);

const normalStopFlow: Flow<true> = {
  from: (_file, e) => tagOf(e) === 'stop' && /^(?:normal|shutdown)$/.test(atomOrTagOf(tupleItems(e)[1]) ?? ''),
};

/** Whether a Redis reply decides the stop, as when a lease is lost. That is a failure, not a routine stop. */
const isDecidedByRedis = (file: FileFacts, stop: Expr): boolean =>
  conditionsOf(file, stop).some(([condition]) =>
    exprsRunBy(file, [condition]).some((e) => e.kind === 'call' && libraryFunctionOf(e)?.commands),
  );

/**
 * For each server, returns where it stops by itself and which requests it handles. A self-stop happens on a timeout, on its own timer, or
 * in a clause that either stops or continues, as when the last member leaves.
 */
const selfStopsIn = (file: FileFacts) =>
  perModule(file, (module) => {
    const clauses = module.functions.flatMap((def) => (def.callback && /^handle_(?:info|cast|call)$/.test(def.name) ? def.clauses : []));
    const timers = callsTo(file, ['Process.send_after'], module).map(({ args }) => messageTagOf(args[1]));
    const [stop] = clauses.flatMap(({ def, clause }) => {
      const tag = messageTagOf(clause.patterns[0]);
      const { sources, ends } = traceBack(file, normalStopFlow, withPath([clause.body], []));
      const isTimed = def.name === 'handle_info' && (tag === 'timeout' || timers.includes(tag));
      return isTimed || ends.some(({ at }) => /^(?:no)?reply$/.test(tagOf(at.e) ?? ''))
        ? sources.filter(({ at }) => !isDecidedByRedis(file, at.e))
        : [];
    });
    const requests = clauses.flatMap(({ def, clause }) => (def.name === 'handle_call' ? messageTagOf(clause.patterns[0]) : []));
    return stop && { at: { path: file.path, range: stop.at.e.range }, requests };
  });
