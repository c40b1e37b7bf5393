/** Edits that make a singleton's `start_link` start a standby task when another node holds the name. */

import { moduleWithFile } from '../../../analysis/calls/callees';
import { alreadyStartedResult } from '../../../analysis/solver/outcomes';
import { codeAround } from '../../../analysis/summaries/project-code';
import { mayMatch } from '../../../analysis/values/pattern-matching';
import { ancestorsOf, type FileFacts, type ModuleDef, parentOf } from '../../../elixir/facts';
import { type Call, type Clause, calledName, descendants, type Expr, isAtom, tagOf } from '../../../elixir/ir';
import { type Attempt, isReason, noEdit } from '../../../lint/edits/attempt';
import { replace } from '../../../lint/edits/basic';
import { clauseCode, codeOf, elixir, losesComment, replaceCode, suggestTemplate, withEditPath } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import { addCaseClause, caseOnCallCode, removeStatement, restOfBlock } from '../../../lint/edits/statements';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';
import type { TextEdit } from '../../../text/positions';
import { unrepeatablePartOf } from '../analysis/repeated-start';
import { startsWithGivenName } from '../analysis/supervised-starts';
import { isRestartedWithinLimit } from '../analysis/takeover-restarts';

type Edits = readonly (TextEdit | undefined)[];

/**
 * Suggests that `start_link`, when the name is taken, starts a task that exits when the name's owner does. The supervisor then calls
 * `start_link` again. Offered only if the code shows that it does so, and that a second start is harmless.
 * `result` is the expression currently returned for a taken name: the start call itself, or a clause's last expression.
 */
export function standbySuggestions(
  file: FileFacts,
  module: ModuleDef,
  start: Call,
  result: Expr,
  project: ProjectFacts | undefined,
): Attempt {
  const unrepeatable = project && unrepeatablePartOf(codeAround(file, project), file, start);
  if (unrepeatable)
    return noEdit(
      'A takeover would run this again on a node that is already up, and it is not known to leave shared state alone.',
      unrepeatable,
    );
  if (!project || !isRestartedWithinLimit(file, module, project))
    return noEdit(
      'A standby must be started only by supervisors that restart it within their `max_restarts`, and the code does not show that.',
    );
  const name = freshName(file, start, 'stand_by');
  const helper = elixir`
    # Exits after the running process does, so the supervisor calls start_link again and one node
    # takes over. Each takeover counts towards the supervisor's max_restarts.
    defp ${name}(pid) do
      ref = Process.monitor(pid)

      receive do
        # The pause lets the name be released.
        {:DOWN, ^ref, :process, _pid, _reason} -> Process.sleep(${tabStop('1_000')})
      end
    end`;
  const edits = alreadyStartedEdits(file, start, result, (pid) => `Task.start_link(fn -> ${name}(${pid}) end)`);
  const caveat = 'Use it only if a supervisor starts this process on several nodes. A takeover starts with a new state.';
  return suggestTemplate(
    { title: 'Stand by, and take over when the running one exits', caveat },
    ...edits,
    addFunction(file, start, helper),
  );
}

function alreadyStartedEdits(file: FileFacts, start: Call, result: Expr, codeFor: (pid: string) => string): Edits {
  const added = `{:error, {:already_started, pid}} -> ${codeFor('pid')}`;
  if (result === start) return [addClauseForStart(file, start, added)];
  const clause = [...ancestorsOf(file, result)].find(
    (e): e is Clause => e.kind === 'clause' && mayMatch(e.patterns[0], alreadyStartedResult.shape),
  );
  const holder = clause && parentOf(file, clause);
  if (!clause || !holder) return [undefined];
  const pid = [...descendants(clause.patterns[0] ?? clause)].flatMap((e) =>
    e.kind === 'tuple' && tagOf(e) === 'already_started' ? e.items.slice(1) : [],
  )[0];
  if (!pid) return [holder.kind === 'case' ? addCaseClause(file, holder, added, holder.clauses.indexOf(clause)) : undefined];
  if (pid.kind !== 'variable') return [undefined];
  // Remove `Process.link` calls: `start_link` runs in the supervisor, which would be linked to the other process.
  const statements = clause.body.kind === 'block' ? clause.body.body : [];
  const links = statements.filter(
    (e) => e !== result && calledName(e.kind === 'match' && isAtom(e.pattern, 'true') ? e.value : e) === 'Process.link',
  );
  const name = pid.name.startsWith('_') ? freshName(file, start, 'owner') : pid.name;
  const renamed = name === pid.name ? [] : [replace(pid.range, name)];
  // `{:error, …} = error -> error` would leave its variable unused.
  if (result.kind === 'variable') return [undefined];
  return [...renamed, ...links.map((link) => removeStatement(file, link)), replace(result.range, codeFor(name))];
}

/** Adds `clause` for a start whose result is returned directly, or matched by `case`, `=` or `with`. */
function addClauseForStart(file: FileFacts, start: Call, clause: string): TextEdit | undefined {
  const parent = parentOf(file, start);
  if (parent?.kind === 'case') return addCaseClause(file, parent, clause);
  if (parent?.kind === 'match' && parent.pattern.kind === 'variable') return undefined;
  if (parent?.kind !== 'match' && parent?.kind !== 'arrow')
    return replaceCode(file, start.range, caseOnCallCode(file, start, [clause, 'other -> other']));
  const whole = parentOf(file, parent);
  const isOnlyStep = whole?.kind === 'with' && whole.steps.length === 1 && whole.otherwise.length === 0;
  if (parent.kind === 'arrow' && (!isOnlyStep || parent.guard || losesComment(file, whole.range, [whole.body.range]))) return undefined;
  const rest = isOnlyStep ? { range: whole.range, code: codeOf(file, whole.body.range) } : restOfBlock(file, parent);
  if (!rest.code) return undefined;
  const success = clauseCode(codeOf(file, parent.pattern.range), rest.code);
  return replaceCode(file, rest.range, caseOnCallCode(file, start, [success, clause, 'other -> other']));
}

/** Suggests the standby in another module, whose `start_link` passes on the name that a child spec in `from` gives it. */
export function standbySuggestionsForChild(from: FileFacts, child: string, project: ProjectFacts): Attempt {
  const home = moduleWithFile(project.code, from, child);
  const [start, other] = home ? startsWithGivenName(home.file, home.module) : [];
  if (!home || !start || other) return [];
  const attempt = standbySuggestions(home.file, home.module, start, start, project);
  return isReason(attempt)
    ? attempt
    : attempt.flatMap((standby) => suggestTemplate(standby, ...standby.edits.map((edit) => withEditPath(from, home.file.path, edit))));
}
