/** A diagnosis: ranked causes with their evidence. Plain data, printed by the terminal and shown by the page. */
import { backtickedName } from '../core/text/markdown';

export interface Diagnosis {
  /** The input: the project's files, a log, the probe's output, or a symptom that the user chose. */
  readonly source: 'project' | 'log' | 'probe' | 'symptom';
  /** How much input was examined. Absent if `source` is `symptom`. */
  readonly checked?: DiagnosisCoverage;
  /** Present if the project's files do not show that discovery dials the node's name. */
  readonly cannotTell?: CannotTell;
  /** Most likely first. */
  readonly causes: readonly Cause[];
  /** Questions that the input leaves open, with advice on how to answer them. */
  readonly unknown: readonly string[];
  /** For a project: the entries of `unknown`, with their places apart. It is left out of JSON. */
  readonly toCheck?: readonly Observation[];
  /** Each node's connections, if the input shows them. */
  readonly nodes?: readonly NodeView[];
}

export interface CannotTell {
  /** A sentence for each missing fact, with code in backticks. */
  readonly missing: readonly string[];
  /** The environment variables of which discovery needs one. Present if no deployment file sets any of them. */
  readonly unsetVariables?: readonly string[];
  /** The shell command that probes a running node. A front end supplies the script for its `$PROBE`. */
  readonly probe: string;
}

/** The sentence that opens the report, without its full stop, and the next action. */
export function cannotTellOpening({ unsetVariables = [] }: CannotTell): { readonly headline: string; readonly action: string } {
  if (unsetVariables.length === 0)
    return { headline: 'The files do not show whether the nodes connect', action: 'To find out, ask a running node.' };
  const names = unsetVariables.map(backtickedName).join(' or ');
  const [all, one] = unsetVariables.length === 1 ? ['it', 'it'] : ['them', 'one of them'];
  return {
    headline: `The nodes find each other through ${names}, but no deployment file sets ${all}`,
    action: `To form a cluster, set ${one} in production. Then ask a running node whether it sees the others.`,
  };
}

/** How much input a diagnosis examined. */
export interface DiagnosisCoverage {
  /** True if nothing relevant was found to check, so an empty list of causes proves nothing. */
  readonly isNothing: boolean;
  /** The counts below, as sentences. */
  readonly text: string;
  /** For a project: the number of clustering settings, how many of them its files set, and in how many files. */
  readonly settings?: number;
  readonly knownSettings?: number;
  readonly files?: number;
  /** For logs: the number of non-empty lines, and how many were recognized. */
  readonly lines?: number;
  readonly knownLines?: number;
  /** For probe output: the number of nodes that responded. */
  readonly nodes?: number;
}

export interface Cause {
  /** Stable, such as `cookies-differ`. */
  readonly id: string;
  /** The id of its symptom in the catalogue. */
  readonly symptom: string;
  /** Prose with code in backticks, as are `why`, `shows` and `fix`. They never quote the input: that belongs in `evidence`. */
  readonly title: string;
  readonly why: string;
  readonly evidence: readonly Observation[];
  /** One command, and what it shows if this is the cause. */
  readonly confirm: {
    readonly command: string;
    readonly shows: string;
    /** `elixir` runs in IEx on a node, `sh` in a shell. */
    readonly language?: 'elixir' | 'sh';
    /** Where to run the command: a node name or `the affected node` (its host, for `sh`). Absent if any node will do. */
    readonly on?: string;
  };
  /** `certain`: the input proves this cause. `likely`: the input points to it. `possible`: it is one of several that fit. */
  readonly likelihood?: Likelihood;
  readonly fix: string;
  /** Ids of the lint rules that detect this cause. */
  readonly rules: readonly string[];
}

export type Likelihood = 'certain' | 'likely' | 'possible';

export interface Observation {
  /** Plain text, never markup. Secrets are masked. */
  readonly text: string;
  /** The first matching log line (1-based), and the number of matches. `file` is absent for standard input and pasted text. */
  readonly log?: { readonly line: number; readonly count: number; readonly file?: string };
  /** A location in the project: a relative path with `/`, and a 1-based line. */
  readonly place?: { readonly path: string; readonly line: number };
  /** The rule id, if the observation is a lint finding. `text` is then the finding's message, with code in backticks. */
  readonly rule?: string;
}

/** The observation's text, followed by its rule if it has one. */
export const textWithRule = ({ text, rule }: Observation): string => (rule ? `${text} (${rule})` : text);

export interface NodeView {
  readonly name: string;
  /** The nodes that it is connected to; undefined if it did not answer or was not asked. */
  readonly sees: readonly string[] | undefined;
  /** Plain text, such as "leader of inventory" or "clock 4.2 s ahead". */
  readonly notes: readonly string[];
}

/** Returns a warning to show above the causes if the first one ties with others that cite the same log line. */
export function tiedCausesWarning({ causes }: Diagnosis): string | undefined {
  const [first] = causes;
  if (!first || first.likelihood === 'certain') return undefined;
  const isShared = ({ log }: Observation) => log && first.evidence.some((own) => own.log?.line === log.line && own.log.file === log.file);
  const tied = causes.filter(({ likelihood, evidence }) => likelihood === first.likelihood && evidence.some(isShared));
  return tied.length > 1 ? `${tied.length} causes fit this log. Confirm one before you fix it.` : undefined;
}

export const withPlace = ({ place, text }: Observation): string => (place ? `${place.path}:${place.line}: ${text}` : text);
