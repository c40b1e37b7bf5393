/**
 * Drafts the drill of `state-on-one-node`. It names no registry, so the same file runs before and after a fix. It first tries its calls
 * on one node, and stops as inconclusive unless they work there.
 */

import { localStateOf } from '../analysis/servers/local-state';
import { type Server, serversIn } from '../analysis/servers/servers';
import type { Code } from '../analysis/summaries/project-code';
import type { Range } from '../text/positions';
import { sampleText } from './drafted-call';
import { type Draft, isAlias, todo } from './placeholders';
import { finderOf, starterOf } from './server-api';

export function draftSecondNodeDrill(code: Code, path: string, range: Range): Draft | undefined {
  const server = code.gatherIn(path, serversIn).find((each) => each.range.start === range.start);
  const state = server && isAlias(server.module) && localStateOf(code, server);
  if (!state) return undefined;
  const { module } = server;
  const starter = starterOf(code, server, state.name);
  const makesKey = starter ? starter.keyOfResult !== undefined : state.symptom === 'not found';
  const start = starter?.text ?? todo(`start ${module} ${makesKey ? 'and return its key' : `for the key ${sampleText}`}`);
  const key = starter?.key ?? sampleText;
  if (!makesKey && !starter?.insertsRows) return oneProcessDraft(server, start, key);
  const find = finderOf(code, server, state.name) ?? todo(`find or read ${module} by key`);
  return foundElsewhereDraft(server, start, makesKey ? (starter?.keyOfResult ?? 'created') : key, find);
}

/** For a starter that takes the key. */
function oneProcessDraft(server: Server, start: string, key: string): Draft {
  const { module } = server;
  const named = key.startsWith('raise(') ? module : `${module} ${key}`;
  return draftOf(server, `${module} is one process for each key`, [
    `open = fn node -> attempt(fn -> on(node, ${start}) end) end`,
    '',
    ...startLines(server, 'open.(:a)'),
    '',
    'again = open.(:a)',
    'if running() != first, do: raise("A second call on a started or ended a process, so this key does not name one.")',
    '',
    'on_b = open.(:b)',
    'last = running()',
    'if first -- last != [], do: raise("The process on a has exited.")',
    '',
    `assert last == first, ~s(${named} runs on both a and b)`,
    `assert outcome(on_b) == outcome(again), ~s(${named} runs on a, but opening it on b gives #{inspect(on_b)})`,
  ]);
}

/** For a starter that makes the key, or cannot be called twice. */
function foundElsewhereDraft(server: Server, start: string, key: string, find: string): Draft {
  const { module } = server;
  return draftOf(server, `${module} is found from another node`, [
    `find = fn node, key -> attempt(fn -> on(node, ${find}) end) end`,
    '',
    ...startLines(server, `attempt(fn -> on(:a, ${start}) end)`),
    '',
    `key = ${key}`,
    'on_b = find.(:b, key)',
    'on_a = find.(:a, key)',
    '',
    'if outcome(on_a) in [nil, false, :error, :failed, outcome(find.(:a, "missing"))],',
    '  do: raise("Even on a, the call does not show that the process runs: #{inspect(on_a)}")',
    '',
    `assert outcome(on_b) == outcome(on_a), "${module} #{inspect(key)} runs on a, but b does not find it"`,
  ]);
}

const startLines = ({ module }: Server, start: string): readonly string[] => [
  'others = running()',
  `created = ${start}`,
  'first = running()',
  `if first -- others == [], do: raise("The call started no ${module}: #{inspect(created)}")`,
];

function draftOf({ module, isAgent }: Server, title: string, steps: readonly string[]): Draft {
  return {
    title,
    lines: ['nodes 2', '', '# A `raise` makes the drill inconclusive.', 'steps do', ...steps.map((line) => line && `  ${line}`), 'end'],
    helpers: [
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
    ],
  };
}
