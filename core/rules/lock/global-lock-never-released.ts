import { isInTask } from '../../analysis/processes/entry-points';
import { isLocalLock } from '../../analysis/values/lock-arguments';
import { callsTo, type FileFacts, functionClauseOf, isProcess, moduleOf, parentOf } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import type { Context, Rule } from '../../lint/rule';
import { releaseSuggestions } from './edits/global-lock';

export default {
  id: 'global-lock-never-released',
  summary: 'A `:global` lock is acquired for some work and never released.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  rationale: `
    A \`:global\` lock that is not deleted is held until the process that set it exits. In a request, that may be long after the work is done: a web
    server reuses a connection's process for the next request, and a LiveView lives as long as its page is open. Until then every other node is
    refused or waits. The same process reacquires the lock immediately, because a requester does not block itself.

    Hold the lock only for the work. Use \`:global.trans/2\`, which also releases it when the work fails, or call \`:global.del_lock/1\` in the \`after\` of
    a \`try\`.

    Not reported where \`del_lock\` is called anywhere in the project, for locks set in a process's callbacks and held for its lifetime (as a leader
    does), for locks on this node only, or where the result of \`set_lock\` is passed on, since the receiver may release the lock.`,
  references: [
    'https://www.erlang.org/doc/apps/kernel/global.html#set_lock/3',
    'https://github.com/danschultzer/pow/commit/781c6fd5afbc4d00407d46c9de9d6ca756f3f13c',
  ],
  examples: [
    {
      title: 'The holder renews the session and keeps the lock',
      bad: `
        defmodule Shop.Sessions do
          def renew(conn, id, user) do
            case :global.set_lock({{:session, id}, self()}, [node() | Node.list()], 0) do
              #  ^^^^^^^^^^^^^^^^
              true -> create(conn, user)
              false -> conn
            end
          end
        end`,
      suggested: [
        `
          defmodule Shop.Sessions do
            def renew(conn, id, user) do
              case :global.set_lock({{:session, id}, self()}, [node() | Node.list()], 0) do
                true ->
                  try do
                    create(conn, user)
                  after
                    :global.del_lock({{:session, id}, self()}, [node() | Node.list()])
                  end

                false ->
                  conn
              end
            end
          end`,
      ],
    },
    {
      title: 'The lock is always released',
      good: `
        defmodule Shop.Sessions do
          def renew(conn, id, user) do
            lock = {{:session, id}, self()}
            nodes = [node() | Node.list()]

            if :global.set_lock(lock, nodes, 0) do
              try do
                create(conn, user)
              after
                :global.del_lock(lock, nodes)
              end
            else
              conn
            end
          end
        end`,
    },
    {
      title: 'A leader holds it as long as it lives',
      good: `
        defmodule Shop.Leader do
          use GenServer

          def init(name), do: {:ok, name}

          def handle_info(:elect, name) do
            if :global.set_lock({name, self()}, [node() | Node.list()], 0), do: lead()
            {:noreply, name}
          end
        end`,
    },
    {
      title: 'A dedicated process for the work',
      good: `
        defmodule Shop.Jobs do
          def run(id) do
            Task.start(fn ->
              if :global.set_lock({{:job, id}, self()}, [node() | Node.list()], 0), do: Job.run(id)
            end)
          end
        end`,
    },
    {
      title: 'The caller may release it',
      good: `
        defmodule Shop.Locks do
          def acquire(name), do: :global.set_lock({name, self()}, [node() | Node.list()], 0)
        end`,
    },
    {
      title: 'The work is done by the caller',
      bad: `
        defmodule Shop.Locks do
          def acquire(name) do
            if :global.set_lock({name, self()}, [node() | Node.list()], 0), do: :ok, else: :busy
            #  ^^^^^^^^^^^^^^^^
          end
        end`,
      suggested: [],
    },
  ],
  triggers: { calls: [':global.set_lock'] },

  *check(file, context) {
    if (isReleased(file, context)) return;
    for (const call of callsTo(file, [':global.set_lock'])) {
      if (isLocalLock(file, call) || !decidesHere(file, call) || belongsToProcess(file, call) || isInTask(file, call)) continue;
      yield {
        range: call.callee,
        message:
          'Lock never released: this `:global` lock blocks other callers until the process exits. Use `:global.trans/2`, or call `:global.del_lock/1` after the work.',
        suggestions: () => releaseSuggestions(file, call),
      };
    }
  },
} satisfies Rule;

function isReleased(file: FileFacts, { project }: Context): boolean {
  return file.calls.has(':global.del_lock') || project?.code.mayCall(':global.del_lock') === true;
}

/** Whether what is done with the lock is done here: in a `case` or `if` on the answer. */
function decidesHere(file: FileFacts, call: Call): boolean {
  const parent = parentOf(file, call);
  if (parent?.kind === 'case') return parent.subject === call;
  return parent?.kind === 'if' && parent.condition === call;
}

/** The code of a process, which may hold the lock on purpose as long as it lives. */
function belongsToProcess(file: FileFacts, call: Call): boolean {
  const module = moduleOf(file, call);
  return module === undefined || !functionClauseOf(file, call) || isProcess(module);
}
