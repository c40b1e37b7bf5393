/** Finds process groups used as a registry: code takes the first member as the owner, or starts one if the group is empty. */

import type { Code } from '../../analysis/summaries/project-code';
import { dependenciesInFileOf } from '../../analysis/values/data-flow';
import { splitIntoWords } from '../../analysis/values/name-words';
import { type FileFacts, functionClauseOf } from '../../elixir/facts';
import { descendants, type Expr, isUnderscored } from '../../elixir/ir';
import { singleHolderLibraries } from '../../libraries/kinds';
import type { PartKind } from '../../libraries/part';
import { listsGroupMembers } from '../../project/usage/remote-targets';
import { type CustomComponent, enclosingNameOf } from './component';

export const groupOwner: PartKind = {
  id: 'group-owner',
  heading: 'Lookups that take the first member of a process group',
  purpose: 'one holder',
  consistency: 'one-per-side',
  partition: {
    majority: 'Finds a member on its side, or none.',
    minority: 'The same. If the code starts a process where it finds none, each side has one.',
    heal: 'The group has the members of both sides. None is stopped, and nodes may take different ones as the first.',
  },
  glance: ['Finds a member on its side, or none', 'Finds a member on its side, or none', 'Members of both sides remain'],
  needs: ['If the member owns state, code that stops all but one when the group has several.'],
  alternatives: singleHolderLibraries,
};

export const groupOwnersOf = (code: Code): readonly CustomComponent[] =>
  code.gather([/members/], firstMembersIn).map((found) => ({ ...found, kind: groupOwner }));

function firstMembersIn(file: FileFacts) {
  return file.exprs.flatMap((e) => {
    const list = listWhoseHeadIsTaken(e);
    const members = list && dependenciesInFileOf(file, list).find(listsGroupMembers);
    const around = members && functionClauseOf(file, e);
    if (!members || !around) return [];
    const isLookup = splitIntoWords(around.def.name).some((word) => /^(?:whereis|lookup|owner|ensure)$/.test(word));
    const starts = [...descendants(around.clause.body)].some((part) => part.kind === 'call' && /^start(?:_|$)/.test(part.name));
    return isLookup || starts ? { name: enclosingNameOf(file, e), path: file.path, range: members.range } : [];
  });
}

/** Returns the list whose head the expression takes, by a pattern, `hd` or `List.first`. */
function listWhoseHeadIsTaken(e: Expr): Expr | undefined {
  const takesHead = (pattern: Expr | undefined): boolean => {
    const head = pattern?.kind === 'list' ? pattern.items[0] : undefined;
    return head !== undefined && !isUnderscored(head);
  };
  if (e.kind === 'case') return e.clauses.some(({ patterns }) => takesHead(patterns[0])) ? e.subject : undefined;
  if (e.kind === 'match' || e.kind === 'arrow') return takesHead(e.pattern) ? e.value : undefined;
  return e.kind === 'call' && /^(?:Kernel\.hd|List\.first)$/.test(`${e.module}.${e.name}`) ? e.args[0] : undefined;
}
