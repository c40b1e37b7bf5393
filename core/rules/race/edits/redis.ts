/** Suggestions for Redis: `INCRBY` for a counter, and a compare-and-set script for other values. */

import { bindingsUsedOutside, usesOf, usesVariableBoundIn } from '../../../analysis/values/bindings';
import { branchesOf, dependsOn } from '../../../analysis/values/data-flow';
import { isStatement, statementConsistsOf, statementOf } from '../../../analysis/values/result-branches';
import { asOperand } from '../../../analysis/values/templates';
import type { FileFacts } from '../../../elixir/facts';
import { callsBelow, containsKind, type Expr, statementsOf } from '../../../elixir/ir';
import { isSigil, replace } from '../../../lint/edits/basic';
import { codeOf, codeRangeOf, elixir, losesComment, removeWithSpaceAfter, replaceCode, spanOf } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { insertBefore } from '../../../lint/edits/statements';
import type { Suggestion } from '../../../lint/rule';
import { contains } from '../../../text/positions';
import { redisCommandOf } from '../analysis/stores';
import { compareAndSetSuggestion } from './compare-and-set';
import { additionOf, type Increment, incrementSuggestion } from './increment';
import { oldValueCode } from './update-counter';
import type { LostUpdateContext } from './update-function';

export function redisSuggestion(subject: LostUpdateContext): Suggestion | undefined {
  const { code, file, update } = subject;
  const { call } = update.write;
  const { verb = '', words = [] } = redisCommandOf(file, call) ?? {};
  const list = call.args.find(({ kind }) => kind === 'list');
  const isWords = list !== undefined && isSigil(file, list);
  const [, key = '', ...rest] = words.map((word) => (isWords ? quoteSigilWord(file, word) : codeOf(file, word.range)));
  // Give up on the options `NX`, `XX` and `GET`, which change the reply.
  if (!list || !verb || call.name.startsWith('noreply') || rest.some((word) => /^"(?:NX|XX|GET)"$/i.test(word))) return undefined;
  const send = (items: readonly string[]): string => codeOf(file, call.range, [replace(list.range, `[${items.join(', ')}]`)]);
  const place = verb === 'HSET' ? [key, rest[0] ?? ''] : [key];
  const [option, seconds, more] = verb === 'SETEX' ? ['"EX"', rest[0]] : rest.slice(place.length);
  // In `~w`, an interpolated option may be several words, and an escape may split one.
  if (isWords && (option?.includes('#{') || more?.includes('#{') || codeOf(file, list.range).includes('\\'))) return undefined;
  const expire = { '"EX"': '"EXPIRE"', '"PX"': '"PEXPIRE"' }[option?.toUpperCase() ?? ''];
  const commands: CounterCommands = {
    raises: call.name.endsWith('!'),
    isHash: verb === 'HSET',
    add(subtracts, amount) {
      const name = verb === 'HSET' ? 'HINCRBY' : subtracts ? 'DECRBY' : 'INCRBY';
      return {
        title: `Use ${name}`,
        command: send([`"${name}"`, ...place, verb === 'HSET' && subtracts ? `-${asOperand(amount)}` : amount]),
      };
    },
    expiry: expire && seconds ? [send([expire, key, seconds])] : [],
  };
  const counted = !more && (expire || !option || /KEEPTTL/i.test(option)) ? redisIncrementSuggestion(subject, commands) : undefined;
  const script = freshName(file, call, 'set_if_unchanged');
  return (
    counted ??
    compareAndSetSuggestion(code, file, update, {
      class: 'fix',
      title: 'Compare and set in a Lua script, and retry on a conflict',
      before: () => elixir`
        ${script} = """
        if (redis.call(${verb === 'HSET' ? '"HGET", KEYS[1], ARGV[2]' : '"GET", KEYS[1]'}) or "") ~= ARGV[1] then return false end
        return redis.call("${verb}", KEYS[1], unpack(ARGV, 2))
        """\n`,
      attempt: (expected, edits) => (edits[0] ? undefined : send(['"EVAL"', script, '1', key, `${expected} || ""`, ...rest])),
      conflict: commands.raises ? 'nil' : '{:ok, nil}',
    })
  );
}

