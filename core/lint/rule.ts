/** What a rule is, and what it says. Types only. */
import type { Condition } from '../analysis/conditions';
import type { FileFacts, Mfa } from '../elixir/facts';
import type { ProjectContext, ProjectFacts } from '../project/project';
import type { Label } from '../text/labels';
import type { Range, TextEdit } from '../text/positions';

export type Severity = 'error' | 'warning' | 'info' | 'hint';

/** The guarantee at stake. */
export type Category = 'consistency' | 'availability' | 'partition-tolerance' | 'time' | 'correctness' | 'security';

/** A safe fix changes nothing but the defect; an unsafe one needs a person's eyes. */
export type Safety = 'safe' | 'unsafe';

/** A use case of the CAP design wizard, as `netsplit decide --kind` names it. */
export type DesignKind =
  | 'leader'
  | 'entity'
  | 'job'
  | 'lock'
  | 'session'
  | 'files'
  | 'cache'
  | 'data'
  | 'rate-limit'
  | 'configuration'
  | 'messaging';

/** Its rationale and examples are its page, `docs/rules/ID.md`. */
export interface Rule {
  /** Kebab-case, names the pattern: file name, page, `Diagnostic.code`, settings key and comment. */
  readonly id: string;
  /** One sentence without a final explanation: what is wrong. */
  readonly summary: string;
  readonly category: Category;
  /** Where another design may be the remedy: the use case at which *Design this…* opens the wizard. */
  readonly designKind?: DesignKind;
  readonly severity: Severity;
  /** Only in the strict profile, or where the user gives it a severity. */
  readonly strict?: true;
  /** It only matters where nodes talk to each other: in a project without a sign of that it speaks as `info`, and says what would raise it. */
  readonly onlyInCluster?: true;
  /** It reports that a store is on one node only, so the comment of `local-on-purpose.ts` turns it off too. */
  readonly isAboutLocalStore?: true;
  /** Ids of more specific rules. If one reports the same code, this rule's finding is dropped. */
  readonly yieldsTo?: readonly string[];
  /** Of two equally severe findings for one `defect`, the other rule's is shown. */
  readonly isFallback?: true;
  /** The safety of this rule's fixes unless a fix says otherwise; absent when there is never one. */
  readonly fixable?: Safety;
  /** Some of its findings have suggestions. Those of class `lab` do not count. */
  readonly hasSuggestions?: true;
  readonly triggers: Triggers;
  /** It follows calls through the summaries of the project, so a copy of the file with its wrappers expanded would show it nothing new. */
  readonly readsSummaries?: true;
  /** A finding in inlined code is shown inside the wrapper or constant, if that is in the same file. The default is at the call. */
  readonly reportsAtOrigin?: true;
  /** Runs after all other rules, and is told by `context.suppressions` what became of the comments. */
  readonly last?: true;
  check(file: FileFacts, context: Context): Iterable<Finding>;
  /** What is wrong in files of the project that are not Elixir, `vm.args` or a deployment file. Runs once for a project. */
  checkProject?(project: ProjectFacts): Iterable<ProjectFinding>;
}

/** What must occur in a file for the rule to have anything to say: the rule is not run, and the file not parsed, without it. */
export interface Triggers {
  /** Calls: `:rpc.call`, `GenServer.multi_call/3`, or all of a module's functions, `:ra.*`. */
  readonly calls?: readonly Mfa[];
  /** Identifiers (also module attributes, atoms and keys) of which one must occur, whole words: `monitor_nodes`, `libcluster`. */
  readonly words?: readonly string[];
  /** Parts of identifiers of which one must occur, in lower case: `quorum` is found in `has_quorum?`. */
  readonly parts?: readonly string[];
  /** Words of which one must occur in a file that is not Elixir for `checkProject` to run. */
  readonly manifestWords?: readonly string[];
  /** What must match besides, all of it, where the words alone are too common; without the `g` flag. */
  readonly pattern?: RegExp | readonly RegExp[];
  /** What must hold besides in a project. */
  when?(file: Unparsed, project: ProjectFacts): boolean;
}

/** What is known of a file before it is parsed. */
export interface Unparsed {
  readonly text: string;
  /** Whether one of its functions, or of those in `from`, may get to each of the words through calls. */
  reaches(words: readonly RegExp[], limits?: { readonly from?: readonly string[]; readonly hops?: number }): boolean;
}

/** What a rule may know beside the file. */
export interface Context extends ProjectContext {
  /** The version that runs beside this one during a deployment: that of `--changed-since`. */
  readonly previous?: ProjectFacts;
  /** Of the file, in its order; only for rules that run last. */
  readonly suppressions?: readonly Suppression[];
}

