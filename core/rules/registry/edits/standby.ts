/** What `start_link` of a cluster-wide singleton returns when another node has the name. */

import { defineOnward } from '../../../analysis/solver/flow-onward';
import { perModule } from '../../../analysis/summaries/descriptions';
import { codeAround } from '../../../analysis/summaries/project-code';
import { usesOfPattern } from '../../../analysis/values/bindings';
import { mayMatch } from '../../../analysis/values/pattern-matching';
import {
  ancestorsOf,
  enclosing,
  type FileFacts,
  findFunction,
  functionClauseOf,
  type ModuleDef,
  parentOf,
  textOf,
} from '../../../elixir/facts';
import { type Call, type Clause, descendants, type Expr, isAtom, keywordValue, tagOf } from '../../../elixir/ir';
import { singletonWrapper } from '../../../libraries/highlander';
import { insertAt, replace } from '../../../lint/edits/basic';
import { clauseOf, codeOf, elixir, losesComment, placedIn, replaceCode, suggest } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import { addOption } from '../../../lint/edits/lists';
import { freshName } from '../../../lint/edits/names';
import { addCaseClause, caseOn, removeStatement, restOfBlock } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { type StartedChild, startedOnDemand } from '../../../project/on-demand';
import type { ProjectFacts } from '../../../project/project';
import type { TakenAnswer } from '../../../project/usage/already-started';
import type { NamedStart } from '../../../project/usage/cluster-names';
import { contains, type Place, type TextEdit } from '../../../text/positions';
import { restartOf } from '../analysis/restarted-children';
import { expectingIn, startsWithGivenName } from '../analysis/supervised-starts';

type Edits = readonly (TextEdit | undefined)[];

/**
 * Gives the supervisor a task that exits after the other process, so that it calls `start_link` again. Only a permanent child is restarted.
 * `result` is what `start_link` returns for a taken name today: the start itself, or the end of a clause.
 */
export function standbySuggestions(file: FileFacts, module: ModuleDef, start: Call, result: Expr, singletons = 1): readonly Suggestion[] {
  if ((restartOf(module) ?? 'permanent') !== 'permanent') return [];
  const name = freshName(file, start, 'stand_by');
  const helper = elixir`
    # Exits after the running process does, so the supervisor calls start_link again and one node
    # takes over. Each takeover counts towards the supervisor's max_restarts.
    defp ${name}(pid) do
      ref = Process.monitor(pid)

      receive do
        # The pause lets the name be released.
        {:DOWN, ^ref, :process, _pid, _reason} -> Process.sleep(1_000)
      end
    end`;
  const edits = whenTaken(file, start, result, (pid) => `Task.start_link(fn -> ${name}(${pid}) end)`, true);
  // A supervisor gives up after three restarts, and a node that goes down takes all its singletons with it.
  const caveat = singletons > 3 ? `Raise the supervisor’s \`max_restarts\` above ${singletons}.` : undefined;
  return suggest({ title: 'Stand by, and take over when the running one exits', caveat }, ...edits, addFunction(file, start, helper));
}

export function wrapSuggestions(file: FileFacts, { path, range }: Place): readonly Suggestion[] {
  const edits = [insertAt(range.start, `{${singletonWrapper.module}, `), insertAt(range.end, '}')];
  return suggest(`Start it on one node with ${singletonWrapper.module}`, ...edits.map((edit) => placedIn(file, path, edit)));
}

/** Sets `restart:` in the child specification that `use` writes. */
export function withRestart(file: FileFacts, module: ModuleDef, mode: ':temporary' | ':transient'): TextEdit | undefined {
  const use = module.uses.find((each) => /^(?:GenServer|Agent)$/.test(each.module));
  if (!use || findFunction(module, 'child_spec', 1)) return undefined;
  const restart = keywordValue(use.options, 'restart');
  if (restart) return replace(restart.range, mode);
  return use.options ? addOption(file, use.options, `restart: ${mode}`) : insertAt(use.range.end, `, restart: ${mode}`);
}

