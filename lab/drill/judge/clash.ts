/**
 * Builds findings for failures that occur only when two versions are mixed. Each names the incompatibility, its location in both versions,
 * and a two-step release that avoids it.
 */
import { truncateLine } from '../../../core/text/words';
import type { DrillHistory, Timeline } from '../../history/drill';
import type { Place } from '../../history/place';
import { type Cause, causesOf } from '../../oracles/drill/causes';
import type { SuspectedClash } from '../../oracles/drill/mixed-versions';
import type { RunFailure } from '../result';
import { findCrossVersionMessage } from './crossing';
import { describeFailure } from './failure';

interface ClashKind {
  /** Matches the error text. A capture group, if present, distinguishes clashes of this kind. */
  readonly error: RegExp;
  readonly what: string;
  readonly releases: readonly [string, string];
  /** Whether to prefer the caller's location to that of the crashed process. */
  readonly isAtCaller?: boolean;
}

const schemaClash: ClashKind = {
  error: /Postgrex\.Error|Ecto\.ConstraintError|cannot load .* as type/,
  what: 'on the migrated database',
  releases: ['code that works with both schemas, such as without the column', 'the migration'],
};
const jobClash: ClashKind = {
  error: /^job (\S+)/,
  what: 'on a job that the other version inserted',
  releases: ['a worker that runs both kinds of job', 'the code that inserts the new kind; keep the old clause until its jobs are done'],
};
const dataClash: ClashKind = {
  error: /(?:)/,
  what: 'only in a cluster that has had both versions',
  releases: ['code that reads both the old and the new form', 'the code that sends or stores the new form'],
};
const clashKinds: readonly ClashKind[] = [
  schemaClash,
  jobClash,
  {
    error: /BadFunctionError|badfun|function #Function</,
    what: 'on a closure, which runs only in the version that made it',
    releases: ['a named function that does the same', 'the code that sends its module, name and arguments in place of the closure'],
    isAtCaller: true,
  },
  {
    error: /UndefinedFunctionError|:undef\b/,
    what: 'on a function that only one version has',
    releases: ['the new function beside the old one', 'the callers of the new one; remove the old one later'],
    isAtCaller: true,
  },
  {
    error: /matching in (\S+\.handle_\w+)|no handle_c\w+\/\d clause|bad_ca(?:ll|st)/,
    what: 'on a message that only one version knows',
    releases: ['receivers that accept both messages', 'the senders of the new one'],
  },
  { ...dataClash, error: /KeyError|BadStructError|BadMapError/, what: 'on a struct or map that differs between the versions' },
];

function kindOf({ raised, problem }: SuspectedClash): { readonly kind: ClashKind; readonly key: string } {
  const text = `${raised?.inJob ? `job ${problem.subject} ` : ''}${raised?.error}`;
  const kind = clashKinds.find(({ error }) => error.test(text)) ?? dataClash;
  return { kind, key: `${kind.what} ${kind.error.exec(text)?.[1]}` };
}

type Failure = Omit<RunFailure, 'cluster'>;

/** Groups the clashes into failures. If any raised an error, the others (such as an exit or data loss) usually become its consequences. */
export function describeClashes(history: DrillHistory, timeline: Timeline, clashes: readonly SuspectedClash[]): readonly Failure[] {
  const rank = (each: SuspectedClash) => {
    if (!each.problem.place) return 3;
    if (each.problem.kind === 'crash') return 1;
    // Do not rank a call first if it exited: it may only have been waiting for the process that crashed.
    return kindOf(each).kind.isAtCaller && !each.raised?.error.includes('exited in') ? 0 : 2;
  };
  const raised = clashes.filter((each) => each.raised).sort((a, b) => rank(a) - rank(b));
  const others = clashes.filter((each) => !each.raised);
  const describe = (cause: Cause, kind: ClashKind, error = ''): Failure => {
    const failure = describeFailure(history, timeline, cause);
    const crossing = findCrossVersionMessage(
      history,
      clashes.filter((each) => cause.sightings.includes(each) || (each.raised && cause.consequences.includes(each))),
    );
    const advice = `Release in two steps: first ${kind.releases[0]}; when every node runs that, ${kind.releases[1]}.`;
    const details = [
      ...failure.details,
      ...(crossing?.details ?? versionLocationLines(history, failure.place, kind === schemaClash ? error : undefined)),
      advice,
    ];
    const placed = crossing && {
      place: crossing.place,
      steps: [...failure.steps, ...crossing.steps.map((step) => ({ ...step, at: failure.at }))],
    };
    return {
      ...failure,
      ...placed,
      rule: 'drill-versions-clash',
      headline: `Only with two versions: ${failure.headline}`,
      message: `Only with two versions: ${failure.message}`,
      details,
    };
  };
  // Whether a clash that raised no error gets its own failure: either nothing raised at all, or it is a change that the other version
  // ignored, and nothing raised in the same file.
  const isApart = ({ problem }: SuspectedClash) =>
    raised.length === 0 || (problem.kind === 'change-unheard' && !raised.some((each) => each.problem.place?.path === problem.place?.path));
  const quiet = causesOf(others.filter(isApart)).map((cause) => describe(cause, dataClash));

  const firsts = raised.filter((each) => each === raised.find((other) => kindOf(other).key === kindOf(each).key));
  const causeOf = ({ problem }: SuspectedClash) => firsts.find((each) => each.problem.place?.path === problem.place?.path) ?? firsts[0];
  const loud = firsts.map((first): Failure => {
    const { kind, key } = kindOf(first);
    const same = raised.filter((each) => each !== first && kindOf(each).key === key);
    const failure = describe(
      { sightings: [first], consequences: [...same, ...others.filter((each) => !isApart(each) && causeOf(each) === first)] },
      kind,
      first.raised?.error,
    );
    const subject = truncateLine(first.problem.subject, 60);
    return {
      ...failure,
      severity: 'error',
      message: `In a deploy, ${subject} of the ${first.raised?.version} version fails ${kind.what}.`,
    };
  });
  return [...loud, ...quiet];
}

/**
 * Returns one detail line for each version's location. For a database error, the new location is the migration line that mentions the
 * error's column, table or constraint, or else the first line of the new migrations.
 */
function versionLocationLines({ drill, deploy }: DrillHistory, place: Place, sqlError: string | undefined): readonly string[] {
  const name = /(?:column|relation|constraint|field) ["`:]*(?:\w+\.)?(\w+)/.exec(sqlError ?? '')?.[1];
  const migrations = sqlError === undefined ? [] : (deploy?.migrations ?? []);
  const now = (migrations.find(({ text }) => text.split(/\W+/).includes(name ?? '.')) ?? migrations[0])?.place ?? place;
  const old = place.old ? `${place.old.path}:${place.old.line}` : 'it lacks this file';
  return [`old version (${drill.from}, ${deploy?.commit.slice(0, 7)}): ${old}`, `new version: ${now.path}:${now.line}`];
}
