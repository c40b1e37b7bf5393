/** Renders a verified fix as a bug investigation in Markdown: symptoms, evidence, the user's root cause, the diff and the verification. */
import { homedir, tmpdir } from 'node:os';
import { bullets, codeSpan, fencedCodeLines, joinLines, proseMarkdown } from '../../../core/text/markdown';
import { mask } from '../../../core/text/mask';
import { countWithNoun } from '../../../core/text/words';
import type { Check, Failure, Verdict, VerifyRun } from '../../../lab/verify/result';
import { describeFailedRunCount } from '../drill/summary';
import { relativePath } from '../files/shown-paths';
import { sectionLines } from '../lab/paint';
import { stepLines } from '../lab/steps';
import { countByStatus, describeStatusCounts } from '../lab/summary';
import { noColours, oneLine } from '../terminal/text';
import { maskedDiffLines } from './change';
import { describeDefaultScenarios } from './default-scenarios';
import { failureViewOf } from './findings';
import { testCountsOf } from './json';
import { shownStatusOf } from './status';
import { reasonNotes } from './view';

const maxFilesListed = 20;

const keepProjectPath = (file: string): string => file;

const subjectOf = (failure: Failure): string => `${failure.rule} ${'test' in failure ? failure.store?.name : ''}`;

/** Returns the checks of the old commit that had a failure which is now fixed, each with only those failures. */
export function fixedChecks({ before, after }: VerifyRun): readonly Check[] {
  return before.checks.flatMap((check) => {
    const now = after.checks.find(({ id }) => id === check.id);
    const remaining = now?.failures ?? check.failures;
    const failures = check.failures.filter((failure) => !remaining.some((each) => subjectOf(each) === subjectOf(failure)));
    const isFixed = failures.length > 0 || (check.unexplained !== undefined && !now?.unexplained);
    return check.kind !== 'default' && isFixed ? [{ ...check, failures }] : [];
  });
}

/** Replaces machine-specific directories in a line, such as the home directory with `~`. */
function withoutLocalPaths(line: string, { root, repository }: VerifyRun): string {
  const short = { [homedir()]: '~', [tmpdir()]: '$TMPDIR', [repository]: relativePath(root, repository), [root]: '.' };
  const longestFirst = Object.keys(short)
    .filter(({ length }) => length > 1)
    .sort((x, y) => y.length - x.length);
  const directories = longestFirst.map((directory) => directory.replace(/\W/g, '\\$&')).join('|');
  return line
    .replace(/[\u2028\u2029]/g, ' ')
    .replace(new RegExp(`(?<![\\w.])(?:${directories})(?![\\w-])`, 'g'), (found) => short[found] ?? found);
}

/**
 * Converts text to one line of Markdown, masking recognised secrets and replacing local directories. All markup except code spans is
 * escaped.
 */
export const shareableMarkdown = (text: string, run: VerifyRun): string => proseMarkdown(withoutLocalPaths(mask(oneLine(text)), run));

/** `rootCause` is Markdown. `flags` are the command-line flags that affected the runs. */
export function investigationBody(run: VerifyRun, verdict: Verdict, rootCause: string, flags: string): string {
  const commit = run.commit.slice(0, 10);
  const prose = (text: string) => shareableMarkdown(text, run);
  const fixed = fixedChecks(run);
  const seen = fixed.flatMap(({ name, failures }) => failures.map((failure) => ({ name, failure })));
  const examples = seen.filter(
    (each) => each === seen.find(({ failure }) => describeRuleAndLocation(failure) === describeRuleAndLocation(each.failure)),
  );
  const guards = new Set(fixed.flatMap(({ place }) => (place ? codeSpan(withoutLocalPaths(place.path, run)) : [])));
  const diff = maskedDiffLines(run).map((line) => withoutLocalPaths(line, run));
  const files = run.changed.slice(0, maxFilesListed).map((file) => codeSpan(withoutLocalPaths(file, run)));
  const more = run.changed.length > maxFilesListed ? `, and ${run.changed.length - maxFilesListed} more` : '';
  const observed = joinLines([
    '### Symptoms\n',
    ...bullets(seen.map(({ name, failure }) => prose(`“${name}” failed ${describeRunsOrNodes(failure)}: ${failure.message}`))),
    ...bullets(fixed.flatMap(({ name, unexplained }) => (unexplained ? prose(`“${name}” failed on 2 nodes: ${unexplained.message}`) : []))),
    '### Evidence\n',
    ...examples.flatMap(({ name, failure }) => [
      `${prose(`“${name}” at commit ${commit}, ${describeRuleAndLocation(failure)}:`)}\n`,
      ...fencedCodeLines(
        'text',
        evidenceLines(failure)
          .map((line) => withoutLocalPaths(mask(line), run))
          .join('\n'),
      ),
    ]),
  ]);
  const resolved = joinLines([
    '### Fix\n',
    `Changed since ${commit}, and verified together: ${files.join(', ') || 'no file'}${more}.\n`,
    ...(diff.length > 0 ? fencedCodeLines('diff', diff.join('\n')) : []),
    '### Verification\n',
    `${prose(verdict.conclusion)}\n`,
    ...bullets([
      ...resultLines(run).map(prose),
      ...sectionLines({ notes: reasonNotes(verdict, keepProjectPath) }).map(prose),
      `Limits: a pass covers only the calls, schedules and faults that ran${flags && `, with ${codeSpan(withoutLocalPaths(mask(flags), run))}`}.`,
      `Guarded against regression by ${[...guards].join(', ')}.`,
    ]),
  ]);
  return `${observed}\n### Root cause\n\n${rootCause}\n\n${resolved}`;
}

const describeRuleAndLocation = ({ rule, place }: Failure): string => `\`${rule}\` in \`${place.path}:${place.line}\``;

const describeRunsOrNodes = (failure: Failure): string =>
  'scenario' in failure
    ? `in ${describeFailedRunCount(failure.runs)}`
    : `on ${countWithNoun('test' in failure ? 2 : failure.nodes, 'node')}`;

function evidenceLines(failure: Failure): readonly string[] {
  const view = failureViewOf(failure, keepProjectPath);
  return [...stepLines(view, noColours, 120), '', ...view.differences.map((text) => `  ${oneLine(text)}`)];
}

function resultLines(run: VerifyRun): readonly string[] {
  const { checks, tests } = run.after;
  const ids = new Set(fixedChecks(run).map(({ id }) => id));
  const others = checks
    .filter(({ id, kind }) => kind !== 'default' && kind !== 'test' && !ids.has(id))
    .map((check) => ({ status: shownStatusOf(check) }));
  const defaults = describeDefaultScenarios(checks);
  const counts = tests && testCountsOf(tests);
  return [
    ...checks
      .filter(({ id }) => ids.has(id))
      .map(
        ({ name, status, info, runs }) =>
          `“${name}” ${info ? 'has only a failure of severity `info`' : status}${runs ? ` in ${countWithNoun(runs, 'run')}` : ''}.`,
      ),
    ...(others.length > 0
      ? [
          `Other scenarios of race and drill files: ${describeStatusCounts(countByStatus(['passed', 'survived', 'info', 'failed', 'inconclusive', 'skipped'], others))}.`,
        ]
      : []),
    ...(defaults ? [`Default scenarios: ${defaults}.`] : []),
    counts
      ? `\`mix test\`: ${counts.passed} passed, ${counts.failed} failed${counts.flaky ? `, ${counts.flaky} flaky` : ''}.`
      : '`mix test` did not run.',
  ];
}
