/**
 * Drafts the drills of `state-on-one-node`. They name no registry, so the same file runs before and after a fix. The first shows the bug.
 * The others pass before the fix, so `verify` calls a fix worse if it breaks them. Each is inconclusive unless its calls work on one node.
 */

import { localStateOf } from '../analysis/servers/local-state';
import { type Server, serversIn } from '../analysis/servers/servers';
import type { Code } from '../analysis/summaries/project-code';
import { localStateDrillNames } from '../lab/two-nodes';
import { registryServerModules, sharedStoreModules } from '../libraries/functions';
import type { Range } from '../text/positions';
import { sampleTexts } from './drafted-call';
import { type Draft, indented, isAlias, todo } from './placeholders';
import { isRestarted } from './restarts';
import { finderOf, starterOf } from './server-api';

export function draftSecondNodeDrill(code: Code, path: string, range: Range): Draft | undefined {
  const server = code.gatherIn(path, serversIn).find((each) => each.range.start === range.start);
  const state = server && isAlias(server.module) && localStateOf(code, server);
  if (!state) return undefined;
  const { module } = server;
  const starter = starterOf(code, server, state.name);
  const makesKey = starter ? starter.keyOfResult !== undefined : state.symptom === 'not found';
  const canReopen = !makesKey && !starter?.insertsRows;
  const start = starter?.text ?? todo(`start ${module} ${makesKey ? 'and return its key' : 'for key'}`);
  const [key, otherKey] = starter?.keys ?? sampleTexts;
  const find = canReopen ? undefined : (finderOf(code, server, state.name) ?? todo(`find or read ${module} by key`));
  const argument = makesKey ? '' : ', key';
  const startOnA = `start(:a${makesKey ? '' : ', key()'})`;
  const others = [...(isRestarted(code, server) ? [crashDrill(module, startOnA)] : []), ...(canReopen ? [healDrill(module)] : [])];
  return {
    ...(canReopen
      ? oneProcessDrill(module)
      : foundElsewhereDrill(module, startOnA, makesKey ? (starter?.keyOfResult ?? 'created') : 'key()')),
    others,
    helpers: [
      ...(makesKey ? [] : [`defp key, do: ${key}`, ...(canReopen ? [`defp other_key, do: ${otherKey}`] : []), '']),
      `defp open(node${argument}), do: attempt(fn -> on(node, ${start}) end)`,
      ...(find ? [`defp find(node, key), do: attempt(fn -> on(node, ${find}) end)`] : []),
      '',
      ...commonHelpers(server, argument),
      ...(others.length > 0 ? ['', ...waitHelper] : []),
      ...(canReopen ? ['', ...libraryHelper] : []),
    ],
  };
}

const drillOf = (title: string, steps: readonly string[], comments: readonly string[]): Draft => ({
  title,
  lines: ['nodes 2', '', ...comments.map((line) => `# ${line}`), 'steps do', ...indented(steps), 'end'],
});

const raiseComment = 'A `raise` makes the drill inconclusive.';

/** For a starter that takes the key. */
const oneProcessDrill = (module: string): Draft =>
  drillOf(
    `${module} ${localStateDrillNames.duplicated}`,
    [
      'start(:a, key())',
      'first = running()',
      '',
      'again = open(:a, key())',
      'if running() != first, do: raise("A second call on a started or ended a process, so this key does not name one.")',
      '',
      'on_b = open(:b, key())',
      'last = running()',
      'if first -- last != [], do: raise("The process on a has exited.")',
      '',
      `assert last == first, "${module} #{inspect(key())} runs on both a and b"`,
      `assert outcome(on_b) == outcome(again), "${module} #{inspect(key())} runs on a, but opening it on b gives #{inspect(on_b)}"`,
    ],
    [raiseComment],
  );

/** For a starter that makes the key, or cannot be called twice. */
const foundElsewhereDrill = (module: string, start: string, key: string): Draft =>
  drillOf(
    `${module} ${localStateDrillNames.notFound}`,
    [
      key.includes('created') ? `{created, _pids} = ${start}` : start,
      `key = ${key}`,
      'on_b = find(:b, key)',
      'on_a = find(:a, key)',
      '',
      'if outcome(on_a) in [nil, false, :error, :failed, outcome(find(:a, "missing"))],',
      '  do: raise("Even on a, the call does not show that the process runs: #{inspect(on_a)}")',
      '',
      `assert outcome(on_b) == outcome(on_a), "${module} #{inspect(key)} runs on a, but b does not find it"`,
    ],
    [raiseComment],
  );

