/** An investigation: a diagnosis with what the catalogue and the project add to it. Plain data, shown by the page and saved as Markdown. */
import type { DeploymentRow, Formation } from '../core/project/formation/model';
import { languageOf } from '../core/text/markdown';
import { mask } from '../core/text/mask';
import type { LabelledText } from '../design/shared/labelled';
import { causeOf } from './causes';
import { type Cause, cannotTellOpening, type Diagnosis, type Observation } from './diagnosis';
import { type FindingFacts, goodExample, withoutCarets } from './gotcha';
import { type ProjectNameMap, withProjectNames } from './placeholders';
import { namesIn, withProjectAdvice } from './project';
import type { Steps, Symptom } from './symptom';
import { symptoms } from './symptoms';

export interface Investigation {
  /** Identifies the investigation's section in the knowledge base. */
  readonly id: string;
  /** May contain code in backticks. */
  readonly title: string;
  /** A plain-text label for the input, such as `app.log` or `the clipboard`. */
  readonly input?: string;
  readonly project?: string;
  /** The name of the project's release, if it has exactly one. */
  readonly release?: string;
  readonly diagnosis: Diagnosis;
  /** The guide for the chosen symptom, or for the symptom of the most likely cause. */
  readonly guide?: Guide;
  readonly changes: readonly BeforeAfterCode[];
  readonly deployments: readonly DeploymentRows[];
}

export interface Guide {
  readonly looksLike: string;
  readonly steps: readonly LabelledText[];
  readonly verify: string;
  readonly prevent: string;
}

/** The project's code for a cause, before and after its fix. Without an automatic fix, the rule's example shows the correct pattern. */
export interface BeforeAfterCode {
  readonly cause: string;
  readonly rule: string;
  readonly path: string;
  readonly language: string;
  readonly before: string;
  readonly after?: string;
  readonly example?: string;
}

/** The clustering settings of one deployment, as table rows. */
export interface DeploymentRows {
  readonly title: string;
  readonly rows: readonly DeploymentRow[];
}

export interface InvestigationContext {
  readonly project?: string;
  readonly names?: ProjectNameMap;
  readonly formation?: Formation;
  readonly findings?: readonly FindingFacts[];
  readonly deployments?: readonly DeploymentRows[];
}

/** The investigation steps, in the order to perform them. */
const stepTitles: readonly (readonly [keyof Steps, string])[] = [
  ['reproduce', 'Reproduce it'],
  ['logs', 'Read the logs'],
  ['quorum', 'Check the quorum'],
  ['timing', 'Check the timing'],
  ['trace', 'Trace one operation'],
  ['observe', 'Observe a node'],
  ['partition', 'Test a partition'],
];

/** Lists a symptom's causes in catalogue order, except that causes with lint findings in this project come first. */
export function investigateSymptom(symptom: Symptom, background: InvestigationContext): Investigation {
  const { findings = [], formation } = background;
  const causes = symptom.hypotheses.map(({ id, rules }) =>
    withProjectAdvice(
      causeOf(id, findings.filter(({ rule }) => rules.includes(rule.id)).map(observationOf), namesIn(background)),
      formation,
    ),
  );
  causes.sort((one, other) => Number(other.evidence.length > 0) - Number(one.evidence.length > 0));
  return { id: symptom.id, title: symptom.title, ...buildInvestigation({ source: 'symptom', causes, unknown: [] }, symptom, background) };
}

/** The investigation of a log, of the probe's output or of the project's files. */
export function investigateDiagnosis(diagnosis: Diagnosis, input: string | undefined, background: InvestigationContext): Investigation {
  const [first] = diagnosis.causes;
  const symptom = symptoms.find(({ id }) => id === first?.symptom);
  const rest = buildInvestigation(diagnosis, symptom, background);
  return {
    id: `${diagnosis.source}/${first?.id ?? 'no-known-cause'}`,
    title:
      rest.diagnosis.causes[0]?.title ??
      (diagnosis.cannotTell
        ? cannotTellOpening(diagnosis.cannotTell).headline
        : diagnosis.checked?.isNothing
          ? 'Nothing was checked'
          : 'No known cause found'),
    ...(input !== undefined && { input }),
    ...rest,
  };
}

function observationOf({ message, path, line, rule }: FindingFacts): Observation {
  return { text: mask(message), place: { path, line }, rule: rule.id };
}

function buildInvestigation(
  diagnosis: Diagnosis,
  symptom: Symptom | undefined,
  background: InvestigationContext,
): Omit<Investigation, 'id' | 'title'> {
  const { project, findings = [], deployments = [] } = background;
  const names = namesIn(background);
  const own = (text: string) => withProjectNames(text, names);
  const causes = diagnosis.causes.map((cause) => ({
    ...cause,
    evidence: [...new Map(cause.evidence.map((one) => [JSON.stringify(one), one])).values()],
  }));
  const guide = symptom && {
    looksLike: symptom.looksLike,
    steps: stepTitles.flatMap(([step, label]) => (symptom.steps[step] ? [{ label, text: own(symptom.steps[step]) }] : [])),
    verify: own(symptom.verify),
    prevent: own(symptom.prevent),
  };
  return {
    ...(project !== undefined && { project }),
    ...(names.my_app !== undefined && { release: names.my_app }),
    diagnosis: { ...diagnosis, causes },
    ...(guide && { guide }),
    changes: causes.flatMap((cause) => beforeAfterCodeFor(cause, findings) ?? []),
    deployments,
  };
}

/** Builds the before/after code from a finding that the cause cites as evidence, preferring one with a fix. */
function beforeAfterCodeFor({ id, rules, evidence }: Cause, findings: readonly FindingFacts[]): BeforeAfterCode | undefined {
  const cited = findings.filter(
    ({ rule, path, line }) => rules.includes(rule.id) && evidence.some(({ place }) => place?.path === path && place.line === line),
  );
  const finding = cited.find(({ after }) => after !== undefined) ?? cited[0];
  if (!finding) return undefined;
  const { rule, path, before, after } = finding;
  const example = after === undefined ? goodExample(rule, path) : undefined;
  return {
    cause: id,
    rule: rule.id,
    path,
    language: languageOf(path),
    before: maskedCode(before, path),
    ...(after !== undefined && { after: maskedCode(after, path) }),
    ...(example !== undefined && { example: withoutCarets(example) }),
  };
}

/** Masks secrets. In Elixir, only on lines with a quote character or the word `cookie`, so that a fencing `token: token` stays readable. */
function maskedCode(code: string, path: string): string {
  const isElixir = languageOf(path) === 'elixir';
  const lines = withoutCarets(code).split('\n');
  return lines.map((line) => (!isElixir || /cookie|["']/i.test(line) ? mask(line) : line)).join('\n');
}
