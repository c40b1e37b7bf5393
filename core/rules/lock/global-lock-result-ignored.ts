import { numberOf } from '../../analysis/values/evaluation/evaluate';
import { hasRealRequester } from '../../analysis/values/lock-arguments';
import { notFoundBranches } from '../../analysis/values/not-found-branches';
import { mayMatch } from '../../analysis/values/pattern-matching';
import { ancestorsOf, callsTo, type FileFacts, functionClauseOf, parentOf } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { refusalSuggestions } from './edits/global-lock';

export default {
  id: 'global-lock-result-ignored',
  summary: 'The failure of a `:global` lock with limited retries is not handled.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    With a limited number of retries, \`:global\` can give up: \`set_lock/3\` returns \`false\`, and \`trans/4\` returns \`:aborted\` **without running the
    function**. If the result is ignored, the code continues as if the lock were held or the work were done. This happens under contention, exactly
    when the lock is needed.

    Not reported where the result is used, asserted (\`true = :global.set_lock(…)\`), returned or discarded with \`_ =\`, or where a recurring task tries
    once and leaves the work to the lock's holder. Also not reported where the retries are \`:infinity\`, the default, because the call then waits until
    it has the lock.`,
  references: ['https://www.erlang.org/doc/apps/kernel/global.html#trans/4'],
  examples: [
    {
      title: 'The work may not have run',
      bad: `
        defmodule Shop.Jobs do
          def run(id, nodes) do
            :global.trans({{:job, id}, self()}, fn -> Job.run(id) end, nodes, 0)
          # ^^^^^^^^^^^^^
            :ok
          end
        end`,
      suggested: [
        `
          defmodule Shop.Jobs do
            def run(id, nodes) do
              case :global.trans({{:job, id}, self()}, fn -> Job.run(id) end, nodes, 0) do
                :aborted -> raise "Could not acquire the lock"
                _result -> :ok
              end
            end
          end`,
      ],
    },
    {
      title: 'The lock may not be held',
      bad: `
        defmodule Shop.Jobs do
          def run(id, nodes) do
            :global.set_lock({{:job, id}, self()}, nodes, 3)
          # ^^^^^^^^^^^^^^^^
            Job.run(id)
          end
        end`,
      good: `
        defmodule Shop.Jobs do
          def run(id, nodes) do
            true = :global.set_lock({{:job, id}, self()}, nodes, 3)
            Job.run(id)
          end
        end`,
      suggested: [
        `
          defmodule Shop.Jobs do
            def run(id, nodes) do
              case :global.set_lock({{:job, id}, self()}, nodes, 3) do
                false ->
                  raise "Could not acquire the lock"

                true ->
                  try do
                    Job.run(id)
                  after
                    :global.del_lock({{:job, id}, self()}, nodes)
                  end
              end
            end
          end`,
      ],
    },
    {
      title: 'No clause for the failure',
      bad: `
        defmodule Shop.Jobs do
          def run(id, nodes) do
            case :global.trans({{:job, id}, self()}, fn -> Job.run(id) end, nodes, 0) do
              #  ^^^^^^^^^^^^^
              {:ok, result} -> {:ok, result}
              {:error, reason} -> {:error, reason}
            end
          end
        end`,
      good: `
        defmodule Shop.Jobs do
          def run(id, nodes) do
            case :global.trans({{:job, id}, self()}, fn -> Job.run(id) end, nodes, 0) do
              {:ok, result} -> {:ok, result}
              {:error, reason} -> {:error, reason}
              :aborted -> {:error, :locked}
            end
          end
        end`,
      suggested: [
        `
          defmodule Shop.Jobs do
            def run(id, nodes) do
              case :global.trans({{:job, id}, self()}, fn -> Job.run(id) end, nodes, 0) do
                {:ok, result} -> {:ok, result}
                {:error, reason} -> {:error, reason}
                :aborted -> {:error, :locked}
              end
            end
          end`,
      ],
    },
    {
      title: 'Checked, asserted or returned',
      good: `
        defmodule Shop.Jobs do
          def run(id, nodes) do
            case :global.trans({{:job, id}, self()}, fn -> Job.run(id) end, nodes, 0) do
              :aborted -> {:error, :busy}
              result -> result
            end
          end

          def lead?(name, nodes), do: :global.set_lock({name, self()}, nodes, 0)

          def hold(name, nodes) do
            true = :global.set_lock({name, self()}, nodes, 5)
            :ok
          end
        end`,
    },
    {
      title: 'Waits until it has the lock, or leaves the sweep to its holder',
      good: `
        defmodule Shop.Jobs do
          def run(id) do
            :global.trans({{:job, id}, self()}, fn -> Job.run(id) end)
            :global.set_lock({:jobs, self()}, [node()], :infinity)
            :ok
          end

          def handle_info(:sweep, state) do
            :global.trans({:sweep, self()}, fn -> Job.sweep() end, [node() | Node.list()], 0)
            {:noreply, state}
          end
        end`,
    },
    {
      title: 'The failure is logged, but the work still runs',
      bad: `
        def rebuild(index) do
          unless :global.set_lock({index, self()}, [node() | Node.list()], 3) do
            #    ^^^^^^^^^^^^^^^^
            Logger.warning("index is locked")
          end

          Search.rebuild(index)
        end`,
      good: `
        def rebuild(index) do
          if :global.set_lock({index, self()}, [node() | Node.list()], 3) do
            Search.rebuild(index)
          else
            Logger.warning("index is locked")
          end
        end`,
      suggested: [
        `
          def rebuild(index) do
            case :global.set_lock({index, self()}, [node() | Node.list()], 3) do
              true ->
                try do
                  Search.rebuild(index)
                after
                  :global.del_lock({index, self()}, [node() | Node.list()])
                end

              false ->
                Logger.warning("index is locked")
                raise "Could not acquire the lock"
            end
          end`,
      ],
    },
  ],
  triggers: { calls: [':global.trans/4', ':global.set_lock/3'] },

  *check(file, { project }) {
    for (const call of callsTo(file, [':global.trans/4', ':global.set_lock/3'])) {
      if (numberOf(file, call.args.at(-1)) === undefined || !hasRealRequester(file, call)) continue;
      const lacks = unnoticed(file, call);
      if (lacks === undefined) continue;
      yield {
        range: call.callee,
        message:
          call.name === 'trans'
            ? `Unhandled lock failure: when retries run out, \`:global.trans/4\` skips the function and returns \`:aborted\`${lacks}. Handle \`:aborted\`.`
            : `Unhandled lock failure: \`:global.set_lock/3\` returns \`false\` without the lock when retries run out${lacks}. Continue only on \`true\`.`,
        suggestions: () =>
          refusalSuggestions(
            file,
            call,
            call.name === 'set_lock' && isOnlyLogged(file, call) ? notFoundBranches(file, { call, absent: 'false' })[0] : undefined,
            project,
          ),
      };
    }
  },
} satisfies Rule;

/** What the message adds where a refusal is not noticed; undefined where it is. */
function unnoticed(file: FileFacts, call: Call): string | undefined {
  if (call.name === 'set_lock' && isOnlyLogged(file, call)) return ', but the work still runs';
  const refusal = call.name === 'trans' ? 'aborted' : 'false';
  const parent = parentOf(file, call);
  if (parent?.kind === 'block' && parent.body.at(-1) !== call) {
    return call.name === 'trans' && skipsOnPurpose(file, call) ? undefined : '';
  }
  if (parent?.kind !== 'case' || parent.subject !== call) return undefined;
  if (parent.clauses.some(({ patterns: [pattern] }) => mayMatch(pattern, refusal))) return undefined;
  return ', which no clause matches';
}

/** Whether the branch for a refusal only writes to the log, and what stands after the branches runs all the same. */
function isOnlyLogged(file: FileFacts, call: Call): boolean {
  const refused = notFoundBranches(file, { call, absent: 'false' });
  const branching = refused[0] && [...ancestorsOf(file, refused[0])].find(({ kind }) => kind === 'if' || kind === 'case');
  const block = branching && parentOf(file, branching);
  if (block?.kind !== 'block' || block.body.at(-1) === branching) return false;
  return refused.every((branch) => {
    const statements = branch.kind === 'block' ? branch.body : [branch];
    return statements.every((e) => e.kind === 'call' && e.module === 'Logger');
  });
}

/** A recurring task that tries once and leaves the work to whoever holds the lock: nobody waits for its result. */
function skipsOnPurpose(file: FileFacts, call: Call): boolean {
  const name = functionClauseOf(file, call)?.def.name ?? '';
  return numberOf(file, call.args.at(-1)) === 0 && /^(?:handle_(?:info|cast|continue)|maybe_|try_)/.test(name);
}
