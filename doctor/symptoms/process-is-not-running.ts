/** The log lines of a symptom: a registry, table or process is missing while a node starts or stops. */
import { childStartFailureLine, libraryTableFrameLine, releaseTask, remoteCaller, sigtermLine } from '../log/context';
import { findAdjacent, type Log, type LogMatch, likely, possible, type Suspicion, withRemainingCauses } from '../log/log-line';
import type { Symptom } from '../symptom';
import { symptomOf } from '../symptom-page';
import page from './process-is-not-running.md';

const causes = ['children-in-wrong-order', 'application-not-started', 'process-not-in-tree'] as const;

/** All these causes log the same error, so distinguish them by the stack trace and the preceding lines. */
function missingProcessSuspicions(seen: LogMatch, log: Log): readonly Suspicion[] {
  const caller = findAdjacent(seen, remoteCaller, log, 2, 12);
  if (caller) return withRemainingCauses(causes, possible('peer-not-ready', caller), possible('peer-has-other-role', caller));
  const start = findAdjacent(seen, childStartFailureLine, log, 6, 0);
  if (start) return [possible('children-in-wrong-order', start), possible('process-not-in-tree')];
  const task = findAdjacent(seen, releaseTask, log, 3, 16);
  if (task) return withRemainingCauses(causes, likely('application-not-started', task));
  const stop = findAdjacent(seen, sigtermLine, log, 40, 0);
  return withRemainingCauses(causes, stop && likely('children-in-wrong-order', stop));
}

const missingProcessAdvice =
  'The error does not say why the process was missing. Add the lines before it, and compare its time with the start and stop of the node.';

export const processIsNotRunning: Symptom = symptomOf(page, [
  {
    origin:
      'Elixir: Registry; Ecto: repo/registry.ex; Oban: registry.ex; Phoenix: endpoint.ex; Nebulex: cache/registry.ex; syn: syn_registry.erl',
    causes,
    forms: [
      'unknown registry: <alias>',
      'could not lookup Ecto repo <module> because it was not started',
      'could not lookup <module> because it was not started',
      'could not lookup Nebulex cache <module>',
      'No Oban instance named',
      'could not find persistent term for endpoint',
      'Phoenix.Tracker.pool_size/1',
      'invalid_scope, <module>}, [{:syn',
      'Erlang error: {:invalid_scope,',
    ],
    suggests: missingProcessSuspicions,
    leavesOpen: missingProcessAdvice,
  },
  {
    origin: 'OTP: erl_stdlib_errors.erl; Elixir: Exception.format_exit/1',
    causes,
    forms: [
      'the table identifier does not refer to an existing ETS table',
      'argument error (stdlib) :ets.',
      'argument error (stdlib <word>) :ets.',
      'badarg, [{:ets,',
      'GenServer.call(<module>,…(EXIT) no process',
      'GenServer.stop(<module>,…(EXIT) no process',
      'GenServer.call(<module>,…(EXIT) shutdown',
      'noproc, {:gen_server, :call, [<module>,',
      'noproc, {GenServer, :call, [<module>,',
    ],
    // Without a library stack frame or another supporting line, this is an ordinary application error.
    suggests: (seen, log) =>
      seen.values.module !== 'pg' &&
      !seen.text.includes('ProcessesSupervisor, :normal') &&
      (findAdjacent(seen, libraryTableFrameLine, log, 0, 8) || missingProcessSuspicions(seen, log)[0]?.with.length)
        ? missingProcessSuspicions(seen, log)
        : [],
    leavesOpen: missingProcessAdvice,
  },
  {
    origin: 'Horde: dynamic_supervisor_impl.ex',
    causes: ['horde-stops-twice'],
    forms: ['ProcessesSupervisor, :normal, :infinity)…(EXIT) no process'],
    suggests: (seen, log) => [likely('horde-stops-twice', findAdjacent(seen, sigtermLine, log, 40, 0))],
  },
  {
    origin: 'Cachex: Cachex.Error',
    causes: ['peer-not-ready', ...causes],
    forms: ['Specified cache not running'],
    leavesOpen: missingProcessAdvice,
  },
  {
    origin: 'OTP: pg.erl',
    causes: ['pg-scope-not-started'],
    forms: ['join_local,…(EXIT) no process', 'noproc, {:gen_server, :call, [<module>, {:join_local'],
    suggests: () => [likely('pg-scope-not-started')],
  },
]);
