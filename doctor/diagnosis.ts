/** A diagnosis: ranked causes with their evidence. Plain data, printed by the terminal and shown by the page. */

export interface Diagnosis {
  /** What was read: the project's files, a log, the output of the probe, or a symptom that the user chose. */
  readonly source: 'project' | 'log' | 'probe' | 'symptom';
  /** Absent for a symptom. */
  readonly checked?: Checked;
  /** Most likely first. */
  readonly causes: readonly Cause[];
  /** What the input could not tell, and how to find out. */
  readonly unknown: readonly string[];
  /** Who sees whom, where the input tells. */
  readonly nodes?: readonly NodeView[];
}

/** How much was looked at. */
export interface Checked {
  /** Then the absence of causes says nothing. */
  readonly isNothing: boolean;
  /** The numbers as plain sentences. */
  readonly text: string;
  /** Of a project: the settings that decide how its nodes meet, how many of them its files set, and in how many files. */
  readonly settings?: number;
  readonly knownSettings?: number;
  readonly files?: number;
  /** Of logs: the lines that are not empty, and how many were recognised. */
  readonly lines?: number;
  readonly knownLines?: number;
  /** Of the probe's output: the nodes that answered. */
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
    /** Where it must run, if not on any node: a node name, or `the affected node`. For `sh`, on that node's host. */
    readonly on?: string;
  };
  /** `certain`: the input shows it. `likely`: it points to it. `possible`: it allows this cause among others. */
  readonly likelihood?: Likelihood;
  readonly fix: string;
  /** Rules that look for it in the code. */
  readonly rules: readonly string[];
}

export type Likelihood = 'certain' | 'likely' | 'possible';

export interface Observation {
  /** Plain text, never markup. Secrets are masked. */
  readonly text: string;
  /** The first line of the log that shows it, from 1, and how many lines do. `file` is absent for standard input and pasted text. */
  readonly log?: { readonly line: number; readonly count: number; readonly file?: string };
  /** In the project: a relative path with `/`, and a line from 1. */
  readonly place?: { readonly path: string; readonly line: number };
  /** If it is a finding: its rule. Then `text` is the finding's message, with code in backticks. */
  readonly rule?: string;
}

export interface NodeView {
  readonly name: string;
  /** The nodes that it is connected to; undefined if it did not answer or was not asked. */
  readonly sees: readonly string[] | undefined;
  /** Plain text, such as "leader of inventory" or "clock 4.2 s ahead". */
  readonly notes: readonly string[];
}

/** Stands above the causes if the first is no better supported than others of the same log line. */
export function undecidedText({ causes }: Diagnosis): string | undefined {
  const [first] = causes;
  if (!first || first.likelihood === 'certain') return undefined;
  const isShared = ({ log }: Observation) => log && first.evidence.some((own) => own.log?.line === log.line && own.log.file === log.file);
  const tied = causes.filter(({ likelihood, evidence }) => likelihood === first.likelihood && evidence.some(isShared));
  return tied.length > 1 ? `${tied.length} causes fit this log. Confirm one before you fix it.` : undefined;
}
