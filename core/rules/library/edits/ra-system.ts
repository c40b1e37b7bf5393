/** Edits for a `:ra` call that lacks the system argument or server ids. */

import { unfilteredNodeListBehind } from '../../../analysis/nodes/visible-nodes';
import { definitionOf } from '../../../analysis/values/data-flow';
import { type FileFacts, functionClauseOf, isInCapture, textOf } from '../../../elixir/facts';
import { type Call, type Expr, stringValue } from '../../../elixir/ir';
import { insertAt } from '../../../lint/edits/basic';
import { codeOf, replaceCode } from '../../../lint/edits/code';
import { leavesUnusedVariable } from '../../../lint/edits/leftovers';
import type { Fix, Suggestion } from '../../../lint/rule';
import { isOneOf } from '../../../text/one-of';
import type { BareMembers } from '../analysis/ra-members';

export function* systemArgumentSuggestions(file: FileFacts, call: Call, timed: boolean, hasFix: boolean): Iterable<Suggestion> {
  if (call.applied || (timed && leavesUnusedVariable(file, call.args[3] as Expr))) return;
  const args = call.args.slice(0, timed ? 3 : undefined).map((arg) => codeOf(file, arg.range));
  const callWith = (all: readonly string[]) => [replaceCode(file, call.range, `${textOf(file, call.callee)}(:default, ${all.join(', ')})`)];
  const [name, , members] = call.args;
  const isNamed = call.name.endsWith('cluster') && isOneOf(name?.kind, 'atom', 'alias', 'attribute', 'variable');
  if (isNamed && members && areNodeNames(file, members)) {
    const ids = args.map((arg, index) => (index === 2 ? `Enum.map(${arg}, &{${args[0]}, &1})` : arg));
    yield { class: 'fix', title: 'Pass the default system and {name, node} server ids', edits: callWith(ids) };
  }
  if (!hasFix) yield { class: 'fix', title: `Pass the default system${timed ? ', and remove the timeout' : ''}`, edits: callWith(args) };
}

function areNodeNames(file: FileFacts, members: Expr): boolean {
  const value = definitionOf(file, members);
  if (unfilteredNodeListBehind(file, value) === value) return true;
  if (value.kind === 'list') return value.items.length > 0 && value.items.every((item) => item.kind === 'atom' && item.value.includes('@'));
  return value.kind === 'variable' && value.name.endsWith('nodes');
}

/** Unsafe, because the rest of the project must address the servers by the same name. */
export function serverIdsFix(file: FileFacts, { members, name, isSingle }: BareMembers): Fix | undefined {
  if (!name || isInCapture(file, members)) return undefined;
  if (name.kind === 'variable' && functionClauseOf(file, name) !== functionClauseOf(file, members)) return undefined;
  // A cluster's name may be a string, but a server's must be an atom.
  const value = definitionOf(file, name);
  const word = /^[a-z_]\w*$/.exec(stringValue(value) ?? '')?.[0];
  const code = word ? `:${word}` : isOneOf(value.kind, 'atom', 'alias', 'variable') && textOf(file, name.range);
  if (!code) return undefined;
  const [before, after] = isSingle ? [`{${code}, `, '}'] : ['Enum.map(', `, &{${code}, &1})`];
  const edits = [insertAt(members.range.start, before), insertAt(members.range.end, after)];
  return { title: 'Pass {name, node} server ids', edits };
}
