import { isStatementOrEachResult, isTruthTest } from '../../analysis/values/result-branches';
import { callsTo, type FileFacts, parentOf, textOf } from '../../elixir/facts';
import type { Call, Capture } from '../../elixir/ir';
import { insertAt, replace } from '../../lint/edits/basic';
import { suggestFix } from '../../lint/edits/code';
import type { Finding, Rule } from '../../lint/rule';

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
      if (isTruthTest(file, call) && parentOf(file, call)?.kind !== 'match') yield truthinessFinding(file, call);
      else if (isStatementOrEachResult(file, call) && parentOf(file, call)?.kind !== 'match') yield ignoredResultFinding(call);
    }
    for (const capture of ['Node.connect', ':net_kernel.connect_node'].flatMap((name) => file.captures.get(name) ?? [])) {
      const parent = parentOf(file, capture);
      if (parent?.kind === 'call' && parent.name === 'each' && parent.module === 'Enum') yield ignoredResultFinding(capture);
    }
  },
} satisfies Rule;

function truthinessFinding(file: FileFacts, call: Call): Finding {
  const parent = parentOf(file, call);
  const edit =
    parent?.kind === 'unary' ? replace(parent.range, `${textOf(file, call.range)} != true`) : insertAt(call.range.end, ' == true');
  return {
    range: call.range,
    message:
      'Failed connection treated as success: connecting returns the truthy `:ignored` when distribution is not started. Compare the result with `true`.',
    suggestions: () => suggestFix('Compare with true', edit),
  };
}

function ignoredResultFinding(at: Call | Capture): Finding {
  return {
    range: at.range,
    message: 'Connection result ignored: a wrong cookie or node name goes unnoticed. Match `true`, or handle `false` and `:ignored`.',
  };
}