/** A comment `# netsplit:disable-…`, and what became of it. */
export interface Suppression {
  /** The whole comment. */
  readonly range: Range;
  /** What it says after `--`. */
  readonly reason?: string;
  /** The rules that it names; none when it cannot be read. */
  readonly rules: readonly SuppressedRule[];
  /** Why it cannot be read: then it turns nothing off. */
  readonly error?: SuppressionError;
}

export interface SuppressedRule {
  readonly id: string;
  readonly range: Range;
  /** `undecided`: the rule did not run, or its silence proves nothing. */
  readonly effect: 'used' | 'unused' | 'undecided' | 'unknown rule';
  /** Of an unknown rule: the one that is probably meant. */
  readonly nearest?: string;
}

export interface SuppressionError {
  readonly message: string;
  readonly range: Range;
  /** What should stand in `range`, where that is known. */
  readonly instead?: string;
}

/**
 * Why a finding holds, from the weakest reason to the strongest: a name is `absent` from a table, the code makes a `known-mistake`
 * that fails in every described version, or a name is a `misspelling` of one in the table.
 */
export type Basis = 'absent' | 'known-mistake' | 'misspelling';

export interface Finding {
  readonly range: Range;
  /** What happens, in the user's terms; then what to do. */
  readonly message: string;
  /** Where this finding weighs differently than the rule does. */
  readonly severity?: Severity;
  /** Why it holds, where it depends on a library's version. See `core/lint/coverage.ts`. */
  readonly basis?: Basis;
  /** Where this finding differs from its rule in needing a second node. */
  readonly onlyInCluster?: boolean;
  /** Where this finding is about another use case than its rule. */
  readonly designKind?: DesignKind;
  /** True, but nothing to act on: only in the strict profile. */
  readonly strict?: boolean;
  readonly related?: readonly Related[];
  readonly fix?: Fix;
  /** The best one first. It is called only when they are shown, after `check` has ended. */
  readonly suggestions?: () => readonly Suggestion[];
  /** It is reported unless one of them holds in the project; without a project it is not. */
  readonly unless?: readonly Condition[];
  /** The guard that makes this code correct. The finding is not reported, and `--why` names the guard. */
  readonly silencedBy?: Related | undefined;
  /** What it is about: of several findings of a rule about one thing only the first in the file is reported. */
  readonly about?: string;
  /** With `isAboutLocalStore`: the store, where the code names it. */
  readonly store?: string;
  /** Findings of a rule with the same cause in one file are shown as one. The others are its related places, and keep their edits. */
  readonly cause?: string;
  /** Findings of different rules in a file with the same `defect` are one. A comment or baseline for any of them silences it. */
  readonly defect?: string;
  /** The retired rule that used to report this finding. Settings, comments and baselines with that id apply to it. */
  readonly formerRule?: string;
  /** Inlined code has two places: the call and the wrapper. This is the one not shown. Comments and baselines may refer to either. */
  readonly alsoAt?: Range;
  /** Where this used to be reported. A baseline that has all of these places knows it. */
  readonly formerPlaces?: readonly { readonly path: string; readonly range: Range }[];
}

/** A finding in a file of the project that is not Elixir. */
export interface ProjectFinding extends Finding {
  /** Relative to the project's root, with `/`. */
  readonly path: string;
}

export interface Related {
  readonly message: string;
  readonly range: Range;
  /** Absent: the same file. */
  readonly path?: string;
}

export interface Fix {
  /** What it does, as the title of a `Label`: "Pass a timeout of 5 seconds". */
  readonly title: string;
  readonly edits: readonly TextEdit[];
  readonly safety?: Safety;
}

/**
 * What an edit does, which decides how it is offered.
 * - `fix`: it corrects a call or a formula, uses the store's atomic operation, or adds a local setting. It is complete.
 * - `template`: it needs a value or a failure branch that only the user knows.
 * - `lab`: it is too invasive to offer unproven, so only `race --fix` and `drill --fix` try it.
 */
export type EditClass = 'fix' | 'template' | 'lab';

/** An edit that a person chooses, and that `--fix` never applies. Write it with `edits/`; it is laid out before it is offered. */
export interface Suggestion extends Label {
  readonly class: EditClass;
  readonly edits: readonly SuggestedEdit[];
}

export interface SuggestedEdit extends TextEdit {
  /** Another file, relative to the project's root. Absent: the file of the finding. */
  readonly path?: string;
}
