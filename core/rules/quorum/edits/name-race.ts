/** Suggests a majority check for an election that the first process to register a `:global` name wins. */

import { patternIds } from '../../../analysis/summaries/field-writes';
import { dependenciesInFileOf, exprsRunBy } from '../../../analysis/values/data-flow';
import { exprsIn, type FileFacts, firstFound, functionClauseOf, isInGuard, parentOf } from '../../../elixir/facts';
import { bothOrders, calledName, containsKind, type Expr, isAtom, tagOf, valueOfPair } from '../../../elixir/ir';
import { type Attempt, isReason, noEdit } from '../../../lint/edits/attempt';
import { codeOf, replaceCode } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import type { ProjectFacts } from '../../../project/project';
import { isOneOf } from '../../../text/one-of';
import { contains } from '../../../text/positions';
import { isOwnIdentity } from '../analysis/claims';
import type { NameRace } from '../analysis/name-races';
import { readsPlace, writesIn } from '../analysis/state-writes';
import { electorateSizeAt, generateQuorumCheck, labelWithCaveats, probeDelayCaveat, suggestWithClusterSize } from './cluster-size';
import { promotionStatementsAt, workStartedBy } from './promotion';
import { holdsLeaderName, isLeadingValue, type RoleSlot, slotsWrittenBy } from './role';

/**
 * Suggests adding a majority check to every read of the role. The name still selects one process per side of a partition, but the one in
 * the minority stops acting as leader, and no retry is needed afterwards.
 * Not offered if a pattern or a `when` guard reads the role, or if the winner starts work immediately.
 */
export function nameRaceSuggestions(file: FileFacts, race: NameRace, project: ProjectFacts | undefined): Attempt {
  const { module, claim, registration } = race;
  const run = new Set(claim ? exprsRunBy(file, promotionStatementsAt(file, claim)) : []);
  const slots = slotsWrittenBy(file, module, run);
  const effects = new Set([...run].filter((e) => !calledName(e).startsWith(':global.')));
  const exprs = exprsIn(file, module);
  const patternOf = (slot: RoleSlot): Expr | undefined => {
    const { place } = slot.write;
    return exprs.find((e) => {
      const parent = patternIds(file).has(e.id) && isLeadingValue(file, slot, e) ? parentOf(file, e) : undefined;
      if (!parent || place.kind !== 'field') return parent !== undefined && parentOf(file, parent)?.kind !== 'case';
      return valueOfPair(parent, place.key) === e;
    });
  };
  const work = workStartedBy(file, module, effects);
  if (work) return noEdit('This may start work, which would keep running without a majority.', work);
  if (claim && slots.length === 0) return noEdit('The winner stores no role here, to which a check for a majority could be added.', claim);
  const store = slots.find(({ write }) => write.place.kind === 'store');
  if (store) return noEdit('Any code can read the role from this store, without a check for a majority.', store.write.at);
  const pattern = firstFound(slots, patternOf);
  if (pattern) return noEdit('A pattern reads the role, and cannot ask the other nodes for a majority.', pattern);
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
  if (!first) return noEdit('The module never asks whether it holds this name, so there is no test to add a majority to.', registration);
  const size = electorateSizeAt(file, first, project);
  if (isReason(size)) return size;
  if (size.isLocal && all[1]) return noEdit('This second read of the role may not have the cluster size in scope.', all[1]);
  const guard = all.find((e) => isInGuard(file, e));
  if (guard) return noEdit('A guard reads the role, and cannot ask the other nodes for a majority.', guard);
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
  const needsName = reads[edits.indexOf(undefined)];
  if (needsName) return noEdit('This needs a leader, and there is none without a majority.', needsName.read);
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
