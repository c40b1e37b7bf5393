/** The entry point of a diagnosis, for the command line and the editor alike. */
import { causeOf } from './causes';
import { inputCoverage } from './checked';
import type { Cause, Diagnosis } from './diagnosis';
import { compareWithEffects, foldEffects } from './effects';
import { contextLines } from './log/context';
import { createScanner, maxMatchesPerPattern } from './log/scanner';
import { type Suspect, suspectsIn } from './log/suspects';
import type { Cluster } from './probe/cluster';
import { diagnoseReports, joinSuspects } from './probe/diagnose';
import { demoteUnloggedCookieMismatch, isMnesiaFullyJoined, withoutDisproved } from './probe/disproof';
import { formationClueCauses } from './probe/formation';
import { createProbeReader } from './probe/output';
import { cookiesNotCompared } from './probe/views';
import { commonPort, runsWithoutEpmd, wordingWithoutEpmd } from './probe/without-epmd';
import { diagnoseProject, doctorRules, type KnownProject, namesIn, withProjectAdvice, withProjectEvidence } from './project';
import { symptoms } from './symptoms';

export { ProbeOutputError } from './probe/output';
export { diagnoseProject, doctorRules, type KnownProject } from './project';

/** Reads logs and probe output in chunks of any size. Keeps only the recognized log lines and the probe's records. */
export interface Doctor {
  /** Begins another input, whose lines count from 1. Not needed for a single input without a name. */
  open(file?: string): void;
  push(chunk: string): void;
  /** Returns the rules whose findings `finish` uses. Call it after the last chunk. Throws like `finish`. */
  rules(): readonly string[];
  /** Call it once, after the last chunk. Throws a `ProbeOutputError` if output of the probe is incomplete. */
  finish(project?: KnownProject): Diagnosis;
}

const symptomLogLines = symptoms.flatMap((symptom) => symptom.lines ?? []);
const allLogLinePatterns = [...symptomLogLines, ...contextLines];

const onlyInFilesNote = 'The log itself shows no fault that doctor knows. The evidence comes from the project’s files alone.';

const firstInFilesNote = 'The first cause comes from the project’s files alone, and may not explain the log. The possible ones may.';

const mnesiaRejoinedNote =
  'Mnesia logged a partition, and now runs on all its nodes together. The input does not show whether anything was written in between: if so, compare the tables on the nodes.';

/**
 * Replaces the default epmd port in a cause's prose (not its command) with the cluster's own, if all nodes that use epmd share one port.
 */
function withEpmdPort(cause: Cause, { members }: Cluster): Cause {
  const [port, another] = new Set(members.flatMap(({ epmd }) => (epmd?.isUsed ? [epmd.port] : [])));
  if (port === undefined || another !== undefined || !/^\d{1,5}$/.test(port)) return cause;
  const own = (text: string) => text.replaceAll('4369', port);
  return { ...cause, why: own(cause.why), confirm: { ...cause.confirm, shows: own(cause.confirm.shows) }, fix: own(cause.fix) };
}

export function createDoctor(): Doctor {
  const scanner = createScanner(allLogLinePatterns);
  const probe = createProbeReader();
  const endInput = () => ({ log: scanner.finish(), reports: probe.reports() });
  let input: ReturnType<typeof endInput> | undefined;
  function examine(formation: KnownProject['formation']) {
    const { log, reports } = (input ??= endInput());
    const probed = reports.length > 0 ? diagnoseReports(reports, formation) : undefined;
    const { suspects: logged, open } = suspectsIn(probed ? { ...log, present: probed.present } : log, symptomLogLines);
    const standing = (all: readonly Suspect[]) => (probed ? withoutDisproved(all, probed.suspects, probed.cluster) : all);
    const suspects = probed ? joinSuspects(demoteUnloggedCookieMismatch(probed.suspects, log, probed.cluster), standing(logged)) : logged;
    return { log, probed, logged, open, standing, suspects };
  }
  return {
    open(file) {
      scanner.open(file);
      probe.push('\n');
    },
    push(chunk) {
      scanner.push(chunk);
      probe.push(chunk);
    },
    rules() {
      const { probed, suspects } = examine(undefined);
      return doctorRules([...suspects.map(({ id }) => id), ...(probed ? formationClueCauses : [])]);
    },
    finish(project) {
      const { log, probed, logged, open, standing, suspects } = examine(project?.formation);
      const supported = project ? standing(withProjectEvidence(suspects, project)) : suspects;
      const ranked = foldEffects([...supported].sort(compareWithEffects));
      // Many faults log nothing. The probe is different: it shows the running cluster, which may not match the files.
      const ofFiles = (project && !probed ? diagnoseProject(project).causes : []).filter(
        ({ id, likelihood }) => likelihood === 'certain' && !supported.some((suspect) => suspect.id === id),
      );
      const isOpen = (id: string) => ranked.some((suspect) => suspect.id === id && suspect.likelihood !== 'certain');
      const hasRejoined = logged.some(({ id }) => id === 'mnesia-diverged') && probed && isMnesiaFullyJoined(probed.cluster);
      const truncated = `A line occurs with more than ${maxMatchesPerPattern} different names, and only the first were used. Pass a shorter part of the log.`;
      const names = namesIn(project ?? {});
      const causes = ranked.map(({ id, evidence, placeholders, likelihood }) =>
        probed && runsWithoutEpmd(probed.cluster)
          ? causeOf(id, evidence, names, { PORT: commonPort(probed.cluster), ...placeholders }, likelihood, wordingWithoutEpmd[id])
          : causeOf(id, evidence, names, placeholders, likelihood),
      );
      const advised = causes.map((cause) => withProjectAdvice(probed ? withEpmdPort(cause, probed.cluster) : cause, project?.formation));
      return {
        source: probed ? 'probe' : 'log',
        checked: inputCoverage(log, probed?.nodes),
        causes: [...advised, ...ofFiles].sort((a, b) => Number(a.likelihood === 'possible') - Number(b.likelihood === 'possible')),
        unknown: [
          ...(causes.length === 0 && ofFiles.length > 0 ? [onlyInFilesNote] : []),
          ...(causes[0]?.likelihood === 'possible' && ofFiles.length > 0 ? [firstInFilesNote] : []),
          ...(probed?.unknown ?? []),
          ...(probed && !log.hasLogs && logged.length === 0 && isOpen('cookies-differ') ? [cookiesNotCompared] : []),
          ...new Set(open.filter(({ guesses }) => guesses.some(isOpen)).map(({ text }) => text)),
          ...(hasRejoined ? [mnesiaRejoinedNote] : []),
          ...(log.isTruncated ? [truncated] : []),
        ],
        ...(probed && { nodes: probed.nodes }),
      };
    },
  };
}
