/** Judges the histories of `netsplit drill`, writes its files, and reports the run. */
import { isFor } from '../../../core/lab/advice';
import type { DrillRun } from '../../../lab/drill/result';
import { createPathFormatter } from '../files/shown-paths';
import type { LabCommandContext, Problem } from '../lab/command';
import { saveFiles } from '../lab/save';
import { holdsSecret } from '../lab/secrets';
import { hasResult } from '../lab/summary';
import type { ParsedArguments } from '../options/arguments';
import type { ExitStatus, Host } from '../terminal/host';
import { oneLine } from '../terminal/text';
import type { DraftedDrill } from './draft';
import { historyText, writeFileForFlag, writeTimelineToCache } from './files';
import { firstStopReason, type JudgedDrill, judgeDrill, occurrencesOf, problemsOf, withPossibleCauses } from './findings';
import { jsonDrillReport } from './json';
import { sourceLinks } from './links';
import { nextStep } from './next-command';
import { type CauseCandidate, findCauseCandidates } from './possible-causes';
import { whyInconclusive } from './summary';
import { hasHeld, untestedFindingNotes } from './untested-findings';
import { drillView, resultView } from './view';

interface EndedRun extends DrillRun {
  /** The findings of `check`, if the project was linted before the run. */
  readonly candidates?: readonly CauseCandidate[] | undefined;
  readonly draft?: DraftedDrill | undefined;
}

export async function reportDrills(
  run: EndedRun,
  parsed: ParsedArguments,
  host: Host,
  { lab, report }: LabCommandContext,
): Promise<ExitStatus> {
  const { root, histories, specs = [], draft } = run;
  const judged = histories.map((history) => judgeDrill(history, root, lab));
  const isInterrupted = !parsed.has('render') && histories.some(({ stopped }) => stopped?.why === 'interrupted');
  const keepsFiles = isInterrupted && !judged.some(({ result }) => result.scenarios.some(hasResult));
  const unwritten = keepsFiles ? [] : writeFileForFlag(parsed, 'history', () => historyText(histories), host.cwd);
  const drills = await withFindingsOfCheck(judged, run, isInterrupted, parsed, host, lab);
  const { timeline, undrawn } = keepsFiles ? { timeline: undefined, undrawn: [] } : writeTimeline(drills, root, parsed, host, lab);
  // Events include the source of a drill that has no file yet, so that an editor can offer to save it.
  const unsaved = parsed.value('format') === 'events' && specs.find(({ place }) => !place);
  const problems = problemsOf(drills, parsed.has('shard'));
  const isVerbose = parsed.has('verbose');
  const { status } = await report({
    root,
    isSaved: parsed.has('render'),
    occurrences: occurrencesOf(drills),
    problems: [...problems, ...unwritten, ...undrawn],
    hasStopped: firstStopReason(drills) !== undefined,
    keepsFiles,
    countsFindings: isVerbose,
    save: () => (draft?.saved ? [draft.saved] : saveFiles('drill', parsed.has('save') ? specs.map(lab.drillFileOf) : [], root, host)),
    view(found, shown, ending) {
      const view = drillView(found, drills, shown, isVerbose);
      return {
        ...view,
        timeline,
        whyInconclusive: whyInconclusive(
          found,
          drills.map(({ result }) => result),
          problems,
        ),
        coverage: [...view.coverage, ...(timeline ? [`Timeline: ${oneLine(timeline)}`] : [])],
        next: isVerbose ? undefined : nextStep(found, drills, ending),
        results: isFor('editor') && parsed.has('render') ? drills.map((drill) => resultView(drill, shown)) : undefined,
      };
    },
    json: (found, shown) => ({
      ...jsonDrillReport(found, drills, shown),
      ...(unsaved && !holdsSecret(lab.drillFileOf(unsaved)) && { drillFile: lab.drillFileOf(unsaved) }),
    }),
  });
  return status;
}

/** Adds the findings that may explain a failure. The last drill that held gets those that no drill tested. */
async function withFindingsOfCheck(
  judged: readonly JudgedDrill[],
  { root, histories, candidates: known, draft }: EndedRun,
  isInterrupted: boolean,
  parsed: ParsedArguments,
  host: Host,
  lab: LabCommandContext['lab'],
): Promise<readonly JudgedDrill[]> {
  const hasFailed = judged.some(({ result }) => result.failures.length > 0);
  const lastHeld = parsed.has('render') || draft || isInterrupted ? undefined : judged.findLast(({ result }) => hasHeld(result));
  if (isInterrupted && hasFailed && !known) host.note('Stopped. Linting the project for possible causes of the failures.');
  const candidates = known ?? (hasFailed || lastHeld ? await findCauseCandidates(root, parsed.value('config'), host, hasFailed) : []);
  const shown = createPathFormatter(host.cwd, root);
  const untested = untestedFindingNotes(histories, candidates, shown);
  return judged.map((drill) => withPossibleCauses(drill, candidates, root, shown, lab, drill === lastHeld ? untested : []));
}

/** Writes the file of `--html`. Without that flag, a failure in a terminal gets its timeline in the cache. */
function writeTimeline(
  drills: readonly JudgedDrill[],
  root: string,
  parsed: ParsedArguments,
  host: Host,
  lab: LabCommandContext['lab'],
): { readonly timeline: string | undefined; readonly undrawn: readonly Problem[] } {
  const html = () =>
    lab.htmlOf(
      drills.map(({ picture }) => picture()),
      sourceLinks(host, root),
    );
  const undrawn = writeFileForFlag(parsed, 'html', html, host.cwd);
  if (parsed.has('html')) return { timeline: undrawn.length === 0 ? parsed.value('html') : undefined, undrawn };
  const isWanted = host.stdout.isTTY && drills.some(({ result }) => result.failures.length > 0);
  return { timeline: isWanted ? writeTimelineToCache(html(), root, host.env) : undefined, undrawn };
}
