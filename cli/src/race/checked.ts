/** Describes, as text and JSON, how much of the application's own code `netsplit race` has checked. */

import { isFor } from '../../../core/lab/advice';
import { groupBy } from '../../../core/text/collections';
import { countWithNoun, joinWithAnd, truncateLine } from '../../../core/text/words';
import type { Coverage, WriteCoverage } from '../../../lab/race/result';
import type { LeftOutReason, WriteGroup } from '../../../lab/race/scenario';
import type { PathFormatter } from '../files/shown-paths';
import { jsonPlace } from '../lab/findings';
import { abbreviateList } from '../lab/summary';
import { jsonChange } from './change';

const maxPlacesListed = 3;

/** `subject` and `whose` stand for the writes, and `race` for their scenario. */
const leftOutReasonTexts = (
  subject: string,
  whose: string,
  race: string,
  library = 'a library',
): Readonly<Record<LeftOutReason, string>> => ({
  library: `${subject} go through ${library}`,
  web: 'the web layer uses the Repo directly',
  'live-event': 'a LiveView event writes on what it or its page read; check in the function that writes',
  process: `${subject} run in a GenServer, a Task or a job`,
  startup: `${subject} run when the application starts`,
  unrecorded: `${whose} function is not recorded, as when its Repo is in a variable`,
  raised: 'the call raised or did not return',
  refused: 'the call returned an error',
  'process-argument': 'an argument holds a pid, a port or a reference',
  'closure-argument': 'an argument is an anonymous function from a module that is itself recorded',
  'too-many-rows': 'the test has too many rows',
  'too-many-statements': 'the call runs too many statements',
  'unreadable-state': 'the rows could not be read before the first write',
  skipped: `${race} was skipped`,
  'not-run': `${race} did not run`,
  'other-shard': `${race} is in another shard`,
  unchanged: `${whose} call runs no changed code`,
  fixture: 'the tests make them themselves',
});

/** `standsAlone` is for a text in which no noun comes before the reason. */
export function describeLeftOutReason({ reason, library }: WriteGroup, standsAlone = false): string {
  const texts = standsAlone
    ? leftOutReasonTexts('the writes', 'the', 'the race', library)
    : leftOutReasonTexts('they', 'their', 'their scenario', library);
  return texts[library === undefined ? reason : 'library'];
}

const countStatements = (groups: readonly WriteGroup[]) => groups.reduce((total, { statements }) => total + statements, 0);

/** Returns a clause for the verdict, such as `12 of 19 writes were not raced`. Writes by test fixtures are not counted. */
export function describeUnracedWrites(writes: WriteCoverage | undefined): string | undefined {
  const count = countStatements(writes?.leftOut.filter(({ reason }) => reason !== 'other-shard' && reason !== 'unchanged') ?? []);
  if (!writes || count === 0) return undefined;
  return `${count} of ${countWithNoun(writes.total - countStatements(writes.fixtures), 'write')} ${count === 1 ? 'was' : 'were'} not raced`;
}

export function functionCoverageLines(
  { functions, writers, writes }: Coverage,
  shown: PathFormatter,
  isCrashOnly = false,
): readonly string[] {
  // Skip names without an arity: they are Ash actions, which the count of writing functions already includes.
  const unnamed = writes?.leftOut.filter(({ name }) => name?.includes('/') !== false);
  const libraries = [...new Set(unnamed?.flatMap(({ library, isOwnTable }) => (isOwnTable && library) || []))];
  const uncounted = libraries.length > 0 ? ` What writes through ${joinWithAnd(libraries)} is not in that count.` : '';
  return [
    describeRacedFunctionCount(isCrashOnly ? 'Checked' : 'Raced', functions, writers) +
      (writes && writers.total > 0 ? ' The total includes those that only these tests show to write.' : '') +
      uncounted,
    ...(writes ? writeCoverageLines(writes, shown) : []),
  ];
}

function describeRacedFunctionCount(verb: string, functions: readonly string[], { raced, total }: Coverage['writers']): string {
  const writing = `${countWithNoun(total, 'function')} that ${total === 1 ? 'writes' : 'write'}`;
  if (raced > 0 || (functions.length === 0 && total > 0)) return `${verb} ${raced} of the application's ${writing}.`;
  return `${verb} ${countWithNoun(functions.length, 'function')} of the application${total > 0 ? `, but 0 of its ${writing}` : ''}.`;
}

function writeCoverageLines({ total, raced, leftOut, fixtures }: WriteCoverage, shown: PathFormatter): readonly string[] {
  const byReason = groupBy(leftOut, (group) => describeLeftOutReason(group));
  const placeOf = ({ name, place, tables }: WriteGroup) => {
    const at = place && `${shown(place.path)}:${place.line}`;
    return name !== undefined && at ? `${truncateLine(name, 80)} (${at})` : (name ?? at ?? (tables.join(' and ') || 'an unknown place'));
  };
  return [
    `${countWithNoun(total, 'statement')} changed rows in the tests: ${raced} in raced calls, ${countStatements(leftOut)} left out, ${countStatements(fixtures)} in the tests and their fixtures.`,
    ...[...byReason]
      .sort(([, x], [, y]) => countStatements(y) - countStatements(x))
      .map(([reason, groups]) => {
        const places = [...new Set(groups.map(placeOf))];
        return `${countStatements(groups) > 0 ? `Left out (${countStatements(groups)})` : 'Not raced'}, because ${reason}: ${abbreviateList(places, isFor('assistant') ? Infinity : maxPlacesListed)}.`;
      }),
  ];
}

export function jsonFunctionCoverage({ functions, writers, writes, unchecked, change }: Coverage, shown: PathFormatter): object {
  const jsonGroup = (group: WriteGroup) => {
    const { place, isOwnTable: _, caller: __, detailForAnyCall: ___, ...rest } = group;
    return { ...rest, because: describeLeftOutReason(group), ...jsonPlace(place, shown) };
  };
  return {
    checked: { functions, writers, ...(unchecked !== undefined && { nothing: unchecked }) },
    ...(change && { changed: jsonChange(change, shown) }),
    ...(writes && { writes: { ...writes, leftOut: writes.leftOut.map(jsonGroup), fixtures: writes.fixtures.map(jsonGroup) } }),
  };
}
