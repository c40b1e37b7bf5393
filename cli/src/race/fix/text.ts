/** The tried edits and their proofs, for the view and for JSON. */
import { isFor } from '../../../../core/lab/advice';
import type { Note, Section } from '../../../../core/picture/view';
import type { Edit, EditedFile, Fix, WithheldEdit } from '../../../../lab/race/proof/edit';
import { type Change, diffsWithoutSecrets, notAPatch } from '../../check/patch';
import type { PathFormatter } from '../../files/shown-paths';
import { withFileSecretsHidden } from '../../format/secret-edits';
import { hunkLines, withSecretAdvice } from '../../format/suggestion-diff';
import { oneLine } from '../../terminal/text';
import { isWorthReview } from '../failure-advice';
import type { FixTarget } from './choice';

/** A finding, and the result of trying its candidate edits. */
export interface FixAttempt {
  readonly chosen: FixTarget;
  readonly fix: Fix;
}

function hunksOf(files: readonly EditedFile[], shown: PathFormatter): readonly string[] {
  return hunkLines(
    files.map(({ path, before, after }) => ({ path: shown(path), before, after })),
    'newStart',
  );
}

const diffNotes = (lines: readonly string[]): readonly (string | Note)[] => [
  '',
  { text: (isFor('assistant') ? withSecretAdvice(lines) : lines).join('\n'), tone: 'diff' },
  '',
];

const caution = (text: string): Note => ({ text: oneLine(text), tone: 'caution' });

/** Returns a section for each proven edit, starting with `verb`: `Fixed` or `Would fix`. */
export function provenFixSections(attempts: readonly FixAttempt[], verb: string, hunksIn?: PathFormatter): readonly Section[] {
  const proven = attempts.flatMap(({ chosen, fix }, index) => (fix.status === 'proven' ? { chosen, fix, index } : []));
  proven.sort((x, y) => x.fix.turn - y.fix.turn);
  return proven.map(({ chosen, fix, index }) => {
    const alsoFixed = attempts.flatMap((other) => (other.fix.status === 'cured' && other.fix.by === index ? [other.chosen.name] : []));
    const notes = [
      chosen.finding.message,
      ...(hunksIn ? diffNotes(hunksOf(fix.edit.files, hunksIn)) : []),
      fix.proof,
      ...(alsoFixed.length > 0 ? [`${fix.turn === 0 ? 'It' : 'With the edits above, it'} also fixes ${alsoFixed.join(', ')}.`] : []),
      ...fix.edit.caveats.map(caution),
    ];
    return { title: `${verb} ${chosen.name}: ${fix.edit.title}`, isIndented: true, notes };
  });
}

/** Returns a section for each finding without a proven edit. Advice that the report shows anyway is included only with `withAdvice`. */
export function unprovenFixSections(attempts: readonly FixAttempt[], shown: PathFormatter, withAdvice = false): readonly Section[] {
  return attempts.flatMap(({ chosen, fix }) => {
    if (fix.status !== 'unproven') return [];
    const { withheld } = fix;
    const outcome = withheld
      ? `an edit ${chosen.finding.failure.rule.startsWith('race-') ? 'ends the race' : 'passes'}, but ${isWorthReview(withheld) ? 'needs your review' : 'is not recommended'}.`
      : 'no edit passed.';
    const why = fix.stopped ?? (fix.tried.length === 0 ? 'Netsplit has no edit for this code.' : outcome);
    const rejected = fix.tried.filter(({ title, reason }) => title !== withheld?.edit.title || reason !== withheld.reason);
    const first =
      withheld && attempts.find((other) => other.fix.status === 'unproven' && showsSameEdit(other.fix.withheld, withheld))?.chosen;
    const notes = [
      ...(withheld ? withheldEditNotes(withheld, first === chosen ? undefined : first, shown) : []),
      ...rejected.flatMap(({ title, reason }) => [`Tried: ${title}`, `  Rejected: ${reason}`]),
      ...(chosen.remedy && (withAdvice || chosen.remedy !== chosen.usualAdvice) ? [`By hand: ${chosen.remedy}`] : []),
    ];
    return { title: `No fix for ${chosen.name}: ${why}`, isIndented: true, notes };
  });
}

