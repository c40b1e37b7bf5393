import { conditionsOf } from '../../analysis/values/control-dependence';
import { dependsOn, precedes } from '../../analysis/values/data-flow';
import { originsOf } from '../../analysis/values/origins';
import { callsTo, type FileFacts, type FunctionClause, functionClauseOf, onceFor } from '../../elixir/facts';
import { type Call, type Expr, keywordValue } from '../../elixir/ir';
import type { Context, Rule } from '../../lint/rule';
import { isDependencyOlderThan } from '../../project/project';

const staleQueryFunctions = [':ra.local_query', ':ra.leader_query'] as const;
const commandFunctions = [':ra.process_command', ':ra.pipeline_command'] as const;

export default {
  id: 'ra-stale-read',
  summary: 'A command depends on a `:ra` query that can return stale data.',
  category: 'consistency',
  severity: 'info',
  strict: true,
  whyNoEdit: "The cure is a matter of design: the decision must move into the machine's `apply/3`, or wait for a consistent query.",
  triggers: { calls: [...staleQueryFunctions] },

  *check(file, context) {
    for (const read of callsTo(file, staleQueryFunctions)) {
      if (keywordValue(read.args[2], 'condition')) continue;
      const command = findDependentCommand(file, read);
      if (!command) continue;
      yield {
        range: read.callee,
        message: `Stale read decides a command: ${stalenessReason(read)}. Decide in \`apply/3\`, or use \`${recommendedQueryCall(context)}\`.`,
        related: [{ message: 'The command is sent here.', range: command.callee }],
      };
    }
  },
} satisfies Rule;

const commandsIn = onceFor((clause: FunctionClause, file: FileFacts) => callsTo(file, commandFunctions, clause));

/** Returns a later command in the same clause that contains the query's result or is conditional on it. */
function findDependentCommand(file: FileFacts, read: Call): Call | undefined {
  const clause = functionClauseOf(file, read);
  if (!clause) return undefined;
  return commandsIn(clause, file).find((command) => {
    if (command.id < read.id) return false;
    const [, sent] = command.args;
    if (sent && comesFrom(file, sent, read)) return true;
    return precedes(file, read, command) && conditionsOf(file, command).some(([condition]) => comesFrom(file, condition, read));
  });
}

function comesFrom(file: FileFacts, e: Expr, read: Call): boolean {
  return dependsOn(file, e, read) || originsOf(file, e).some((origin) => origin.kind === 'remote' && origin.at === read);
}

function stalenessReason(read: Call): string {
  return read.name === 'local_query' ? '`:ra.local_query` can return outdated state' : '`:ra.leader_query` can reach a deposed leader';
}

/** Returns the call to recommend. Since `:ra` 3.0, the query cannot be an anonymous function. */
function recommendedQueryCall(context: Context): string {
  return isDependencyOlderThan(context.project, 'ra', '3') === false
    ? ':ra.consistent_query(server, {module, function, arguments})'
    : ':ra.consistent_query/2';
}
