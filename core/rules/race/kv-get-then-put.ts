import { isOneOff, mayBeCallback } from '../../analysis/processes/entry-points';
import { isSharedCounter, rankRaceFinding } from '../../analysis/ranking';
import { isPrivateStore, isThreadedValue, usesDifferentKeys } from '../../analysis/stores/accessors';
import { agentLostUpdates } from '../../analysis/stores/agent-updates';
import { guardAt } from '../../analysis/stores/guards';
import { changesValue, type LostUpdate, lostUpdates } from '../../analysis/stores/lost-updates';
import { accessorLostUpdates, isAccessorUpdate, isPairedOnlyByInlinedSum } from '../../analysis/stores/named-updates';
import { writeVerbs } from '../../analysis/stores/operations';
import { redisCommandOf } from '../../analysis/stores/store-calls';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import type { FileFacts } from '../../elixir/facts';
import type { Call } from '../../elixir/ir';
import { functionsWhere, libraryFunctionOf } from '../../libraries/functions';
import { offering } from '../../lint/edits/attempt';
import type { Rule } from '../../lint/rule';
import { isNamedHarmless, whyHarmless } from './analysis/harmless-updates';
import { mayLoseUpdate, storeWritePattern } from './analysis/store-words';
import { atomicAdviceOf, isWritableByMany, libraryStoreAccessesIn, overwritingFunctions } from './analysis/stores';
import { mayHaveOneWriter } from './analysis/writers';
import { lostUpdateEditsOf, updatesOverlapping } from './edits/lost-update';

export default {
  id: 'kv-get-then-put',
  summary: 'A value in a shared store is read, changed and written back, so concurrent updates are lost.',
  category: 'consistency',
  severity: 'info',
  hasSuggestions: true,
  isFallback: true,
  whyNoEdit: 'The edit needs an atomic operation of this store, or a retry or lock that is safe for all its writers.',
  triggers: {
    calls: ['Agent.update', 'Agent.cast', ...functionsWhere(({ commands }) => commands), ...overwritingFunctions],
    parts: writeVerbs.split('|'),
    pattern: storeWritePattern,
    when: ({ text }) => mayLoseUpdate(text),
  },

  *check(file, { project }) {
    const code = codeAround(file, project);
    const known = libraryStoreAccessesIn(file)
      .flatMap((api) => lostUpdates(file, api))
      .filter(({ read, write }) => changesValue(file, write.value, read.call))
      .filter(({ write }) => !(libraryFunctionOf(write.call)?.writtenOnce && mayBeCallback(file, write.call)));
    const updates = [...known, ...accessorLostUpdates(code, file), ...agentLostUpdates(file)];
    for (const update of updates) {
      const unmet = whyHarmless(file, update, updates) ?? whyNoRace(code, file, update, Boolean(project?.package));
      const { read, write } = update;
      const [got, put] = isAccessorUpdate(update)
        ? [update.reading, update.writing].map(({ name, call }) => (call.name === `${name}!` ? call.name : name))
        : [read, write].map(({ call }) => redisCommandOf(file, call)?.verb ?? call.name);
      const expected = isAccessorUpdate(update) ? update.expected : undefined;
      const advice = atomicAdviceOf(file, update);
      const defect = `Lost update: \`${got}\` followed by \`${put}\` is not atomic.`;
      const race = { ...write, read: read.call, write: write.call };
      yield rankRaceFinding(file, project, race, {
        range: write.call.range,
        silencedBy: unmet
          ? guardAt(file, read.call, unmet)
          : expected && guardAt(file, expected, 'The write is a compare-and-set: it is given what was read.'),
        about: `read ${read.call.id}`,
        ...(isAtomicsOrCountersCall(write.call) && { formerRule: 'atomics-read-modify-write' }),
        message: `${defect} Use ${advice ?? 'an atomic update, a compare-and-set or a lock'}.`,
        related: [{ message: 'The value is read here.', range: read.call.range }],
        ...offering(() => {
          // One edit covers the updates that overlap, as in a transfer.
          const own = updatesOverlapping(update, updates).flatMap((each) => [each.read.call, each.write.call]);
          return lostUpdateEditsOf(code, file, update, updates, project, own);
        }),
        ...(isSharedCounter(code, file, race) &&
          !isOneOff(file, write.call) &&
          !isNamedHarmless(file, update) &&
          !(isAccessorUpdate(update) && isPairedOnlyByInlinedSum(file, update)) &&
          !mayHaveOneWriter(code, file, write.call) && { severity: 'warning' }),
      });
    }
  },
} satisfies Rule;

const isAtomicsOrCountersCall = ({ module }: Call): boolean => module === ':atomics' || module === ':counters';

/** Returns the reason why the update cannot be lost, if there is one. `--why` shows it. */
function whyNoRace(code: Code, file: FileFacts, update: LostUpdate, isPackage: boolean): string | undefined {
  const { module, args } = update.write.call;
  if (module === ':ets' && args[0] && isWritableByMany(file, args[0]) === false) return 'Only its owner can write this table.';
  if (isAccessorUpdate(update) && usesDifferentKeys(code, file, update)) return 'The read and the write use different keys or stores.';
  if (isAccessorUpdate(update) && isThreadedValue(code, file, update))
    return 'The value is part of a data structure that the caller passes along.';
  // A package's callers are unknown, so do not rely on the call graph.
  return isPrivateStore(isPackage ? undefined : code, file, update) ? 'Only the process that creates this store uses it.' : undefined;
}
