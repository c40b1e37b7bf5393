import { libraryOf, placeOf, searchFor, spotsIn, stepAt } from '../../analysis/calls/call-graph';
import { clientOr } from '../../analysis/calls/external-effects';
import { isInOwnProcess, isOneOff } from '../../analysis/processes/entry-points';
import { type Code, codeAround } from '../../analysis/summaries/project-code';
import type { Step } from '../../analysis/summaries/summary';
import { dependenciesOf, precedes } from '../../analysis/values/data-flow';
import { type FileFacts, type FunctionClause, functionClauseOf } from '../../elixir/facts';
import { type Call, descendants, keywordValue } from '../../elixir/ir';
import { doesAny, knownBehaviours, modulesThat, namesOf, splitName } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { isLocked, usesOptimisticLock } from './analysis/repo';
import { type Transition, transitionsIn } from './analysis/row-transitions';
import { additionBy, isWorth, updateText } from './analysis/row-updates';
import { rowLockSuggestions } from './edits/row-lock';

export default {
  id: 'repo-check-then-update',
  summary: "Two requests can both read a row's old state, and both perform a step that must happen once.",
  category: 'consistency',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { words: ['Repo'], when: ({ reaches }) => reaches([updateText], { hops: 2 }) },

  *check(file, { project }) {
    if (usesOptimisticLock(file, project)) return;
    const noticed = new Map<FunctionClause, readonly Twice[]>();
    for (const transition of transitionsIn(file, project)) {
      const { row, update, field, test, read } = transition;
      const clause = functionClauseOf(file, update);
      if (!clause || isInOwnProcess(file, update) || isOneOff(file, update) || isLocked(file, update, project)) continue;
      const all = noticed.get(clause) ?? noticedIn(file, clause, project);
      noticed.set(clause, all);
      const twice = doneTwice(file, transition, all, project);
      const isTaken = !twice && read !== undefined && isAnyRow(file, read);
      if (!twice && !isTaken) continue;
      yield {
        range: update.callee,
        about: String(test.range.start),
        ...(twice?.isMild && { severity: 'info' as const }),
        message: twice
          ? `Check-then-update race: two requests can both read the old \`${field}\`, so ${twice.what}. Lock the row, or use a conditional update.`
          : 'Check-then-update race: two requests can both claim this row. Read it with `lock: "FOR UPDATE SKIP LOCKED"`, in the same transaction as the update.',
        suggestions: () =>
          rowLockSuggestions(file, project, {
            row,
            update,
            read,
            guarded: twice ? [test, twice.at] : [test],
            lock: twice ? 'FOR UPDATE' : 'FOR UPDATE SKIP LOCKED',
          }),
        related: [
          { message: 'The old state is checked here.', range: test.range },
          ...(twice && twice.at !== update ? [{ message: 'This can run twice.', range: twice.at.callee }] : []),
        ],
      };
    }
  },
} satisfies Rule;

interface Twice {
  readonly what: string;
  /** Nothing shows that anybody loses by it: a second job may find nothing to do, another system may know the request. */
  readonly isMild: boolean;
  readonly at: Call;
  /** It adds to a field of a row. */
  readonly isSum?: true;
}

/** What each of two requests does that get past the test, and others notice: on the way to the update, by it, or behind it. */
function doneTwice(
  file: FileFacts,
  { update, test, guarded, row }: Transition,
  noticed: readonly Twice[],
  project: ProjectFacts | undefined,
): Twice | undefined {
  return noticed.find(({ at, isSum }) => {
    if (at.range.start < Math.max(test.range.start, guarded.range.start) || at.range.end > guarded.range.end) return false;
    if (at === update) return !isSum;
    const isOnTheWay = precedes(file, update, at) || precedes(file, at, update);
    return isOnTheWay && (!isSum || additionBy(file, at, row, project) !== undefined);
  });
}

/** What a function does that others notice each time. */
function noticedIn(file: FileFacts, { clause }: FunctionClause, project: ProjectFacts | undefined): readonly Twice[] {
  const code = codeAround(file, project);
  const spots = new Map(spotsIn(file, clause.body).map((spot) => [placeOf(spot).range.start, spot]));
  return [...descendants(clause.body)].flatMap((at): readonly Twice[] => {
    const spot = at.kind === 'call' ? spots.get(at.callee.start) : undefined;
    if (at.kind !== 'call' || !spot) return [];
    const does = seenByOthers(code, spot);
    if (does) return [{ what: whatIs(stepAt(does)), isMild: true, at }];
    const sum = additionBy(file, at, undefined, project);
    return sum && isWorth(sum) ? [{ what: `\`${sum.field}\` is changed twice`, isMild: false, at, isSum: true }] : [];
  });
}

const senders = namesOf([...modulesThat('sends mail'), ...modulesThat('inserts job')]);
const seenByOthers = searchFor(clientOr(...senders, 'update_all'), (code, step) => {
  const { calls, args } = step;
  if (isJob(step)) return !args.some(({ from }) => from.some((source) => typeof source === 'string' && isUnique(code, source)));
  if (/Repo\.update_all$/.test(calls)) return args.some(({ options }) => options !== undefined && 'inc' in options);
  const { does, idempotent } = libraryOf(code, step) ?? {};
  return isMail(step) || (does === 'asks another system' && !idempotent && /\.(?:post|request|create|capture)!?$/.test(calls));
});

const isJob = ({ calls }: Step): boolean => doesAny(splitName(calls), 'inserts job');
const isMail = ({ calls }: Step): boolean => doesAny(splitName(calls), 'sends mail');

/** Whether the worker whose `new` makes the job says `unique:`. */
const isUnique = (code: Code, source: string): boolean =>
  code
    .moduleNamed(splitName(source).module)
    ?.uses.some(({ module, options }) => knownBehaviours.get(module)?.per === 'job' && 'unique' in options) ?? false;

function whatIs(step: Step): string {
  if (isMail(step)) return 'the email is sent twice';
  if (isJob(step)) return 'the job is inserted twice';
  return step.calls.endsWith('update_all') ? 'a number is changed twice' : `\`${step.calls}\` runs twice`;
}

/** Whether a query takes the first row that is free, whoever asks: `limit: 1`, and nothing in it comes from outside. */
function isAnyRow(file: FileFacts, read: Call): boolean {
  const made = [...dependenciesOf(file, read)];
  const isOne = made.some((e) => {
    const limit = e.kind === 'call' && e.name === 'limit' ? e.args.at(-1) : keywordValue(e, 'limit');
    return limit?.kind === 'integer' && limit.value === 1;
  });
  return isOne && !made.some((e) => e.kind === 'unary' && e.operator === '^');
}
