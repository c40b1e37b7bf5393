/** The suggestion for leadership that goes to whoever registers a `:global` name first. */

import { patternIds } from '../../../analysis/summaries/field-writes';
import { exprsIn, type FileFacts, isInGuard, parentOf } from '../../../elixir/facts';
import { type Expr, isAtom } from '../../../elixir/ir';
import { codeOf, replaceCode, suggest } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { claimedField } from '../analysis/claims';
import type { NameRace } from '../analysis/name-races';
import { clusterSizeAt, quorumCheck, titleWith } from './cluster-size';

/**
 * The name still picks one process on each side, and every read of the role also asks for a majority. That covers a leader that is cut off, and
 * needs no retry after the partition. Withheld unless the role is a field that only plain expressions read.
 */
export function nameRaceSuggestions(
  file: FileFacts,
  { module, claim }: NameRace,
  project: ProjectFacts | undefined,
): readonly Suggestion[] {
  const field = claim && claimedField(file, claim);
  if (field?.value.kind !== 'atom') return [];
  const { key, value } = field;
  const exprs = exprsIn(file, module);
  const isMatched = exprs.some((e) => isAtom(e, key) && patternIds(file).has(e.id));
  const tests = exprs.filter((e) => e.kind === 'field' && e.name === key).map((read) => testOf(file, read, value.value));
  const [first] = tests;
  if (isMatched || !first) return [];
  const size = clusterSizeAt(file, first, project);
  if (size.isLocal && tests.length > 1) return [];
  const quorum = quorumCheck(file, first, size);
  const edits = tests.map((test) => {
    if (!test) return undefined;
    const code = `${codeOf(file, test.range)} && ${quorum.call()}`;
    return replaceCode(file, test.range, /^(?:unary|binary)$/.test(parentOf(file, test)?.kind ?? '') ? `(${code})` : code);
  });
  const comment = '# Each side of a partition can register the name, but only one has a majority.';
  const title = titleWith('Lead only while a majority is visible', size.request, 'check the role before each job');
  return suggest(title, ...edits, addFunction(file, first, `${comment}\n${quorum.definition}`));
}

/** `state.leader?` or `state.role == :leader`; undefined for any other use, and in a guard, which cannot call the check. */
function testOf(file: FileFacts, read: Expr, leading: string): Expr | undefined {
  const parent = parentOf(file, read);
  if (isInGuard(file, read)) return undefined;
  if (leading === 'true') return parent?.kind === 'call' ? undefined : read;
  return parent?.kind === 'binary' && parent.operator === '==' && isAtom(parent.right, leading) ? parent : undefined;
}
