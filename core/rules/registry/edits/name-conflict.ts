/** Lets the process that loses its name after a partition shut down in order. */

import { takesMessage } from '../../../analysis/processes/received-messages';
import { codeAround } from '../../../analysis/summaries/project-code';
import { exprsRunBy } from '../../../analysis/values/data-flow';
import { type Use, usesOfValue } from '../../../analysis/values/result-branches';
import { atomsIn, exprsIn, type FileFacts, findFunction, functionClauseOf, type ModuleDef, moduleOf, textOf } from '../../../elixir/facts';
import { atomOrTagOf, type Call, type Expr, hasPart, statementsOf, tagOf, tupleItems } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { codeOf, elixir, spliceArguments, suggest } from '../../../lint/edits/code';
import { addCallbackClause, addFunction, requireLogger } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import { insertBefore } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { startedOnDemand } from '../../../project/on-demand';
import type { ProjectFacts } from '../../../project/project';
import { registrationsIn } from '../../../project/usage/cluster-names';
import type { TextEdit } from '../../../text/positions';
import { restartOf } from '../analysis/restarted-children';
import { withRestart } from './standby';

const notify = '&:global.random_notify_name/3';

/** The remedy for a kill is that `terminate/2` runs, so it is not skipped. */
const stopsInOrder = (file: FileFacts, module: ModuleDef) => ({
  title: 'Notify the process that loses the name, and stop it cleanly',
  caveat: cleansUp(file, module) ? '`terminate/2` then runs in the loser: check that it leaves the winner’s data alone.' : undefined,
});

const plainStop = { result: '{:stop, :shutdown, state}', edits: [] as readonly TextEdit[] };

const isGenServer = (module: ModuleDef): boolean => module.behaviours.includes('GenServer');

/** The result that stops a duplicate, and the clause that keeps its `terminate/2` from saving or unregistering what is now the winner's. */
export function duplicateStop(file: FileFacts, module: ModuleDef): typeof plainStop {
  if (!cleansUp(file, module)) return plainStop;
  const skip = elixir`
    def terminate({:shutdown, :name_conflict}, _state) do
      # Another process goes on under this name. Release here only what this one holds alone.
      :ok
    end`;
  const isSkipped = terminateOf(module).some(({ clause }) => atomOrTagOf(tupleItems(clause.patterns[0])[1]) === 'name_conflict');
  const edits = isSkipped ? [] : addCallbackClause(file, module, 'terminate', ['shutdown', 'name_conflict'], skip);
  return { result: '{:stop, {:shutdown, :name_conflict}, state}', edits };
}

const terminateOf = (module: ModuleDef) => findFunction(module, 'terminate', 2)?.clauses ?? [];

const cleansUp = (file: FileFacts, module: ModuleDef): boolean =>
  exprsRunBy(
    file,
    terminateOf(module).map(({ clause }) => clause.body),
  ).some((e) => e.kind === 'call' && e.module !== 'Logger' && e.name !== 'inspect');

function stopOnConflict(file: FileFacts, module: ModuleDef, { result, edits } = plainStop): readonly TextEdit[] {
  if (takesMessage(file, module, 'global_name_conflict', 2)) return [];
  const clause = `def handle_info({:global_name_conflict, _name}, state), do: ${result}`;
  return [...edits, ...addCallbackClause(file, module, 'handle_info', ['global_name_conflict', undefined], clause)];
}

/**
 * What must come with a clause that stops the loser. A permanent child would be restarted into the taken name until its supervisor exits, so it
 * becomes transient; `[undefined]` where that is out of reach, or would end the restarts after its other stops.
 */