/** A word of `~w` as a string literal. */
function quoteSigilWord(file: FileFacts, word: Expr): string {
  const partCode = (part: string | Expr) =>
    typeof part === 'string' ? part.replaceAll('"', '\\"') : `#{${codeOf(file, codeRangeOf(part))}}`;
  return word.kind === 'string' ? `"${word.parts.map(partCode).join('')}"` : codeOf(file, word.range);
}

interface CounterCommands {
  readonly raises: boolean;
  readonly isHash: boolean;
  add(subtracts: boolean, amount: string): { readonly title: string; readonly command: string };
  /** The command that sets the same TTL as the original write. Empty if that set none. */
  readonly expiry: readonly string[];
}

function redisIncrementSuggestion(subject: LostUpdateContext, commands: CounterCommands): Suggestion | undefined {
  const { raises, isHash, add, expiry } = commands;
  const plain = ({ subtracts, amount, sum, isResultUsed }: Increment) => {
    const { title, command } = add(subtracts, amount);
    const bound = raises ? `${sum ? `${sum} = ` : ''}${command}` : `{:ok, ${sum ?? '_count'}} = ${command}`;
    const steps = [`{:ok, _count} <- ${command}`, ...expiry.map((each) => `{:ok, _} <- ${each}`)].join(',\n     ');
    const code = !isResultUsed ? [bound, ...expiry] : raises ? [bound, ...expiry, '"OK"'] : [`with ${steps} do\n  {:ok, "OK"}\nend`];
    return isHash && isResultUsed ? undefined : { title, command: raises || expiry[0] ? undefined : command, code: code.join('\n') };
  };
  return incrementSuggestion(subject, plain) ?? incrementThenUndoSuggestion(subject, commands);
}

/**
 * For a write guarded by an `if`, suggests incrementing first, so that each caller checks a different total, and undoing the increment if
 * the check fails.
 */
function incrementThenUndoSuggestion(
  { file, update, section: { statements, exports } }: LostUpdateContext,
  commands: CounterCommands,
): Suggestion | undefined {
  const [{ read, write }, { raises, add, expiry }] = [update, commands];
  const [addition, steps, choice] = [additionOf(file, update), statements.slice(0, -1), statements.at(-1)];
  const written = statementOf(file, write.call);
  const [accepted, refused] = choice?.kind === 'if' ? [...branchesOf(choice)].sort((e) => (contains(e.range, written.range) ? -1 : 1)) : [];
  if (!addition || !choice || !accepted || !refused || !steps[0] || exports[0] || !statementsOf(accepted).includes(written))
    return undefined;
  const range = spanOf(steps);
  const isStep = (e: Expr): boolean => e.kind === 'match' && dependsOn(file, e.value, read.call);
  const isFixed = !containsKind(addition.by, 'call') && !usesVariableBoundIn(file, addition.by, spanOf(statements));
  const isDropped =
    statementConsistsOf(written, write.call) && isStatement(file, written) && !bindingsUsedOutside(file, [written], written.range)[0];
  const isAlone = callsBelow(choice).every(
    (call) => call === write.call || !redisCommandOf(file, call) || call.module !== write.call.module,
  );
  const [refusal] = statementsOf(refused);
  if (!refusal || !steps.every(isStep) || !isFixed || !isDropped || !isAlone || losesComment(file, range)) return undefined;
  const used = bindingsUsedOutside(file, steps, range, written.range).map((binding) => usesOf(file, binding)[0]);
  const [sum, old] = [used.find(addition.isSum)?.name, used.find(addition.isOld)?.name];
  if (used.some((use) => use?.name !== sum && use?.name !== old)) return undefined;
  const [{ title, command }, total] = [add(addition.subtracts, addition.amount), sum ?? freshName(file, write.call, 'count')];
  const counting = [
    `${raises ? total : `{:ok, ${total}}`} = ${command}`,
    ...(old ? [`${old} = ${oldValueCode(file, total, addition)}`] : []),
  ];
  const edits = [
    replaceCode(file, range, counting.join('\n')),
    expiry[0] ? replaceCode(file, written.range, expiry[0]) : removeWithSpaceAfter(file, written.range),
    insertBefore(file, refusal, add(!addition.subtracts, addition.amount).command),
  ];
  return {
    title: `${title}, and undo it on a refusal`,
    caveat: 'Other readers can briefly see a number beyond the limit.',
    class: 'fix',
    edits,
  };
}
