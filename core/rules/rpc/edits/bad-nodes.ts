import { isStatement } from '../../../analysis/values/result-branches';
import { type FileFacts, moduleOf, parentOf } from '../../../elixir/facts';
import { type Call, isUnderscored, tupleItems } from '../../../elixir/ir';
import { replace } from '../../../lint/edits/basic';
import { assignmentCode, codeOf, insertAfter, replaceCode } from '../../../lint/edits/code';
import { requireLogger } from '../../../lint/edits/definitions';
import { freshName } from '../../../lint/edits/names';
import type { TextEdit } from '../../../text/positions';

/** Returns edits that log the discarded `bad_nodes` of `{replies, bad_nodes}`. Empty if `bad_nodes` is not discarded. */
export function logBadNodes(file: FileFacts, call: Call): readonly TextEdit[] {
  const [parent, module] = [parentOf(file, call), moduleOf(file, call)];
  const name = freshName(file, call, 'bad_nodes');
  const log = `if ${name} != [], do: Logger.warning("No reply from #{inspect(${name})}")`;
  if (!module) return [];
  if (isStatement(file, call)) {
    const bound = assignmentCode(`{_replies, ${name}}`, codeOf(file, call.range));
    return [...requireLogger(file, module), replaceCode(file, call.range, `${bound}\n${log}`)];
  }
  const bad = parent?.kind === 'match' ? tupleItems(parent.pattern)[1] : undefined;
  if (!parent || !bad || !isUnderscored(bad) || !isStatement(file, parent)) return [];
  return [...requireLogger(file, module), replace(bad.range, name), insertAfter(file, parent.range, log)];
}
