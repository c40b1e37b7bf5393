import { branchesAround, dependsOn, precedes } from '../../analysis/values/data-flow';
import { originsOf } from '../../analysis/values/origins';
import { callsTo, type FileFacts, type FunctionClause, functionClauseOf, onceFor } from '../../elixir/facts';
import { type Call, type Expr, keywordValue } from '../../elixir/ir';
import type { Context, Rule } from '../../lint/rule';
import { isBefore } from '../../project/project';

const reads = [':ra.local_query', ':ra.leader_query'] as const;
const commands = [':ra.process_command', ':ra.pipeline_command'] as const;

export default {
  id: 'ra-stale-read',
  summary: 'A command depends on a `:ra` query that can return stale data.',
  category: 'consistency',
  severity: 'info',
  strict: true,
  rationale: `
    \`:ra.local_query\` reads from the local member, however far behind it is; a partitioned member can be hours behind.
    \`:ra.leader_query\` reads from the member that believes it is the leader, which a leader in the minority partition does for a while. If
    a command is sent because of such a read, or computed from it, two clients that read the same value both act on it.

    Make the decision where commands are serialized: send the request and let \`apply/3\` accept or reject it. \`:ra.consistent_query\`
    checks with a majority and is never stale, but the value may change before the command arrives.

    Off by default, because a stale read is fine for a hint, such as which button to show. Not reported for a query with a \`condition:\` to
    wait for.`,
  references: ['https://hexdocs.pm/ra/ra.html#local_query-2', 'https://hexdocs.pm/ra/ra.html#consistent_query-2'],
  examples: [
    {
      title: 'Read, then act',
      bad: `
        def lock(server, owner) do
          case :ra.local_query(server, {Locks, :holder, []}) do
            #  ^^^^^^^^^^^^^^^
            {:ok, {_index, nil}, _leader} -> :ra.process_command(server, {:lock, owner})
            {:ok, {_index, holder}, _leader} -> {:error, {:held, holder}}
          end
        end`,
    },
    {
      title: 'A command computed from the result',
      bad: `
        def add(server, amount) do
          {:ok, {_index, balance}, _leader} = :ra.leader_query(server, {Account, :balance, []})
          #                                   ^^^^^^^^^^^^^^^^
          :ra.process_command(server, {:set_balance, balance + amount})
        end`,
    },
    {
      title: 'The machine decides',
      good: `
        def lock(server, owner) do
          case :ra.process_command(server, {:lock_if_free, owner}) do
            {:ok, :granted, _leader} -> :ok
            {:ok, {:held, holder}, _leader} -> {:error, {:held, holder}}
            {:timeout, _server} -> {:error, :unknown}
            {:error, reason} -> {:error, reason}
          end
        end`,
    },
    {
      title: 'Only displayed',
      good: `
        def show(server, id) do
          {:ok, {_index, count}, _leader} = :ra.local_query(server, {Stock, :count, [id]})
          count
        end`,
    },
    {
      title: 'Waits for the member to catch up',
      good: `
        def add(server, index, amount) do
          query = {Account, :balance, []}
          {:ok, {_index, sum}, _leader} = :ra.local_query(server, query, %{condition: {:applied, index}})
          :ra.process_command(server, {:set_balance, sum + amount})
        end`,
    },
  ],
  triggers: { calls: [...reads] },

  *check(file, context) {
    for (const read of callsTo(file, reads)) {
      if (keywordValue(read.args[2], 'condition')) continue;
      const command = decidedBy(file, read);
      if (!command) continue;
      yield {
        range: read.callee,
        message: `Stale read decides a command: ${whatItAnswers(read)}. Decide in \`apply/3\`, or use \`${consistentQuery(context)}\`.`,
        related: [{ message: 'The command is sent here.', range: command.callee }],
      };
    }
  },
} satisfies Rule;

const commandsIn = onceFor((clause: FunctionClause, file: FileFacts) => callsTo(file, commands, clause));

/** The command of the same function that is sent because of the answer, or with it. */
function decidedBy(file: FileFacts, read: Call): Call | undefined {
  const clause = functionClauseOf(file, read);
  if (!clause) return undefined;
  return commandsIn(clause, file).find((command) => {
    if (command.id < read.id) return false;
    const [, sent] = command.args;
    if (sent && comesFrom(file, sent, read)) return true;
    if (!precedes(file, read, command)) return false;
    for (const { branch } of branchesAround(file, command)) if (asked(branch).some((e) => comesFrom(file, e, read))) return true;
    return false;
  });
}

function comesFrom(file: FileFacts, e: Expr, read: Call): boolean {
  return dependsOn(file, e, read) || originsOf(file, e).some((origin) => origin.kind === 'remote' && origin.at === read);
}

/** What decides which branch runs. */
function asked(branch: Expr): readonly Expr[] {
  switch (branch.kind) {
    case 'if':
      return [branch.condition];
    case 'case':
      return [branch.subject];
    case 'cond':
      return branch.clauses.flatMap((clause) => clause.patterns[0] ?? []);
    case 'with':
      return branch.steps.flatMap((step) => (step.kind === 'arrow' ? [step.value] : []));
    default:
      return [];
  }
}

function whatItAnswers(read: Call): string {
  return read.name === 'local_query' ? '`:ra.local_query` can return outdated state' : '`:ra.leader_query` can reach a deposed leader';
}

/** From 3.0 on a query is no anonymous function. */
function consistentQuery(context: Context): string {
  return isBefore(context.project, 'ra', '3') === false
    ? ':ra.consistent_query(server, {module, function, arguments})'
    : ':ra.consistent_query/2';
}
