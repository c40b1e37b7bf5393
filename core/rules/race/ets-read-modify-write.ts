import { rankRaceFinding } from '../../analysis/ranking';
import { isOnlyWrite } from '../../analysis/requests/only-write';
import { isSumOf, type LostUpdate, lostUpdates } from '../../analysis/stores/lost-updates';
import { stakeOfValue } from '../../analysis/stores/stakes';
import { codeAround } from '../../analysis/summaries/project-code';
import { groupBy } from '../../elixir/facts';
import { hasConflicts } from '../../lint/conflicts';
import { offering } from '../../lint/edits/attempt';
import type { Rule } from '../../lint/rule';
import { contains } from '../../text/positions';
import { helperReads } from './analysis/ets-columns';
import { isCounter, isRate, losesEntries, writesOnlySums } from './analysis/ets-counters';
import { etsAccessesIn, isWritableByMany } from './analysis/stores';
import { mayHaveOneWriter } from './analysis/writers';
import { lostUpdateEditsOf } from './edits/lost-update';
import { updateCounterSuggestion } from './edits/update-counter';

/** A fix is built with its finding, and reads the request's callers. In a file with more updates, the edits are suggestions, built on request. */
const maxFixes = 20;

export default {
  id: 'ets-read-modify-write',
  summary: 'An ETS value is read, changed and written back while other processes can do the same.',
  category: 'consistency',
  severity: 'info',
  fixable: 'unsafe',
  hasSuggestions: true,
  whyNoEdit: 'The edit needs an update that it can make atomic, retry or lock without repeating other work.',
  triggers: { calls: [':ets.insert/2', ':ets.update_element/3'] },

  *check(file, { project }) {
    const [code, direct] = [codeAround(file, project), etsAccessesIn(file)];
    const updates = lostUpdates(file, [...direct, ...helperReads(code, file, direct)]);
    const shared = updates.filter(({ write }) => write.store && isWritableByMany(file, write.store));
    for (const ofRead of groupBy(shared, ({ read }) => read.call).values()) {
      const counter = ofRead.some((each) => isRate(file, each)) ? undefined : ofRead.find((each) => isCounter(file, each));
      const sum = counter ?? ofRead.find(({ read, write }) => isSumOf(file, write.value, read.call));
      const update = sum ?? (ofRead[0] as LostUpdate);
      const { read, write } = update;
      const counting = updateCounterSuggestion(code, file, update, updates);
      const isCovered = ({ call }: (typeof direct)[number]): boolean =>
        counting?.edits.some(({ range }) => contains(range, call.range)) ?? false;
      const ownCalls = () => [read.call, write.call, ...direct.filter(isCovered).map(({ call }) => call)];
      const isFix =
        counting?.isPlain && !hasConflicts(counting) && shared.length <= maxFixes && isOnlyWrite(code, file, write.call, ownCalls());
      const fix = isFix && { title: counting.title, edits: counting.edits };
      const swap = `\`:ets.select_replace/2\` with a retry, or ${counter && writesOnlySums(code, file, counter) ? '`:ets.update_counter/4`' : 'serialise the writers'}`;
      const advice = counting ? '`:ets.update_counter/4`, or let one process write' : swap;
      const mayLoseData = !sum && losesEntries(file, update, shared) && !mayHaveOneWriter(code, file, write.call);
      const stake = mayLoseData ? stakeOfValue(code, file, read.call, write.call, write.value) : undefined;
      const race = { ...write, read: read.call, write: write.call, stake, isApproximate: isRate(file, update) };
      yield rankRaceFinding(file, project, race, {
        range: write.call.range,
        about: `write ${write.call.id}`,
        message: `Lost update: \`${read.call.name}\` followed by \`${write.call.name}\` is not atomic. Use ${advice}.`,
        ...(!sum && (!mayLoseData || (stake && 'at' in stake)) && { strict: true }),
        related: [{ message: 'The value is looked up here.', range: read.call.range }],
        ...(fix ? { fix } : offering(() => lostUpdateEditsOf(code, file, update, updates, project, ownCalls()))),
      });
    }
  },
} satisfies Rule;
