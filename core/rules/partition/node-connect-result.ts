import { isTruthTest, isUnread, statementOf } from '../../analysis/values/result-branches';
import { callsTo, type FileFacts, moduleOf, parentOf, textOf } from '../../elixir/facts';
import { type Call, type Capture, isVariable } from '../../elixir/ir';
import { codeOf, elixir, replaceCode, suggest } from '../../lint/edits/code';
import { requireLogger } from '../../lint/edits/definitions';
import { freshName } from '../../lint/edits/names';
import { insertAt, replace } from '../../lint/fix';
import type { Finding, Rule, Suggestion } from '../../lint/rule';

const connects = ['Node.connect/1', ':net_kernel.connect_node/1'];

export default {
  id: 'node-connect-result',
  summary: 'The result of connecting to a node is ignored, or `:ignored` is treated as success.',
  category: 'partition-tolerance',
  severity: 'info',
  hasSuggestions: true,
  triggers: { calls: connects },

  *check(file) {
    for (const call of callsTo(file, connects)) {
      if (isTruthTest(file, call) && parentOf(file, call)?.kind !== 'match') yield truthy(file, call);
      else if (isUnread(file, call) && parentOf(file, call)?.kind !== 'match') yield dropped(file, call);
    }
    for (const name of ['Node.connect', ':net_kernel.connect_node']) {
      for (const capture of file.captures.get(name) ?? []) {
        const parent = parentOf(file, capture);
        if (parent?.kind === 'call' && parent.name === 'each' && parent.module === 'Enum') yield dropped(file, capture);
      }
    }
  },
} satisfies Rule;

function truthy(file: FileFacts, call: Call): Finding {
  const parent = parentOf(file, call);
  const edit =
    parent?.kind === 'unary' ? replace(parent.range, `${textOf(file, call.range)} != true`) : insertAt(call.range.end, ' == true');
  return {
    range: call.range,
    message:
      'Failed connection treated as success: connecting returns the truthy `:ignored` when distribution is not started. Compare the result with `true`.',
    suggestions: () => suggest('Compare with `true`', edit),
  };
}

function dropped(file: FileFacts, at: Call | Capture): Finding {
  return {
    range: at.range,
    message: 'Connection result ignored: a wrong cookie or node name goes unnoticed. Match `true`, or handle `false` and `:ignored`.',
    suggestions: () => checkResult(file, at),
  };
}

/** Logging comes first: a node that is down at the moment is usually no reason to crash. */
function checkResult(file: FileFacts, at: Call | Capture): readonly Suggestion[] {
  const [node] = at.kind === 'call' ? at.args : [];
  const fn = at.kind === 'capture' ? at : isVariable(node, '&1') ? parentOf(file, parentOf(file, at) ?? at) : undefined;
  if (fn ? fn.kind !== 'capture' && fn.kind !== 'fn' : statementOf(file, at) !== at || textOf(file, at.range).includes('&')) return [];
  const isPlain = node !== undefined && /^(?:variable|attribute|field|atom)$/.test(node.kind);
  const name = isPlain && !fn ? textOf(file, node.range) : freshName(file, at, 'node');
  const call = `${at.module}.${at.name}(${name})`;
  const binding = node && !isPlain ? `${name} = ${codeOf(file, node.range)}\n\n` : '';
  const logged = elixir`
    if ${call} != true do
      Logger.warning("Could not connect to #{inspect(${name})}")
    end`;
  const [logging, matching] = fn
    ? [
        elixir`
          fn ${name} ->
            ${logged}
          end`,
        `fn ${name} -> true = ${call} end`,
      ]
    : [binding + logged, `true = ${codeOf(file, at.range)}`];
  const { range } = fn ?? at;
  const module = moduleOf(file, at);
  return [
    ...(module ? suggest('Log a failed connection', ...requireLogger(file, module), replaceCode(file, range, logging)) : []),
    ...suggest('Raise if the connection fails', replaceCode(file, range, matching)),
  ];
}
