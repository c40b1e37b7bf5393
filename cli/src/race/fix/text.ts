/** Renders the tried edits and their proofs as text or JSON. */
import { structuredPatch } from 'diff';
import type { Edit, EditedFile, Fix, NamedPlace, WithheldEdit } from '../../../../lab/race/proof/edit';
import type { PathFormatter } from '../../files/shown-paths';
import { type Colours, noColours, oneLine, printable } from '../../terminal/text';
import type { FixTarget } from './choice';

/** A finding, and the result of trying its candidate edits. */
export interface FixAttempt {
  readonly chosen: FixTarget;
  readonly fix: Fix;
}

/** Each hunk begins with `@@ path:line`. */
function hunkLines({ path, before = '', after }: EditedFile, shown: PathFormatter, colours: Colours): readonly string[] {
  return structuredPatch(path, path, before, after, undefined, undefined, { context: 1 }).hunks.flatMap(({ newStart, lines }) => [
    colours.dim(`@@ ${oneLine(shown(path))}:${newStart}`),
    ...lines
      .filter((line) => !line.startsWith('\\'))
      .map((line) => (line.startsWith('+') ? colours.green : line.startsWith('-') ? colours.red : String)(printable(line.trimEnd()))),
  ]);
}

/** Returns a paragraph for each proven edit, starting with `verb`: `Fixed` or `Would fix`. */
export function provenFixParagraphs(
  attempts: readonly FixAttempt[],
  verb: string,
  colours: Colours,
  hunksIn?: PathFormatter,
): readonly string[] {
  const proven = attempts.flatMap(({ chosen, fix }, index) => (fix.status === 'proven' ? { chosen, fix, index } : []));
  proven.sort((x, y) => x.fix.turn - y.fix.turn);
  return proven.flatMap(({ chosen, fix, index }) => {
    const alsoFixed = attempts.flatMap((other) => (other.fix.status === 'cured' && other.fix.by === index ? [other.chosen.name] : []));
    const isFirst = fix.turn === 0;
    const hunks = hunksIn ? fix.edit.files.flatMap((file) => hunkLines(file, hunksIn, colours)) : [];
    const lines = [
      oneLine(chosen.finding.message),
      ...(hunks.length > 0 ? ['', ...hunks, ''] : []),
      oneLine(fix.proof),
      ...(alsoFixed.length > 0 ? [oneLine(`${isFirst ? 'It' : 'With the edits above, it'} also fixes ${alsoFixed.join(', ')}.`)] : []),
      ...fix.edit.caveats.map((caveat) => colours.yellow(oneLine(caveat))),
    ];
    return [[colours.bold(oneLine(`${verb} ${chosen.name}: ${fix.edit.title}`)), ...lines.map((line) => line && `  ${line}`)].join('\n')];
  });
}

/**
 * Returns a paragraph for each finding without a proven edit. Advice that the report shows anyway is included only if `withAdvice` is set.
 */
export function unprovenFixParagraphs(
  attempts: readonly FixAttempt[],
  colours: Colours,
  shown: PathFormatter,
  withAdvice = false,
): readonly string[] {
  return attempts.flatMap(({ chosen, fix }) => {
    if (fix.status !== 'unproven') return [];
    const { withheld } = fix;
    const outcome = withheld
      ? `an edit ${chosen.finding.failure.rule.startsWith('race-') ? 'ends the race' : 'passes'}, but needs your review.`
      : 'no edit passed.';
    const why = fix.stopped ?? (fix.tried.length === 0 ? 'Netsplit has no edit for this code.' : outcome);
    const rejected = fix.tried.filter(({ title, reason }) => title !== withheld?.edit.title || reason !== withheld.reason);
    const first = withheld && attempts.find((other) => other.fix.status === 'unproven' && isSameEdit(other.fix.withheld, withheld))?.chosen;
    const edit = withheld ? withheldEditLines(withheld, first === chosen ? undefined : first, shown, colours) : [];
    const lines = [
      ...rejected.flatMap(({ title, reason }) => [`Tried: ${title}`, `  Rejected: ${reason}`]),
      ...(chosen.remedy && (withAdvice || chosen.remedy !== chosen.usualAdvice) ? [`By hand: ${chosen.remedy}`] : []),
    ];
    return [
      [
        colours.bold(oneLine(`No fix for ${chosen.name}: ${why}`)),
        ...[...edit, ...lines.map(oneLine)].map((line) => line && `  ${line}`),
      ].join('\n'),
    ];
  });
}

const isSameEdit = (x: WithheldEdit | undefined, y: WithheldEdit): boolean =>
  JSON.stringify(x?.edit.files) === JSON.stringify(y.edit.files);

/**
 * Renders an edit that ends the race but needs review. If the finding `earlier` has already shown the same edit, refers to it instead of
 * repeating the diff.
 */
function withheldEditLines(
  { edit, because, reason }: WithheldEdit,
  earlier: FixTarget | undefined,
  shown: PathFormatter,
  colours: Colours,
): readonly string[] {
  return [
    oneLine(`Not applied: ${edit.title}${earlier ? `, as shown for ${earlier.name}` : ''}`),
    ...(earlier ? [] : ['', ...edit.files.flatMap((file) => hunkLines(file, shown, colours)), '']),
    ...[`${withheldEditLabel(because)}: ${reason}`, ...(earlier ? [] : edit.caveats)].map((line) => colours.yellow(oneLine(line))),
  ];
}

const withheldEditLabel = (because: WithheldEdit['because']): string => (because === 'not-run' ? 'Not fully run' : 'Not recommended');

function jsonWithheld({ edit: { title, caveats, conflicts, files, callersNotRun }, ...doubt }: WithheldEdit, shown: PathFormatter): object {
  const hunks = files.flatMap((file) => hunkLines(file, shown, noColours)).join('\n');
  return {
    ...doubt,
    path: shown(doubt.path),
    verdict: withheldEditLabel(doubt.because),
    title,
    caveats,
    conflicts: jsonConflicts(conflicts, shown),
    callersNotRun: jsonCallers(callersNotRun, shown),
    files: jsonFiles(files, shown),
    hunks,
  };
}

const jsonConflicts = (conflicts: Edit['conflicts'], shown: PathFormatter) =>
  (conflicts ?? []).map(({ path, line, message }) => ({ path: shown(path), line, message }));

const jsonCallers = (callers: readonly NamedPlace[] | undefined, shown: PathFormatter) =>
  (callers ?? []).map((caller) => ({ ...caller, path: shown(caller.path) }));

export const jsonFiles = (files: readonly EditedFile[], shown: PathFormatter) =>
  files.map(({ path, before, after }) => ({ path: shown(path), before: before ?? null, after }));

export function jsonFix({ chosen, fix }: FixAttempt, attempts: readonly FixAttempt[], shown: PathFormatter): object {
  const { status, tried } = fix;
  if (fix.status === 'unproven')
    return { status, tried, withheld: fix.withheld && jsonWithheld(fix.withheld, shown), stopped: fix.stopped, remedy: chosen.remedy };
  if (fix.status === 'cured') {
    const by = attempts[fix.by]?.chosen;
    return { status, proof: fix.proof, curedBy: { path: by?.path, line: by?.line }, tried };
  }
  const { title, caveats, conflicts, files, callersNotRun } = fix.edit;
  return {
    status,
    title,
    caveats,
    conflicts: jsonConflicts(conflicts, shown),
    callersNotRun: jsonCallers(callersNotRun, shown),
    proof: fix.proof,
    files: jsonFiles(files, shown),
    tried,
  };
}
