import { outcomesOf, timeoutResult } from '../../analysis/solver/outcomes';
import { resultsOf } from '../../analysis/values/data-flow';
import { type Flow, traceBack } from '../../analysis/values/flow/backward';
import { everything } from '../../analysis/values/flow/parts';
import { callsTo, type FileFacts, fullNameOf, functionClauseOf } from '../../elixir/facts';
import { atomOrTagOf, type Call, calledName, callsBelow, descendants, type Expr, isAtom, tupleItems } from '../../elixir/ir';
import { idFunctions } from '../../libraries/uuid';
import { offering } from '../../lint/edits/attempt';
import type { Rule } from '../../lint/rule';
import { literalCommands } from './analysis/ra';
import { unknownOutcomeSuggestions } from './edits/ra-timeout';

export default {
  id: 'ra-timeout-as-failure',
  summary: 'A `:ra` command that timed out is treated as failed.',
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  reportsAtOrigin: true,
  whyNoEdit: 'The edit replaces only a result that it can turn into `{:error, :timeout}` without changing other code.',
  triggers: { calls: [':ra.process_command'] },

  *check(file) {
    for (const call of callsTo(file, [':ra.process_command'])) {
      const all = literalCommands(file, call);
      const commands = all.filter((command) => !generatedIdIn(file, command));
      const [command] = [...commands.filter((each) => !hasIdLikeName(each)), ...commands, ...all];
      if (!command) continue;
      const id = generatedIdIn(file, command);
      for (const { kind, branch: clause } of outcomesOf(file, call, timeoutResult)) {
        if (kind !== 'named' || !clause || clause.body.kind === 'match') continue;
        const { pattern } = clause;
        const retried = sendsAgain(file, clause.body, call);
        const results = resultsOf(clause.body).filter((result) => isFailure(result) || (retried && sendsAgain(file, result, call)));
        if (!retried && results.length === 0) continue;
        yield {
          range: pattern.range,
          message: retried
            ? 'Non-idempotent retry after a timeout: the `:ra` command may still be applied, and run twice. Return `{:error, :timeout}`, or deduplicate by a unique id.'
            : 'Timeout treated as failure: the `:ra` command may still be applied. Return `{:error, :timeout}`, and treat the outcome as unknown.',
          silencedBy: id && { message: 'The command has a unique id.', range: id.range },
          // Names that suggest an id, idempotence or an unknown outcome do not prove that duplicates are handled, so they make the finding
          // strict-only instead of suppressing it.
          strict:
            hasIdLikeName(command) ||
            (results.filter(isFailure).every(namesUnknownOutcome) &&
              (!retried || commands.every((each) => hasIdLikeName(each) || hasIdempotentName(each)))),
          ...offering(() => unknownOutcomeSuggestions(file, results)),
          ...(functionClauseOf(file, command) !== functionClauseOf(file, call) && {
            related: [{ message: 'This command has no id.', range: command.range }],
          }),
        };
      }
    }
  },
} satisfies Rule;

const idNamePattern = /(?:^|_)(?:id|uuid|ref|key|token)$|^request/;
const idGeneratorPattern = new RegExp(String.raw`\.(?:make_ref|unique_integer)$|${idFunctions.source}`, 'i');

const generatedIdFlow: Flow<true> = { isComputed: true, limit: 200, from: (_file, e) => idGeneratorPattern.test(calledName(e)) };

const generatedIdIn = (file: FileFacts, command: Expr): Expr | undefined =>
  traceBack(file, generatedIdFlow, [[command, [everything]]]).sources[0]?.at.e;

const hasIdLikeName = (command: Expr): boolean =>
  [...descendants(command)].some((e) => idNamePattern.test(e.kind === 'pair' ? (atomOrTagOf(e.key) ?? '') : 'name' in e ? e.name : ''));

function hasIdempotentName(command: Expr): boolean {
  return /^(?:put|set|delete)(?:_|$)/.test(atomOrTagOf(command) ?? '');
}

/** Whether the result is `:error`, `false`, or an error tuple that contains neither `:timeout` nor an atom for an unknown outcome. */
function isFailure(result: Expr): boolean {
  if (result.kind === 'atom') return result.value === 'error' || result.value === 'false';
  const [tag, reason] = tupleItems(result);
  return (
    isAtom(tag, 'error') &&
    reason !== undefined &&
    ![...descendants(reason)].some((e) => e.kind === 'atom' && unknownOutcomePattern.test(e.value))
  );
}

/** Matches the whole atom, because `:unknown_product` is a failure. */
const unknownOutcomePattern = /^(?:timeout|(?:(?:\w+_)?(?:outcome|result)_)?(?:unknown|indeterminate)|unknown_(?:outcome|result))$/;

function namesUnknownOutcome(result: Expr): boolean {
  const words = (e: Expr) => (e.kind === 'string' ? e.parts : e.kind === 'atom' ? [e.value] : 'name' in e ? [e.name] : []);
  return [...descendants(result)].flatMap(words).some((word) => typeof word === 'string' && /timed?_?out|unknown/i.test(word));
}

function sendsAgain(file: FileFacts, body: Expr, call: Call): boolean {
  const def = functionClauseOf(file, call)?.def;
  return callsBelow(body).some((e) => calledName(e) === ':ra.process_command' || (def !== undefined && calledName(e) === fullNameOf(def)));
}