/** The proven edits as one patch, for an assistant to apply. */
export function patchSection(changes: readonly Change[]): Section {
  const patch = diffsWithoutSecrets(changes)?.join('').replaceAll('\r\n', '\n').replace(/\n$/, '');
  const text = patch ?? withSecretAdvice(notAPatch(changes).trimEnd().split('\n')).join('\n');
  return { title: 'No file was changed. The edits:', notes: [{ text, tone: 'diff' }] };
}

const showsSameEdit = (x: WithheldEdit | undefined, y: WithheldEdit): boolean =>
  x !== undefined && isWorthReview(x) && JSON.stringify(x.edit.files) === JSON.stringify(y.edit.files);

/**
 * Renders an edit that ends the race but needs review. If the finding `earlier` has already shown the same edit, refers to it instead of
 * repeating the diff.
 */
function withheldEditNotes(
  { edit, because, reason }: WithheldEdit,
  earlier: FixTarget | undefined,
  shown: PathFormatter,
): readonly (string | Note)[] {
  const verdict = `${withheldEditLabel(because)}: ${reason}`;
  if (!isWorthReview({ because })) return [`Not applied: ${edit.title}`, caution(verdict)];
  const askFirst = isFor('assistant') ? ['Ask the user before you apply it.'] : [];
  return [
    `Not applied: ${edit.title}${earlier ? `, as shown for ${earlier.name}` : ''}`,
    ...(earlier ? [] : diffNotes(hunksOf(edit.files, shown))),
    ...[verdict, ...askFirst, ...(earlier ? [] : edit.caveats)].map(caution),
  ];
}

const withheldEditLabel = (because: WithheldEdit['because']): string => (isWorthReview({ because }) ? 'Not fully run' : 'Not recommended');

const jsonEdit = ({ title, caveats, conflicts = [], callersNotRun = [] }: Edit, shown: PathFormatter): object => ({
  title,
  caveats,
  conflicts: conflicts.map(({ path, line, message }) => ({ path: shown(path), line, message })),
  callersNotRun: callersNotRun.map((caller) => ({ ...caller, path: shown(caller.path) })),
});

const jsonWithheld = ({ edit, ...doubt }: WithheldEdit, shown: PathFormatter, revealsSecrets: boolean): object => ({
  ...doubt,
  path: shown(doubt.path),
  verdict: withheldEditLabel(doubt.because),
  ...jsonEdit(edit, shown),
  ...jsonFiles('files', edit.files, shown, revealsSecrets),
  hunks: hunksOf(edit.files, shown).join('\n'),
});

/** A masked text could be written back to its file, so files that hold a secret are left out, and only their hunks are shown. */
export function jsonFiles(field: 'files' | 'edits', files: readonly EditedFile[], shown: PathFormatter, revealsSecrets: boolean): object {
  const listed = files.map(({ path, before, after }) => ({ path: shown(path), before, after }));
  if (!revealsSecrets && withFileSecretsHidden(listed).some((hidden, index) => hidden !== listed[index]))
    return { [field]: [], editsWithheld: true, hunks: hunksOf(files, shown).join('\n') };
  return { [field]: listed.map((file) => ({ ...file, before: file.before ?? null })) };
}

export function jsonFix(
  { chosen, fix }: FixAttempt,
  attempts: readonly FixAttempt[],
  shown: PathFormatter,
  revealsSecrets: boolean,
): object {
  const { status, tried } = fix;
  if (fix.status === 'unproven')
    return {
      status,
      tried,
      withheld: fix.withheld && jsonWithheld(fix.withheld, shown, revealsSecrets),
      stopped: fix.stopped,
      remedy: chosen.remedy,
    };
  if (fix.status === 'cured') {
    const by = attempts[fix.by]?.chosen;
    return { status, proof: fix.proof, curedBy: { path: by?.path, line: by?.line }, tried };
  }
  return { status, ...jsonEdit(fix.edit, shown), proof: fix.proof, ...jsonFiles('files', fix.edit.files, shown, revealsSecrets), tried };
}