function whenTaken(file: FileFacts, start: Call, result: Expr, codeFor: (pid: string) => string, readsPid: boolean): Edits {
  const added = `{:error, {:already_started, ${readsPid ? 'pid' : '_pid'}}} -> ${codeFor('pid')}`;
  if (result === start) return [aroundStart(file, start, added)];
  const clause = [...ancestorsOf(file, result)].find((e): e is Clause => e.kind === 'clause' && mayMatch(e.patterns[0], taken));
  const holder = clause && parentOf(file, clause);
  if (!clause || !holder) return [undefined];
  const pid = [...descendants(clause.patterns[0] ?? clause)].flatMap((e) =>
    e.kind === 'tuple' && tagOf(e) === 'already_started' ? e.items.slice(1) : [],
  )[0];
  if (!pid) return [holder.kind === 'case' ? addCaseClause(file, holder, added, holder.clauses.indexOf(clause)) : undefined];
  if (pid.kind !== 'variable') return [undefined];
  // A link to the other process would tie the supervisor itself to it.
  const statements = clause.body.kind === 'block' ? clause.body.body : [];
  const links = statements.filter((e) => e !== result && /^(?:true = )?Process\.link\(/.test(textOf(file, e.range)));
  const isRead = readsPid || usesOfPattern(file, pid).length > links.length + (textOf(file, result.range).includes(pid.name) ? 1 : 0);
  const name = pid.name.startsWith('_') ? freshName(file, start, 'owner') : pid.name;
  const renamed = isRead === !pid.name.startsWith('_') ? [] : [replace(pid.range, isRead ? name : `_${name}`)];
  // `{:error, …} = error -> error` would leave its variable unused.
  if (result.kind === 'variable') return [undefined];
  return [...renamed, ...links.map((link) => removeStatement(file, link)), replace(result.range, codeFor(name))];
}

const taken = ['error', ['already_started', undefined]];

/** The start is returned as it is, or its success is matched by `=` or `with`. */
function aroundStart(file: FileFacts, start: Call, clause: string): TextEdit | undefined {
  const parent = parentOf(file, start);
  if (parent?.kind !== 'match' && parent?.kind !== 'arrow')
    return replaceCode(file, start.range, caseOn(file, start, [clause, 'other -> other']));
  const whole = parentOf(file, parent);
  const isOnlyStep = whole?.kind === 'with' && whole.steps.length === 1 && whole.otherwise.length === 0;
  if (parent.kind === 'arrow' && (!isOnlyStep || parent.guard || losesComment(file, whole.range, [whole.body.range]))) return undefined;
  const rest = isOnlyStep ? { range: whole.range, code: codeOf(file, whole.body.range) } : restOfBlock(file, parent);
  if (!rest.code) return undefined;
  const success = clauseOf(codeOf(file, parent.pattern.range), rest.code);
  return replaceCode(file, rest.range, caseOn(file, start, [success, clause, 'other -> other']));
}

export function onDemandSuggestions(
  file: FileFacts,
  start: NamedStart,
  taken: TakenAnswer,
  started: StartedChild,
  project: ProjectFacts | undefined,
): readonly Suggestion[] {
  const { module } = start.clause.def;
  if (!started.isTakenOver) {
    const title = { title: 'Use restart: :temporary', caveat: 'Callers must start it again on demand.' };
    return taken.kind === 'error' && !started.restart ? suggest(title, withRestart(file, module, ':temporary')) : [];
  }
  const code = codeAround(file, project);
  const noticesIgnore = (each: StartedChild): boolean =>
    code.gatherIn(each.path, expectingIn).some((range) => contains(range, each.range)) || brokenByIgnore(code, each).sinks.includes(true);
  const starts = startedOnDemand(code).filter((each) => each.module === module.name);
  if (project?.package || code.mayCall(`${module.name}.start_link`) || starts.some(noticesIgnore)) return [];
  return suggest('Return :ignore if the name is taken', ...whenTaken(file, start.call, taken.at, () => ':ignore', false));
}

/** For each use of the result of a start: whether `:ignore` in place of an error would break it. */
const brokenByIgnore = defineOnward<boolean>('uses of a start that do not expect :ignore', {
  to(file, { kind, by }) {
    if (kind === 'returned') return functionClauseOf(file, by)?.def.callback ? true : undefined;
    const branching = kind === 'pattern' ? enclosing(file, by, 'case', 'match', 'arrow') : undefined;
    return branching?.kind !== 'case' || !branching.clauses.some(({ patterns }) => isAtom(patterns[0], 'ignore'));
  },
});

/** The suggestion for a `start_link` that passes on the name that it is given. */
export const standbyIn = (file: FileFacts) =>
  perModule(file, (module) => {
    const [start, other] = startsWithGivenName(file, module);
    const [found] = start && !other ? standbySuggestions(file, module, start, start) : [];
    return found && { path: file.path, ...found };
  });
