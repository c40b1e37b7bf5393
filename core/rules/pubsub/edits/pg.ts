/** Suggestions for process groups: migrate from `:pg2` to `:pg`, start the default scope, or join and leave on the process's own node. */

import { bindingOf } from '../../../analysis/values/bindings';
import { definitionOf } from '../../../analysis/values/data-flow';
import { statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { type FileFacts, parentOf } from '../../../elixir/facts';
import { type Call, type Expr, isAtom } from '../../../elixir/ir';
import { withConflicts } from '../../../lint/conflicts';
import { type Attempt, noEdit } from '../../../lint/edits/attempt';
import { replace } from '../../../lint/edits/basic';
import { type AddedChild, addChild } from '../../../lint/edits/children';
import { codeOf, elixir, removeWithSpaceAfter, replaceCode, suggestFix, suggestTemplate } from '../../../lint/edits/code';
import { leavesUnusedVariable } from '../../../lint/edits/leftovers';
import { withoutOwnPath } from '../../../lint/edits/lists';
import { freshName } from '../../../lint/edits/names';
import { defaultTimeout } from '../../../lint/edits/settings';
import type { Suggestion } from '../../../lint/rule';
import { appAt, type ProjectFacts } from '../../../project/project';
import type { TextEdit } from '../../../text/positions';

/**
 * Adds `scope`, or the default one, as a supervisor child. The `start_pg` setting only works in a release: under Mix the kernel starts before the
 * config is read.
 */
function startScopeEdit(file: FileFacts, project: ProjectFacts, scope?: string): AddedChild | undefined {
  const child = `%{id: ${scope ? `{:pg, ${scope}}` : ':pg'}, start: {:pg, :start_link, [${scope ?? ''}]}}`;
  return addChild(project, appAt(project.apps, file.path), () => child);
}

export function startScopeSuggestions(file: FileFacts, project: ProjectFacts, scope?: string): Attempt {
  const { edit, conflicts = [] } = startScopeEdit(file, project, scope) ?? {};
  if (!edit) return noEdit("Netsplit finds no list of children in the application's `start/2`, to which it could add the scope.");
  return withConflicts(
    conflicts,
    suggestFix(`Start the ${scope ? '' : 'default '}scope in the application's supervisor`, ...withoutOwnPath(file.path, [edit])),
  );
}

/**
 * Suggests migrating all the file's `:pg2` calls to `:pg` at once. Pass the project as `unstarted` if it does not start the default scope.
 */
export function pg2MigrationSuggestions(file: FileFacts, calls: readonly Call[], unstarted: ProjectFacts | undefined): Attempt {
  const edits = calls.map((call) => pg2ToPgEdit(file, call));
  const unmatched = calls.find((_, at) => !edits[at]);
  if (unmatched) return noEdit('The edit must move all calls of this file to `:pg`, which has no equivalent for this one.', unmatched);
  const scope = unstarted && startScopeEdit(file, unstarted);
  const label = scope
    ? { title: 'Use :pg, and start its default scope' }
    : { title: 'Use :pg', caveat: 'Its default scope has to be running.' };
  return withConflicts(scope?.conflicts ?? [], suggestFix(label, ...edits, ...withoutOwnPath(file.path, scope ? [scope.edit] : [])));
}

function pg2ToPgEdit(file: FileFacts, call: Call): TextEdit | undefined {
  // These have no equivalent in `:pg`: `delete` removed the members on all nodes, and callers match on the errors of `get_closest_pid`.
  if (call.applied || call.name === 'delete' || call.name === 'get_closest_pid') return undefined;
  if (call.name !== 'create') return replace(call.callee, `:pg.${call.name}`);
  if (leavesUnusedVariable(file, call)) return undefined;
  const parent = parentOf(file, call);
  const whole = parent?.kind === 'match' && isAtom(parent.pattern, 'ok') ? parent : call;
  if (statementOf(file, whole) !== whole || statementsAfter(file, whole).length === 0) return replace(whole.range, ':ok');
  return removeWithSpaceAfter(file, whole.range);
}

/** Suggests running `join` or `leave` on the node of each process. `areMembers` means that the pids come from `get_members`. */
export function onOwnNodeSuggestions(file: FileFacts, call: Call, pids: Expr, areMembers: boolean): readonly Suggestion[] {
  if (call.applied) return [];
  const source = bindingOf(file, pids)?.source;
  const value = definitionOf(file, pids);
  const isOne = !areMembers || source?.from === 'element' || (source?.from === 'value' && source.path.at(-1)?.step === 'list');
  if (!isOne && !(value.kind === 'call' && value.name === 'get_members')) return [];
  const pid = isOne && pids.kind === 'variable' ? pids.name : freshName(file, call, isOne ? 'pid' : 'member');
  const args = [...call.args.slice(0, -1).map((arg) => codeOf(file, arg.range)), pid];
  const mfa = `:pg, :${call.name}, [${args.join(', ')}]`;
  // Use a cast for group members, so that one slow node does not block the caller.
  const remote = areMembers ? `:erpc.cast(node(${pid}), ${mfa})` : `:erpc.call(node(${pid}), ${mfa}, ${defaultTimeout.code})`;
  const loop = elixir`
    Enum.each(${codeOf(file, pids.range)}, fn ${pid} ->
      ${remote}
    end)`;
  const code = !isOne ? loop : pids.kind === 'variable' ? remote : `${pid} = ${codeOf(file, pids.range)}\n${remote}`;
  if (code.includes('\n') && statementOf(file, call) !== call) return [];
  const [title, edit] = [`Call :pg.${call.name} on the process's node`, replaceCode(file, call.range, code)];
  return areMembers ? suggestFix(`${title}, without waiting`, edit) : suggestTemplate({ title, caveat: defaultTimeout.request }, edit);
}
