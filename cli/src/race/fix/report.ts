/** Applies or prints the proven edits, and reports the run with them. */

import path from 'node:path';
import { isFor } from '../../../../core/lab/advice';
import { countWithNoun } from '../../../../core/text/words';
import type { RaceReport } from '../../../../lab/race/result';
import { patchOf } from '../../check/patch';
import { createPathFormatter } from '../../files/shown-paths';
import type { LabCommandContext, LabOutcome } from '../../lab/command';
import { labFindingsOf } from '../../lab/findings';
import { sectionLines } from '../../lab/paint';
import type { Findings, Report } from '../../output/report';
import type { Host } from '../../terminal/host';
import { oneLine } from '../../terminal/text';
import type { FixTarget } from './choice';
import type { FixOptions } from './flags';
import { applyFixesAdvice } from './next-command';
import { type FixAttempt, jsonFiles, jsonFix, patchSection, provenFixSections, unprovenFixSections } from './text';
import { saveUnapplied } from './unapplied';
import { mergeEditedFiles, writeEdits } from './write';

export interface FixRun {
  readonly fixing: FixOptions;
  readonly outcome: LabOutcome;
  /** The report before any fix, with all findings. */
  readonly found: Report;
  readonly chosen: readonly FixTarget[];
  /** The key of a JSON finding under which `fix` is added. */
  readonly field: 'race' | 'twoNodes';
}

type Finding = FixTarget['finding'];

/** As in `check`, the report and the exit status are about what remains after `--fix`. */
export async function reportFixes(
  race: Pick<RaceReport, 'root' | 'fixes' | 'stopped' | 'proofMs'>,
  { fixing, outcome, found, chosen, field }: FixRun,
  labRun: LabCommandContext,
  host: Host,
): ReturnType<LabCommandContext['report']> {
  const { root, fixes = [] } = race;
  const shown = createPathFormatter(host.cwd, root);
  const attempts = chosen.flatMap((each, index): FixAttempt[] => (fixes[index] ? [{ chosen: each, fix: fixes[index] }] : []));
  const files = mergeEditedFiles(fixes);
  for (const attempt of attempts) attempt.chosen.ruleOut?.(attempt.fix);
  const isInterrupted = race.stopped === 'interrupted';
  const obstacle = fixing.writes && !isInterrupted ? writeEdits(files, root) : undefined;
  const isApplied = fixing.writes && !isInterrupted && !obstacle && files.length > 0;
  const attemptAt = ({ failure }: Finding) => attempts.find((each) => each.chosen.finding.failure === failure);
  const isFixed = (finding: Finding) => isApplied && (attemptAt(finding)?.fix.status ?? 'unproven') !== 'unproven';
  const amount = attempts.filter(({ fix }) => fix.status !== 'unproven').length;
  const size = `${countWithNoun(amount, 'finding')} in ${countWithNoun(files.length, 'file')}`;

  const changes = files.map(({ path: file, before, after }) => ({
    target: { file: path.resolve(root, file), shown: shown(file) },
    before,
    after,
  }));

  const withFixes = (report: Report) => {
    const json = outcome.json(report, shown) as { readonly findings: readonly Readonly<Record<string, object>>[] };
    const findings = labFindingsOf(report).map(({ finding }, index) => {
      const [own, attempt] = [json.findings[index], attemptAt(finding)];
      return {
        finding,
        json: attempt ? { ...own, [field]: { ...own?.[field], fix: jsonFix(attempt, attempts, shown, fixing.revealsSecrets) } } : own,
      };
    });
    return { json, findings };
  };
  const { report, status } = await labRun.report({
    ...outcome,
    ...(isApplied && { done: `Fixed ${size}.` }),
    isReplaced: fixing.printsPatch,
    fold: (all) => withoutFixedFindings(outcome.fold?.(all) ?? all, isFixed),
    view(remaining, _, ending) {
      const view = outcome.view(remaining, shown, ending);
      const isMoved =
        isApplied &&
        remaining.results.some((result) => result.findings.length > 0 && files.some((file) => shown(file.path) === result.path));
      const hasPatch = isFor('assistant') && changes.length > 0;
      const opening = [
        ...provenFixSections(attempts, isApplied ? 'Fixed' : 'Would fix', hasPatch ? undefined : shown),
        ...unprovenFixSections(attempts, shown, isFor('assistant')),
        ...(hasPatch ? [patchSection(changes)] : []),
        { notes: isMoved ? ['Line numbers are those from before the edits.'] : [] },
      ];
      return { ...view, opening: [...opening, ...(view.opening ?? [])] };
    },
    json(remaining) {
      const { json, findings } = withFixes(remaining);
      const fixed = withFixes(found).findings.filter(({ finding }) => isFixed(finding));
      return {
        ...json,
        findings: findings.map((each) => each.json),
        ...(fixing.writes && { fixed: fixed.map((each) => each.json) }),
        ...jsonFiles('edits', files, shown, fixing.revealsSecrets),
        proofMs: race.proofMs,
      };
    },
  });

  if (fixing.printsPatch) {
    host.stdout.write(patchOf(changes, host, undefined, fixing.revealsSecrets));
    for (const section of [...provenFixSections(attempts, 'Would fix'), ...unprovenFixSections(attempts, shown, true)])
      host.note(sectionLines(section).join('\n'));
    host.note(`${report.conclusion}${files.length > 0 ? ` ${applyFixesAdvice(size)}` : ''}`);
  }
  if (fixing.only && chosen.length === 0)
    host.note(oneLine(`no error or warning at ${fixing.only.path}:${fixing.only.line}, so no edit was tried.`));
  if (obstacle) host.note(oneLine(`${shown(obstacle.path)}: ${obstacle.reason}, so no file was changed. Run again.`));
  else if (fixing.writes && !isApplied)
    host.note(`${isInterrupted ? 'the run was interrupted' : 'no fix to apply'}, so no file was changed.`);
  const unapplied = isApplied ? fixes.filter(({ status }) => status === 'unproven') : fixes;
  const saved = race.stopped && saveUnapplied(unapplied, shown, host.env);
  if (saved) host.note(oneLine(saved));
  return { report, status: obstacle ? 2 : status };
}

function withoutFixedFindings(all: Findings, isFixed: (finding: Finding) => boolean): Findings {
  const results = all.results.map((result) => ({
    ...result,
    findings: result.findings.filter((finding) => !isFixed(finding as Finding)),
  }));
  return { ...all, results: results.filter(({ findings, suppressed }) => findings.length + suppressed.length > 0) };
}