const crashDrill = (module: string, start: string): Draft =>
  drillOf(
    `${module} is back after a crash`,
    [
      `{_created, [pid | _]} = ${start}`,
      'first = running()',
      'on(:a, Process.exit(pid, :kill))',
      'give_time(fn -> running() -- first != [] end)',
      '',
      `assert running() -- first != [], "${module} is not restarted after a crash"`,
    ],
    ['A fix must not take away its restarts.'],
  );

/** Each node has one of the older processes, since a registry may choose by the nodes' names. With a local name, all copies stay. */
const healDrill = (module: string): Draft =>
  drillOf(
    `${module} outlives a younger copy at a heal`,
    [
      'on([:a, :b], trace_stores())',
      '{_, on_a} = start(:a, key())',
      '{_, on_b} = start(:b, other_key())',
      'older = Enum.reject(on_a ++ on_b, &on(node(&1), in_syn_or_horde?(&1) and loaded_state?(&1)))',
      'first = running()',
      '',
      'cut(:a)',
      'open(:b, key())',
      'open(:a, other_key())',
      'heal()',
      'give_time(fn -> length(running()) <= length(first) end)',
      '',
      '# A process that stops when it is idle is soon followed by its copy.',
      'give_time(fn -> older -- running() == [] or running() -- first == [] end)',
      'replaced = if running() -- first == [], do: [], else: older -- running()',
      '',
      'assert replaced == [],',
      `       "The heal kept the younger ${module}. This drill suits state that lives only in the process, and can be deleted otherwise"`,
    ],
    ['Two libraries choose the survivor themselves. Their processes are exempt if they load their state from a store.'],
  );

const commonHelpers = ({ module, isAgent }: Server, argument: string): readonly string[] => [
  '# Returns the answer, and the new processes.',
  `defp start(node${argument}) do`,
  '  others = running()',
  `  created = open(node${argument})`,
  '  pids = running() -- others',
  `  if pids == [], do: raise("The call started no ${module}: #{inspect(created)}")`,
  '  {created, pids}',
  'end',
  '',
  'defp running, do: on([:a, :b], processes()) |> Enum.concat() |> Enum.sort()',
  '',
  'defp processes do',
  `  Enum.filter(Process.list(), &match?({${module}, ${isAgent ? '_' : ':init'}, _}, :proc_lib.translate_initial_call(&1)))`,
  'end',
  '',
  'defp attempt(call) do',
  '  call.()',
  'catch',
  '  kind, reason -> {:failed, Exception.format_banner(kind, reason)}',
  'end',
  '',
  '# An answer without its data: `:ok` for `{:ok, pid}`.',
  'defp outcome(answer) when is_tuple(answer) and is_atom(elem(answer, 0)), do: elem(answer, 0)',
  'defp outcome(answer) when is_atom(answer) or answer == [], do: answer',
  'defp outcome(_answer), do: :value',
];

const waitHelper = [
  '# Waits until the check holds, for about five seconds at most.',
  'defp give_time(check), do: Enum.find(1..25, fn _ -> Process.sleep(200) && check.() end)',
];

const libraryHelper = [
  'defp in_syn_or_horde?(pid) do',
  '  (Process.info(pid, [:links, :monitored_by]) || [])',
  '  |> Enum.flat_map(&elem(&1, 1))',
  '  |> Enum.filter(&(is_pid(&1) and node(&1) == node()))',
  `  |> Enum.any?(&(elem(:proc_lib.translate_initial_call(&1), 0) in [${registryServerModules.join(', ')}]))`,
  'end',
  '',
  'defp trace_stores do',
  `  for store <- [${sharedStoreModules.join(', ')}],`,
  '      Code.ensure_loaded?(store),',
  '      do: :erlang.trace_pattern({store, :_, :_}, true, [])',
  '',
  '  tracer = spawn(fn -> Process.sleep(:infinity) end)',
  '  Process.register(tracer, :store_calls)',
  '  :erlang.trace(:new_processes, true, [:call, :arity, tracer: tracer])',
  'end',
  '',
  '# The process may load its state after `init`.',
  'defp loaded_state?(pid) do',
  '  give_time(fn -> List.keymember?(elem(Process.info(Process.whereis(:store_calls), :messages), 1), pid, 1) end) != nil',
  'end',
];
