/** Describes, as text and JSON, the tests and scenarios that `--changed-since` selected and left out. */
import { whichLists } from '../../../core/lab/advice';
import { countWithNoun } from '../../../core/text/words';
import type { ChangedSinceSummary } from '../../../lab/race/scenario';
import type { PathFormatter } from '../files/shown-paths';
import { abbreviateList } from '../lab/summary';

const maxNamesListed = 5;

const abbreviateNames = (names: readonly string[]): string =>
  abbreviateList(names, maxNamesListed) + (names.length > maxNamesListed ? whichLists('--format json') : '');

/** Returns the verdict's clause on how `--changed-since` narrowed the run, or undefined if it selected everything. */
export function describeChangedSinceScope({ since, files, selectsAll, tests }: ChangedSinceSummary, hasRun: boolean): string | undefined {
  if (selectsAll !== undefined) return undefined;
  if (files.length === 0) return `nothing has changed since ${since}`;
  if (!tests?.recorded.length) return `no test reaches what has changed since ${since}`;
  return `only what has changed since ${since} was ${hasRun ? 'raced' : 'looked for'}`;
}

export function changedSinceLines(
  { since, files, code, selectsAll, tests, scenariosLeftOut }: ChangedSinceSummary,
  shown: PathFormatter,
): readonly string[] {
  if (files.length === 0) return [];
  if (selectsAll !== undefined) {
    const cause = files.includes(selectsAll) ? shown(selectsAll) : selectsAll;
    return [`Changed since ${since}: ${cause}, which can affect any call, so all tests and scenarios are selected.`];
  }
  const { recorded = [], leftOut = [] } = tests ?? {};
  const what =
    code.length > 0 ? abbreviateNames(code) : `${abbreviateNames(files.map((file) => shown(file)))}, but no code that the tests can run`;
  const rivals = recorded.length > 0 ? ' Their calls are in no pair.' : '';
  return [
    `Changed since ${since}: ${what}.`,
    ...(leftOut.length > 0
      ? [
          `Not recorded: ${leftOut.length} of ${countWithNoun(recorded.length + leftOut.length, 'test file')}, which cannot reach the change: ` +
            `${abbreviateNames(leftOut.map((file) => shown(file)))}.${rivals}`,
        ]
      : []),
    ...(scenariosLeftOut.length > 0
      ? [
          `Not raced: ${countWithNoun(scenariosLeftOut.length, 'scenario')} without changed code: ${abbreviateNames(scenariosLeftOut.map(({ name }) => name))}.`,
        ]
      : []),
  ];
}

export function jsonChange({ files, selectsAll, tests, ...rest }: ChangedSinceSummary, shown: PathFormatter): object {
  const all = (paths: readonly string[]) => paths.map((file) => shown(file));
  return {
    ...rest,
    files: all(files),
    ...(selectsAll !== undefined && { selectsAll: files.includes(selectsAll) ? shown(selectsAll) : selectsAll }),
    ...(tests && { tests: { recorded: all(tests.recorded), leftOut: all(tests.leftOut) } }),
  };
}
