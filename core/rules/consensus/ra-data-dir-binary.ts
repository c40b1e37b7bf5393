import { isOnlyUse } from '../../analysis/values/bindings';
import { definitionOf } from '../../analysis/values/data-flow';
import { callsTo, type FileFacts, textOf } from '../../elixir/facts';
import { calledName, type Expr, isAtom, keywordValue } from '../../elixir/ir';
import { replace } from '../../lint/edits/basic';
import type { Fix, Rule } from '../../lint/rule';
import { configIn } from '../../project/config';

export default {
  id: 'ra-data-dir-binary',
  summary: 'The data directory of `:ra` is a binary, not a charlist.',
  category: 'availability',
  severity: 'error',
  fixable: 'unsafe',
  reportsAtOrigin: true,
  whyNoEdit: 'The edit converts only a path that is written in this file.',
  triggers: { words: ['data_dir', 'wal_data_dir', 'start_in'] },

  *check(file) {
    for (const given of new Set(dataDirsIn(file))) {
      if (!isBinary(definitionOf(file, given))) continue;
      // If this is the variable's only use, report and fix its definition instead.
      const at = isOnlyUse(file, given) ? definitionOf(file, given) : given;
      yield {
        range: at.range,
        message: '`:ra` data directory is a binary: DETS accepts only charlist paths, so the `:ra` system fails to start. Pass a charlist.',
        fix: asCharlist(file, at),
      };
    }
  },
} satisfies Rule;

const dataDirKeys = ['data_dir', 'wal_data_dir'];

/** Returns the expressions used as a `:ra` data directory: in the config, in start calls and in `put_env`. */
function dataDirsIn(file: FileFacts): readonly Expr[] {
  const configured = configIn(file).filter(
    (entry) => entry.app === 'ra' && entry.keys.length === 1 && dataDirKeys.includes(entry.keys[0] ?? ''),
  );
  const started = callsTo(file, [':ra.start_in/1']).flatMap((call) => call.args[0] ?? []);
  const options = callsTo(file, [':ra.start/1', ':ra_system.start/1']).flatMap((call) => {
    const value = call.args[0] && definitionOf(file, call.args[0]);
    return dataDirKeys.flatMap((key) => keywordValue(value, key) ?? []);
  });
  const put = callsTo(file, ['Application.put_env/3', ':application.set_env/3']).flatMap(({ args: [app, key, value] }) =>
    isAtom(app, 'ra') && key?.kind === 'atom' && dataDirKeys.includes(key.value) && value ? [value] : [],
  );
  return [...configured.map((entry) => entry.value), ...started, ...options, ...put];
}

const binaryReturningCallPattern =
  /^(?:System\.(?:get_env|fetch_env!|tmp_dir!?|user_home!?)|Path\.\w+|File\.cwd!|Application\.app_dir|String\.(?!to_charlist$)\w+|Kernel\.to_string|:code\.priv_dir_binary)$/;

function isBinary(value: Expr): boolean {
  if (value.kind === 'string') return true;
  if (value.kind === 'binary') return value.operator === '<>';
  return value.kind === 'call' && binaryReturningCallPattern.test(calledName(value)) && !/\?$|^(?:split|to_atom|length)/.test(value.name);
}

function asCharlist(file: FileFacts, value: Expr): Fix {
  const text = textOf(file, value.range);
  const isPlain = value.kind === 'string' && /^"(?!"")/.test(text);
  // `=~` is an operator.
  const gap = file.text[value.range.start - 1] === '=' ? ' ' : '';
  return isPlain
    ? { title: 'Write a charlist', edits: [replace(value.range, `${gap}~c${text}`)] }
    : { title: 'Convert it to a charlist', edits: [replace(value.range, `String.to_charlist(${text})`)] };
}
