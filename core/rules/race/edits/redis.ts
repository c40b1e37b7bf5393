import { redisCommandOf } from '../../../analysis/stores/store-calls';
import { asOperand } from '../../../analysis/values/templates';
import type { FileFacts } from '../../../elixir/facts';
import type { Expr } from '../../../elixir/ir';
import { isSigil, replace } from '../../../lint/edits/basic';
import { codeOf, codeRangeOf, elixir } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import type { Suggestion } from '../../../lint/rule';
import { compareAndSetSuggestion } from './compare-and-set';
import { type Increment, incrementSuggestion } from './increment';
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
  return incrementSuggestion(subject, plain);
}
