/** A verified fix as the Markdown of a bug investigation. It states only what the runs showed. */
import { homedir, tmpdir } from 'node:os';
import { bullets, codeSpan, fenced, joinLines, proseMarkdown } from '../../../core/text/markdown';
import { mask } from '../../../core/text/mask';
import { counted } from '../../../core/text/words';
import type { Check, Failure, Verdict, VerifyRun } from '../../../lab/verify/result';
import { describeRuns, timelineLines } from '../drill/text';
import { relativePath } from '../files/shown-paths';
import { amountsOf, describeAmounts } from '../lab/text';
import { stepLines } from '../race/failure';
import { oneLine, plain } from '../terminal/text';
import { changeLines } from './change';
import { countsOf } from './json';
import { reasonLines } from './text';

const mostFiles = 20;

const fromRoot = (file: string): string => file;

/** Returns the race and drill checks of the old commit that had a failure which is now fixed, each with only those failures. */
export function curedChecks({ before, after }: VerifyRun): readonly Check[] {
  return before.checks.flatMap((check) => {
    const remaining = after.checks.find(({ id }) => id === check.id)?.failures ?? check.failures;
    const failures = check.failures.filter(({ rule }) => !remaining.some((failure) => failure.rule === rule));
    return check.kind !== 'default' && failures.length > 0 ? [{ ...check, failures }] : [];
  });
}

/** Replaces machine-specific directories in a line, such as the home directory with `~`. */
function portable(line: string, { root, repository }: VerifyRun): string {
  const short = { [homedir()]: '~', [tmpdir()]: '$TMPDIR', [repository]: relativePath(root, repository), [root]: '.' };
  const longestFirst = Object.keys(short)
    .filter(({ length }) => length > 1)
    .sort((x, y) => y.length - x.length);
  const directories = longestFirst.map((directory) => directory.replace(/\W/g, '\\$&')).join('|');
  return line
    .replace(/[\u2028\u2029]/g, ' ')
    .replace(new RegExp(`(?<![\\w.])(?:${directories})(?![\\w-])`, 'g'), (found) => short[found] ?? found);
}

/** Converts text to one line of Markdown without secrets or local paths. All markup except code spans is escaped. */
export const sharedProse = (text: string, run: VerifyRun): string => proseMarkdown(portable(mask(oneLine(text)), run));

/** `rootCause` is Markdown. `flags` are the command-line flags that affected the runs. */
export function investigationBody(run: VerifyRun, verdict: Verdict, rootCause: string, flags: string): string {
  const commit = run.commit.slice(0, 10);
  const prose = (text: string) => sharedProse(text, run);
  // Replace the ref with the commit hash: a ref such as HEAD will have moved by the time this is read.
  const pinned = (text: string) =>
    prose(text.replaceAll(` at ${run.ref}`, ` at ${commit}`).replaceAll(` since ${run.ref}`, ` since ${commit}`));
  const cured = curedChecks(run);
  const seen = cured.flatMap(({ name, failures }) => failures.map((failure) => ({ name, failure })));
  const examples = seen.filter((each) => each === seen.find(({ failure }) => siteOf(failure) === siteOf(each.failure)));
  const guards = new Set(cured.flatMap(({ place }) => (place ? codeSpan(portable(place.path, run)) : [])));
  const diff = changeLines(run).map((line) => portable(line, run));
  const files = run.changed.slice(0, mostFiles).map((file) => codeSpan(portable(file, run)));
  const more = run.changed.length > mostFiles ? `, and ${run.changed.length - mostFiles} more` : '';
  const observed = joinLines([
    '### Symptoms\n',
    ...bullets(seen.map(({ name, failure }) => prose(`“${name}” failed ${conditionsOf(failure)}: ${failure.message}`))),
    '### Evidence\n',
    ...examples.flatMap(({ name, failure }) => [
      `${prose(`“${name}” at commit ${commit}, ${siteOf(failure)}:`)}\n`,
      ...fenced(
        'text',
        evidenceLines(failure)
          .map((line) => portable(mask(line), run))
          .join('\n'),
      ),
    ]),
  ]);
  const resolved = joinLines([
    '### Fix\n',
    `Changed since ${commit}, and verified together: ${files.join(', ') || 'no file'}${more}.\n`,
    ...(diff.length > 0 ? fenced('diff', diff.join('\n')) : []),
    '### Verification\n',
    `${pinned(verdict.conclusion)}\n`,
    ...bullets([
      ...resultLines(run).map(prose),
      ...reasonLines(verdict, true, fromRoot).map(pinned),
      `Limits: a pass covers only the calls, schedules and faults that ran${flags && `, with ${codeSpan(portable(mask(flags), run))}`}.`,
      `Guarded against regression by ${[...guards].join(', ')}.`,
    ]),
  ]);
  return `${observed}\n### Root cause\n\n${rootCause}\n\n${resolved}`;
}

const siteOf = ({ rule, place }: Failure): string => `\`${rule}\` in \`${place.path}:${place.line}\``;

const conditionsOf = (failure: Failure): string =>
  'scenario' in failure ? `in ${describeRuns(failure.runs)}` : `on ${counted(failure.nodes, 'node')}`;

function evidenceLines(failure: Failure): readonly string[] {
  const steps = 'scenario' in failure ? timelineLines(failure, fromRoot, plain) : stepLines(failure, fromRoot, plain, 120);
  const details = 'scenario' in failure ? failure.details : failure.differences;
  return [...steps, '', ...details.map((text) => `  ${oneLine(text)}`)];
}

function resultLines(run: VerifyRun): readonly string[] {
  const { checks, tests } = run.after;
  const ids = new Set(curedChecks(run).map(({ id }) => id));
  const others = checks.filter(({ id }) => !ids.has(id));
  const counts = tests && countsOf(tests);
  return [
    ...checks
      .filter(({ id }) => ids.has(id))
      .map(({ name, status, runs }) => `“${name}” ${status}${runs ? ` in ${counted(runs, 'run')}` : ''}.`),
    ...(others.length > 0
      ? [`Other scenarios: ${describeAmounts(amountsOf(['passed', 'failed', 'inconclusive', 'skipped'], others))}.`]
      : []),
    counts ? `\`mix test\`: ${counts.passed} passed, ${counts.failed} failed.` : '`mix test` did not run.',
  ];
}
