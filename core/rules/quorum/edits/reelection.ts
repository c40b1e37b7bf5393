/** A leader that a server computes and stores, and does not compute again whenever the nodes change. */

import { exprsRunBy, ingredientsOf } from '../../../analysis/values/data-flow';
import { hasWord, wordsOf } from '../../../analysis/values/name-words';
import { type FileFacts, findFunction, type ModuleDef, moduleOf } from '../../../elixir/facts';
import { atomOrTagOf, type Expr, isVariable } from '../../../elixir/ir';
import { replaceCode } from '../../../lint/edits/code';
import { addFunction } from '../../../lint/edits/definitions';
import { withoutLeftovers } from '../../../lint/edits/leftovers';
import type { Suggestion } from '../../../lint/rule';
import type { ProjectFacts } from '../../../project/project';
import { role } from '../analysis/claims';
import { hasOtherArbiter, runsOnEachNode } from '../analysis/electorate';
import { namesOf, type Write, writesIn } from '../analysis/state-writes';
import { runsOnLeader } from '../analysis/step-downs';
import { atomsSentIn, checkEdits, checkMessageOf, serverTimeoutOf } from './check-timer';
import { electorateSizeAt, suggestWith } from './cluster-size';
import { electionIn } from './elected-node';
import { onlyWritesRole, promotionAt } from './promotion';
import { slotOfPick } from './role';
import { roleCheck } from './step-down';

/** One write for each place in which a `GenServer` keeps a role or a leader that depends on `e` or `other`. */
export function storedFrom(file: FileFacts, e: Expr, other?: Expr): readonly Write[] {
  const module = moduleOf(file, e);
  if (!module?.behaviours.includes('GenServer')) return [];
  const isForRole = ({ place }: Write): boolean => {
    const names = place.kind === 'field' ? [place.key] : place.kind === 'store' ? [...wordsOf(place.key)] : namesOf(module, place);
    return names.some((name) => hasWord(name, role) || hasWord(name, /^(?:role|leading)$/));
  };
  const writes = writesIn(module, file).filter(
    (write) => isForRole(write) && codeBehind(file, write).some((part) => part === e || part === other),
  );
  return writes.filter((write, at) => writes.findIndex(({ place }) => place.id === write.place.id) === at);
}

/** What computes the value; not what computed the state from which it reads. */
const codeBehind = (file: FileFacts, { written }: Write): readonly Expr[] =>
  exprsRunBy(
    file,
    ingredientsOf(file, written, (part) => part.kind === 'field' || isVariable(part, 'state')),
  );

/** Whether a leader computes the place again from the nodes: on a timer, or on both `:nodeup` and `:nodedown`. */
export function isKeptFresh(file: FileFacts, { at, place }: Write): boolean {
  const module = moduleOf(file, at) as ModuleDef;
  const listsNodes = (write: Write): boolean =>
    codeBehind(file, write).some((e) => e.kind === 'call' && /^(?:Node|:erlang|:pg)$/.test(e.module ?? ''));
  const fresh = writesIn(module, file).filter((write) => write.place.id === place.id && listsNodes(write) && runsOnLeader(file, write.at));
  const messages = (findFunction(module, 'handle_info', 2)?.clauses ?? []).flatMap(({ clause: { patterns, guard, body } }) => {
    const run = runsOnLeader(file, body) ? exprsRunBy(file, [body]) : [];
    return fresh.some((write) => run.includes(write.at)) ? [atomOrTagOf(patterns[0]), ...(guard ? wordsOf(guard) : [])] : [];
  });
  const isTimed = atomsSentIn(file, module).some(({ call, message }) => call.name !== 'send' && messages.includes(message));
  return isTimed || (messages.includes('nodeup') && messages.includes('nodedown'));
}

/** The elected node takes the place of the pick, and a check keeps the `writes` up to date. */
export function reelectionSuggestions(
  file: FileFacts,
  pick: Expr,
  writes: readonly Write[],
  project: ProjectFacts | undefined,
): readonly Suggestion[] {
  const module = moduleOf(file, pick);
  if (!module || pick.kind !== 'call' || serverTimeoutOf(file, module)) return [];
  const slots = writes.flatMap((write) => slotOfPick(file, module, write, pick) ?? []);
  const [first, ...others] = slots;
  const run = new Set(exprsRunBy(file, promotionAt(file, pick)));
  if (!first || slots.length < writes.length || !onlyWritesRole(file, module, run, slots)) return [];
  if (!runsOnEachNode(file, module, project) || hasOtherArbiter(file, module)) return [];
  const election = electionIn(file, module, pick, { size: electorateSizeAt(file, pick, project), hasTimeout: false });
  if (!election) return [];
  const message = checkMessageOf(file, module);
  const replaced = [replaceCode(file, pick.range, election.leader), ...withoutLeftovers(file, [pick])];
  const edits = checkEdits(file, module, message, roleCheck(file, election, [first, ...others], message), replaced);
  const label = { title: 'Elect on a timer, and only with a majority', caveat: 'Without one the leader is nil.' };
  return edits ? suggestWith(election.size, label, ...edits, addFunction(file, pick, election.definitions)) : [];
}