export function stayingStopped(file: FileFacts, module: ModuleDef, project: ProjectFacts | undefined): readonly (TextEdit | undefined)[] {
  const children = startedOnDemand(codeAround(file, project)).filter((child) => child.module === module.name);
  const own = restartOf(module) ?? 'permanent';
  const modes = children.length > 0 ? children.map(({ restart = own }) => restart) : [own];
  if (!modes.includes('permanent') || expectsTakenName(file, module)) return [];
  const isCleanStop = (e: Expr): boolean => tagOf(e) === 'stop' && /^(?:normal|shutdown)$/.test(atomOrTagOf(tupleItems(e)[1]) ?? '');
  const isOnConflict = (e: Expr): boolean => tagOf(functionClauseOf(file, e)?.clause.patterns[0]) === 'global_name_conflict';
  const stopsCleanly = exprsIn(file, module).some((e) => isCleanStop(e) && !isOnConflict(e));
  return [stopsCleanly || children.some(({ restart }) => restart === 'permanent') ? undefined : withRestart(file, module, ':transient')];
}

/** Whether the module has a way to go on when its name is taken, such as a standby that relies on being restarted. */
function expectsTakenName(file: FileFacts, module: ModuleDef): boolean {
  const isBranchedOn = (use: Use): boolean => use.kind === 'operand' || (use.kind === 'matched' && use.at.kind !== 'match');
  const registrations = registrationsIn(file, module);
  return atomsIn(module, file).has('already_started') || registrations.some(({ call }) => usesOfValue(file, call).some(isBranchedOn));
}

/** For a resolver whose message nothing handles. `notify_all_name` would leave the name to neither process, so it is replaced. */
export function conflictClauseSuggestions(
  file: FileFacts,
  module: ModuleDef,
  resolver: Expr,
  project: ProjectFacts | undefined,
): readonly Suggestion[] {
  if (!isGenServer(module)) return [];
  const edits = [...stayingStopped(file, module, project), ...stopOnConflict(file, module, duplicateStop(file, module))];
  if (textOf(file, resolver.range) === notify) return suggest('Stop the process that loses the name', ...edits);
  return suggest('Notify only the process that loses the name, and stop it', replace(resolver.range, notify), ...edits);
}

/** For a registration without a resolver. `own` is the module whose process registers itself. */
export function resolverSuggestions(file: FileFacts, call: Call, own: ModuleDef | undefined): readonly Suggestion[] {
  if (own && isGenServer(own))
    return suggest(stopsInOrder(file, own), spliceArguments(file, call, 2, 0, [notify]), ...stopOnConflict(file, own));
  const module = moduleOf(file, call);
  if (module && findFunction(module, 'resolve_name_conflict', 3)?.kind === 'def')
    return suggest('Use resolve_name_conflict/3', spliceArguments(file, call, 2, 0, ['&__MODULE__.resolve_name_conflict/3']));
  const name = freshName(file, call, 'resolve_name_conflict');
  const resolver = elixir`
    # Called by :global when two nodes have registered the name. Returns the process that keeps it.
    @doc false
    def ${name}(name, pid1, pid2) do
      [winner, loser] = Enum.sort_by([pid1, pid2], &node/1)
      Logger.warning("#{inspect(name)} is registered twice, stopping it on #{node(loser)}")
      # As a supervisor does: a process that traps exits has five seconds to clean up.
      Process.exit(loser, {:shutdown, :name_conflict})
      :timer.kill_after(5_000, loser)
      winner
    end`;
  return suggest(
    'Add a resolver that logs the conflict and stops the loser',
    ...requireLogger(file, module),
    spliceArguments(file, call, 2, 0, [`&__MODULE__.${name}/3`]),
    addFunction(file, call, resolver),
  );
}

/** For `name: {:global, term}`, which takes no resolver: registering the same process again sets one. */
export function reRegisterSuggestions(file: FileFacts, module: ModuleDef, term: Expr): readonly Suggestion[] {
  const [init, other] = findFunction(module, 'init', 1)?.clauses ?? [];
  const body = init?.clause.body;
  const first = body && statementsOf(body)[0];
  const written = codeOf(file, term.range);
  const usesVariable = hasPart(term, 'variable');
  if (!first || other || first.kind === 'try' || !isGenServer(module) || usesVariable) return [];
  const code = `# Replaces the default resolver, which kills one of two processes after a partition.\n:yes = :global.re_register_name(${written}, self(), ${notify})`;
  return suggest(stopsInOrder(file, module), insertBefore(file, first, code), ...stopOnConflict(file, module));
}
