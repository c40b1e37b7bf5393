/** The findings of `netsplit check` that can explain a failure of a drill. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import type { PossibleCause } from '../../../core/picture/types';
import { rules } from '../../../core/rules/index';
import { isOneOf } from '../../../core/text/one-of';
import { positionAt } from '../../../core/text/positions';
import type { DrillFailure } from '../../../lab/drill/result';
import { relativePath } from '../files/shown-paths';
import { findTargets } from '../lint/find-targets';
import { lintTargets } from '../lint/lint-targets';
import { openWorkspace } from '../lint/open-workspace';
import { secondNodeRule } from '../output/drill-command';
import type { ReportedFinding } from '../output/report';
import type { Host } from '../terminal/host';
import { oneLine } from '../terminal/text';
import { bootHangRules, crashingLineRules, possibleCauseRules } from './explaining-rules';

/** A finding, with the first and last line of its module, or of its file if it is in none. */
export interface CauseCandidate extends PossibleCause {
  readonly module: { readonly from: number; readonly to: number };
  /** The module that the finding is about, if its rule names one. */
  readonly about?: string | undefined;
}

const maxCauses = 2;

/**
 * Lints the project for findings that could explain a drill failure or, without a failure, for those that a drill does not test. Never
 * throws: a drill's result is valid without them.
 */
export async function findCauseCandidates(
  root: string,
  configuration: string | undefined,
  host: Host,
  hasFailed = true,
): Promise<readonly CauseCandidate[]> {
  if (!existsSync(path.join(root, 'mix.exs'))) return [];
  try {
    return await lintForCauseCandidates(root, configuration, host.cwd, hasFailed);
  } catch (error) {
    host.note(oneLine(`could not lint the project for possible causes: ${error instanceof Error ? error.message : error}`));
    return [];
  }
}

async function lintForCauseCandidates(
  root: string,
  configuration: string | undefined,
  cwd: string,
  hasFailed: boolean,
): Promise<readonly CauseCandidate[]> {
  const wanted = new Set(
    hasFailed ? [...Object.values(possibleCauseRules).flat(), ...crashingLineRules, ...bootHangRules] : [secondNodeRule],
  );
  const run = await openWorkspace(cwd, [root], { configuration });
  const { targets } = await findTargets([root], run.workspace, { levels: new Map() }, cwd);
  const { after } = await lintTargets({ ...run, targets, rules: rules.filter(({ id }) => wanted.has(id)), cwd, suggesting: hasFailed });
  return after.results.flatMap(({ path: shown, findings }) => {
    const target = targets.find((each) => each.shown === shown);
    const document = after.documents.get(shown);
    if (!target || !document) return [];
    const { modules } = run.workspace.projects.sourceOf(target.settings.root, target.settings.path, document.text).facts();
    const lineOf = (offset: number) => positionAt(document.starts, offset).line;
    return findings.map(({ rule, message, about, range: { start }, fix, preparedSuggestions }: ReportedFinding) => {
      const around = modules.filter(({ range }) => range.start <= start && start < range.end).at(-1)?.range;
      return {
        rule: rule.id,
        message,
        about,
        place: { path: relativePath(root, target.file), line: lineOf(start) },
        ...((fix || preparedSuggestions?.[0]) && { hasEdit: true }),
        module: { from: lineOf(around?.start ?? 0), to: lineOf(around?.end ?? document.text.length) },
      };
    });
  });
}

/**
 * Returns up to `maxCauses` findings whose rule can explain the failure: for a crash those on its line, or else those in its module. If the
 * project has only one finding of those rules, returns it wherever it is. An assertion can be about anything, so it must name the finding's
 * module.
 */
export function possibleCausesOf(
  failure: Pick<DrillFailure, 'rule' | 'place' | 'isHang'> & Partial<Pick<DrillFailure, 'message'>>,
  all: readonly CauseCandidate[],
): readonly PossibleCause[] {
  const { path: file, line } = failure.place;
  const findingsOf = (ids: readonly string[]) => [...new Set(ids)].flatMap((id) => all.filter(({ rule }) => rule === id));
  const ids = failure.isHang ? bootHangRules : (possibleCauseRules[failure.rule] ?? []);
  const isCrash = !failure.isHang && isOneOf(failure.rule, 'drill-boot-fails', 'drill-application-exits', 'drill-process-crashes');
  const onLine = findingsOf(isCrash ? [...ids, ...crashingLineRules] : []).filter(
    ({ place }) => place.path === file && place.line === line,
  );
  const isNamed = ({ about }: CauseCandidate) => failure.rule !== 'drill-assertion-fails' || namesModule(failure.message ?? '', about);
  const fitting = findingsOf(ids).filter(isNamed);
  const near = fitting.filter(({ place, module }) => place.path === file && module.from <= line && line <= module.to);
  const causes = onLine.length > 0 ? onLine : fitting.length === 1 ? fitting : near;
  return causes.slice(0, maxCauses).map(({ module: _, about: _about, ...cause }) => cause);
}

export const namesModule = (text: string, module: string | undefined): boolean => module !== undefined && text.split(' ').includes(module);
