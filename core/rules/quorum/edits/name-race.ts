/** Suggests a majority check for an election that the first process to register a `:global` name wins. */

import { patternIds } from '../../../analysis/summaries/field-writes';
import { dependenciesInFileOf, exprsRunBy } from '../../../analysis/values/data-flow';
import { exprsIn, type FileFacts, functionClauseOf, isInGuard, parentOf } from '../../../elixir/facts';
import { bothOrders, calledName, containsKind, type Expr, isAtom, tagOf, valueOfPair } from '../../../elixir/ir';
import { codeOf, replaceCode } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { isOneOf } from '../../../text/one-of';
import { contains } from '../../../text/positions';
import { isOwnIdentity } from '../analysis/claims';
import type { NameRace } from '../analysis/name-races';
import { readsPlace, writesIn } from '../analysis/state-writes';
import { electorateSizeAt, generateQuorumCheck, labelWithCaveats, probeDelayCaveat, suggestWithClusterSize } from './cluster-size';
import { promotionStatementsAt, startsWork } from './promotion';
import { holdsLeaderName, isLeadingValue, type RoleSlot, slotsWrittenBy } from './role';

/**
 * Suggests adding a majority check to every read of the role. The name still selects one process per side of a partition, but the one in
 * the minority stops acting as leader, and no retry is needed afterwards.
 * Not offered if a pattern or a `when` guard reads the role, or if the winner starts work immediately.
 */
export function nameRaceSuggestions(file: FileFacts, race: NameRace, project: ProjectFacts | undefined): readonly Suggestion[] {
  const { module, claim, registration } = race;
  const run = new Set(claim ? exprsRunBy(file, promotionStatementsAt(file, claim)) : []);
  const slots = slotsWrittenBy(file, module, run);
  const effects = new Set([...run].filter((e) => !calledName(e).startsWith(':global.')));
  const exprs = exprsIn(file, module);
  const isMatched = (slot: RoleSlot): boolean => {
    const { place } = slot.write;
    return (
      place.kind === 'store' ||
      exprs.some((e) => {
        const parent = patternIds(file).has(e.id) && isLeadingValue(file, slot, e) ? parentOf(file, e) : undefined;
        if (!parent || place.kind !== 'field') return parent !== undefined && parentOf(file, parent)?.kind !== 'case';
        return valueOfPair(parent, place.key) === e;
      })
    );
  };
  if ((claim && slots.length === 0) || startsWork(file, module, effects) || slots.some(isMatched)) return [];
  // Copying the role into the next state does not count as a read.
  const isPassedOn = (e: Expr): boolean => writesIn(module, file).some(({ value, written }) => value === e || written === e);
  const reads = slots.flatMap((slot) =>
    exprs.filter((e) => readsPlace(file, e, slot.write.place) && !isPassedOn(e)).map((read) => ({ read, slot })),
  );
  const election = functionClauseOf(file, registration);
  const lookups = exprs.filter(
    (e) =>
      testsNameOwnership(file, e) && functionClauseOf(file, e) !== election && !reads.some(({ read }) => contains(e.range, read.range)),
  );
  const all = [...reads.map(({ read }) => read), ...lookups];
  const [first] = all;
  const size = first && electorateSizeAt(file, first, project);
  if (!size || (size.isLocal && all.length > 1) || all.some((e) => isInGuard(file, e))) return [];
  const [name] = registration.args;
  const globalName = name && !containsKind(name, 'variable') ? codeOf(file, name.range) : undefined;
  const quorum = generateQuorumCheck(file, first, size, { globalName });
  const gated = (test: Expr) => {
    const code = `${codeOf(file, test.range)} && ${quorum.call()}`;
    return replaceCode(file, test.range, isOneOf(parentOf(file, test)?.kind, 'unary', 'binary') ? `(${code})` : code);
  };
  const edits = reads.map(({ read, slot }) => {
    const parent = parentOf(file, read);
    if (slot.leading === 'true' && parent?.kind !== 'call') return gated(read);
    if (parent?.kind === 'binary' && parent.operator === '==' && isLeadingValue(file, slot, parent.right)) return gated(parent);
    const otherwise = holdsLeaderName(slot) || slot.following === 'nil' ? '' : `, else: ${slot.following}`;
    // Falling back to `nil` is safe only in a comparison, or in a reply that is already `nil` while there is no leader.
    const mayBeNil = writesIn(module, file).some(({ place, value }) => place.id === slot.write.place.id && isAtom(value, 'nil'));
    const takesNil = parent?.kind === 'binary' ? /^[!=]==?$/.test(parent.operator) : tagOf(parent) === 'reply' && mayBeNil;
    if (!otherwise && !takesNil) return undefined;
    return replaceCode(file, read.range, `if(${quorum.call()}, do: ${codeOf(file, read.range)}${otherwise})`);
  });
  const comment = '# Each side of a partition can register the name, but only one has a majority.';
  const healCaveat = !globalName && 'After a heal, two nodes lead until `:global` has resolved the name.';
  const title = labelWithCaveats('Lead only while a majority replies', 'Check the role before each job.', healCaveat, probeDelayCaveat);
  return suggestWithClusterSize(size, title, ...edits, ...lookups.map(gated), addFunction(file, first, `${comment}\n${quorum.definition}`));
}

/** Matches `:global.whereis_name(:leader) == self()` or `node(holder) == node()`. */
const testsNameOwnership = (file: FileFacts, e: Expr): boolean =>
  e.kind === 'binary' &&
  e.operator === '==' &&
  bothOrders(e).some(
    ([one, other]) =>
      (isOwnIdentity(file, one) || calledName(one) === 'Process.whereis') &&
      dependenciesInFileOf(file, other).some((part) => calledName(part) === ':global.whereis_name'),
  );
