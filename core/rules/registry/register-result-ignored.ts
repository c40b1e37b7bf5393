import { definitionOf, resultsOf } from '../../analysis/values/data-flow';
import { isStatement, isUnread } from '../../analysis/values/result-branches';
import { type FileFacts, parentOf } from '../../elixir/facts';
import { atomOrTagOf, type Call, descendants, type Expr } from '../../elixir/ir';
import { libraryFunctionOf } from '../../libraries/functions';
import { idFunctions } from '../../libraries/uuid';
import type { Rule } from '../../lint/rule';
import { registrars, registrationsIn } from '../../project/usage/cluster-names';

export default {
  id: 'register-result-ignored',
  summary: 'The result of a cluster-wide name registration is ignored.',
  category: 'consistency',
  severity: 'info',
  strict: true,
  rationale: `
    Registration fails if another process, on any node, has the name. \`:global.register_name/2\` and \`Swarm.register_name/2\` then return
    \`:no\`; \`Horde.Registry.register\` and \`:syn.register\` return \`{:error, reason}\`. None of them raises. A process that ignores the
    result acts as the owner of a name that points to another process: there are two schedulers or two writers, and messages always go to
    the other one.

    Reported when the result is discarded, or when one branch returns it and another returns \`{:error, reason}\`, because callers that
    match on the error treat \`:no\` as success. \`:yes = :global.register_name(…)\` and \`_ = …\` are explicit and are not reported.

    There is no fix: you have to decide whether the second process stops, waits or hands over its work. In \`init/1\`, return \`:ignore\` or
    \`{:stop, reason}\`.`,
  references: [
    'https://www.erlang.org/doc/apps/kernel/global.html#register_name/3',
    'https://hexdocs.pm/horde/Horde.Registry.html#register/3',
  ],
  examples: [
    {
      title: 'The result is discarded',
      bad: `
        def init(opts) do
          :global.register_name({:subscriptions, opts.id}, self())
        # ^^^^^^^^^^^^^^^^^^^^^
          {:ok, opts}
        end`,
    },
    {
      title: 'Through a pipe and an alias',
      bad: `
        alias Horde.Registry

        def init(id) do
          MyApp.Registry |> Registry.register(id, nil)
          #                 ^^^^^^^^^^^^^^^^^
          {:ok, id}
        end`,
    },
    {
      title: '`:no` returned alongside an error tuple',
      bad: `
        def start(id) do
          case :global.whereis_name({:room, id}) do
            :undefined ->
              pid = spawn(Room, :run, [id])
              :global.register_name({:room, id}, pid)
            # ^^^^^^^^^^^^^^^^^^^^^

            _pid ->
              {:error, :already_started}
          end
        end`,
    },
    {
      title: 'Both results are handled',
      good: `
        def init(id) do
          case :global.register_name({:room, id}, self()) do
            :yes -> {:ok, id}
            :no -> :ignore
          end
        end`,
    },
    { title: 'Asserted', good: ':yes = :global.register_name(:leader, self())' },
    {
      title: 'Explicitly discarded',
      good: `
        def init(id) do
          _ = :global.register_name({:room, id}, self())
          {:ok, id}
        end`,
    },
    { title: 'Returned to the caller', good: 'def register(name), do: :global.register_name(name, self())' },
    {
      title: 'It always succeeds',
      good: `
        def init(id) do
          :global.re_register_name({:room, id}, self())
          {:ok, id}
        end`,
    },
    {
      title: 'A unique name',
      good: `
        def start_many(count) do
          for _ <- 1..count do
            name = String.to_atom(UUID.uuid1())
            Swarm.register_name(name, Worker, :start_link, [name])
            name
          end
        end`,
    },
  ],
  triggers: { calls: registrars },

  *check(file) {
    for (const { call } of registrationsIn(file)) {
      const taken = libraryFunctionOf(call)?.taken;
      if (!taken || call.args.slice(0, 2).some((name) => isFresh(file, name)) || !(isDropped(file, call) || isBesideError(file, call)))
        continue;
      yield {
        range: call.callee,
        message: `Unchecked registration: a taken name returns \`${taken}\`, and this process runs on unregistered. Use the name’s holder instead.`,
      };
    }
  },
} satisfies Rule;

/** A name that nobody else can have: made of a UUID, a reference or a unique integer. */
function isFresh(file: FileFacts, name: Expr): boolean {
  return [...descendants(definitionOf(file, name))].some(
    (e) =>
      e.kind === 'call' &&
      (idFunctions.test(`${e.module}.${e.name}`) || /^(?:unique_integer|make_ref|uuid\d?|strong_rand_bytes)$/.test(e.name)),
  );
}

function isDropped(file: FileFacts, call: Call): boolean {
  const parent = parentOf(file, call);
  return parent?.kind === 'for' ? isStatement(file, parent) : isUnread(file, call);
}

/** The answer is the result of one branch, and another branch results in `:error` or `{:error, …}`. */
function isBesideError(file: FileFacts, call: Call): boolean {
  let at: Expr = call;
  for (let parent = parentOf(file, at); parent; parent = parentOf(file, parent)) {
    if (parent.kind === 'case' || parent.kind === 'if' || parent.kind === 'cond') {
      const results = resultsOf(parent);
      return results.includes(call) && results.some((result) => result !== call && isError(result));
    }
    if (parent.kind === 'block' && parent.body.at(-1) !== at) return false;
    if (parent.kind !== 'block' && parent.kind !== 'clause') return false;
    at = parent;
  }
  return false;
}

function isError(e: Expr): boolean {
  return atomOrTagOf(e) === 'error';
}
