/**
 * The types for writing a lint rule. A `Rule` declares `Triggers` that select files, and a `check` function that yields `Finding`s. A
 * finding can have a `Fix`, which `--fix` applies, and `Suggestion`s, which a person picks.
 */
import type { Condition } from '../analysis/conditions';
import type { FileFacts, Mfa } from '../elixir/facts';
import type { ProjectContext, ProjectFacts } from '../project/project';
import type { Label } from '../text/labels';
import type { Range, TextEdit } from '../text/positions';

export type Severity = 'error' | 'warning' | 'info' | 'hint';

/** The guarantee that the reported code puts at risk. */
export type Category = 'consistency' | 'availability' | 'partition-tolerance' | 'time' | 'correctness' | 'security';

/**
 * A safe fix keeps the meaning of working code, so it never makes ignored configuration or a dead clause live. An unsafe fix may change
 * behaviour, and needs review.
 */
export type Safety = 'safe' | 'unsafe';

/** A use case of the design wizard, as passed to `netsplit decide --kind`. */
export type DesignKind =
  'leader' | 'entity' | 'job' | 'lock' | 'session' | 'files' | 'cache' | 'data' | 'rate-limit' | 'configuration' | 'messaging';

/** A lint rule. Its rationale and examples are in `docs/rules/ID.md`. */
export interface Rule {
  /**
   * A kebab-case name for the reported pattern. Also used for the rule's file and page, as `Diagnostic.code`, and in settings and
   * suppression comments.
   */
  readonly id: string;
  /** One sentence that states what is wrong, without explaining why. */
  readonly summary: string;
  readonly category: Category;
  /** Set this if a different design may solve the problem. The editor's *Design this…* action opens the wizard at this use case. */
  readonly designKind?: DesignKind;
  /** The default severity of the rule's findings. `severity.ts` describes how it is adjusted. */
  readonly severity: Severity;
  /** The rule is off unless the user chooses the strict profile or gives the rule a severity. */
  readonly strict?: true;
  /**
   * The problem needs more than one node. If the project shows no sign of a cluster, errors and warnings are lowered to `info`, with a note
   * of their severity in a cluster.
   */
  readonly onlyInCluster?: true;
  /**
   * The rule reports that a store exists on one node only. A comment that marks the store as intentionally local suppresses it too: see
   * `local-on-purpose.ts`.
   */
  readonly isAboutLocalStore?: true;
  /** Ids of more specific rules. If one of them reports overlapping code or the same line, this rule's finding is dropped. */
  readonly yieldsTo?: readonly string[];
  /** If another rule reports the same `Finding.defect` with equal severity, that rule's finding is shown instead. */
  readonly isFallback?: true;
  /** The default safety of the rule's fixes. Omit it if the rule has no fixes. */
  readonly fixable?: Safety;
  /** Set this if some findings have suggestions. */
  readonly hasSuggestions?: true;
  /**
   * Why a finding has no edit, unless its own `whyNoEdit` says so: the decision that its cure needs, or the shapes that the rule's edit is
   * limited to. One sentence.
   */
  readonly whyNoEdit?: string;
  readonly triggers: Triggers;
  /**
   * Set this if the rule follows calls through function summaries. `check` then gets the file as written; by default it gets a copy in
   * which wrappers are inlined.
   */
  readonly readsSummaries?: true;
  /** Set this if the rule uses `Context.previous`. With `--changed-since`, the files that trigger it are not cached. */
  readonly readsPrevious?: true;
  /**
   * Shows a finding in inlined code at the wrapper's or constant's definition, if that is in the same file. The default is the call site.
   */
  readonly reportsAtOrigin?: true;
  /** For rules that check suppression comments: the rule runs after all others, and receives `context.suppressions`. */
  readonly last?: true;
  /** Yields the findings in one Elixir file. The linter applies suppression comments and severities afterwards. */
  check(file: FileFacts, context: Context): Iterable<Finding>;
  /** Checks the project's non-Elixir files, such as `vm.args` or a Dockerfile. Runs once per project. */
  checkProject?(project: ProjectFacts): Iterable<ProjectFinding>;
}

/**
 * Cheap tests on a file's text that decide whether the rule runs, so that most files need no parsing. At least one entry of `calls`,
 * `words` or `parts` must occur. `pattern` and `when`, if given, must match as well.
 */
export interface Triggers {
  /** Functions that the file may call: `:rpc.call`, `GenServer.multi_call/3`, or `:ra.*` for any function of a module. */
  readonly calls?: readonly Mfa[];
  /** Whole identifiers, attribute names, atoms or keys, such as `monitor_nodes` or `libcluster`. */
  readonly words?: readonly string[];
  /** Lower-case substrings of identifiers, matched in any case: `quorum` matches `has_quorum?`. */
  readonly parts?: readonly string[];
  /** The triggers for `checkProject`: one of these words must occur in a non-Elixir file. */
  readonly manifestWords?: readonly string[];
  /** Patterns that must all match too, for when the words alone are too common. Do not use the `g` flag. */
  readonly pattern?: RegExp | readonly RegExp[];
  /** An extra condition that needs the project. If it returns false, the rule skips the file. Ignored when there is no project. */
  when?(file: UnparsedFile, project: ProjectFacts): boolean;
  /**
   * For findings that have no word in common: the rule runs on all Elixir files of a project that meets this condition, so `when` must
   * reject such a project. Few projects should meet it, since all their files are parsed.
   */
  everyFileIf?(project: ProjectFacts): boolean;
}

/** The view of a file that `Triggers.when` gets, before the file is parsed. */
export interface UnparsedFile {
  readonly text: string;
  /**
   * Whether some function of the file may reach code that matches each of `words`, directly or through calls. `from` names the functions to
   * start at, and `hops` limits the call depth.
   */
  reaches(words: readonly RegExp[], limits?: { readonly from?: readonly string[]; readonly hops?: number }): boolean;
}

/** The information that `check` gets in addition to the file. */
export interface Context extends ProjectContext {
  /** The project at the `--changed-since` revision: the old version that runs alongside this one during a deployment. */
  readonly previous?: ProjectFacts;
  /** The file's suppression comments in source order. Only set for rules with `last`. */
  readonly suppressions?: readonly Suppression[];
}

/** A `# netsplit:disable-…` comment, and whether it suppressed anything. */
export interface Suppression {
  /** The range of the whole comment. */
  readonly range: Range;
  /** The justification after `--`. */
  readonly reason?: string;
  /** The rules that the comment names. Empty if it is malformed. */
  readonly rules: readonly SuppressedRule[];
  /** Set if the comment is malformed, in which case it suppresses nothing. */
  readonly error?: SuppressionError;
}

export interface SuppressedRule {
  readonly id: string;
  readonly range: Range;
  /** Whether this id suppressed a finding. `undecided` means that the rule did not run, or could not check the file completely. */
  readonly effect: 'used' | 'unused' | 'undecided' | 'unknown rule';
  /** For an unknown id, the most similar known one. */
  readonly nearest?: string;
}

export interface SuppressionError {
  readonly message: string;
  readonly range: Range;
  /** The corrected text for `range`, if known. */
  readonly instead?: string;
}

/**
 * The evidence for a finding about a library's API, from weakest to strongest:
 * - `absent`: a name is missing from the library's table in `core/libraries`.
 * - `known-mistake`: the code fails in every version that the table describes.
 * - `misspelling`: a name is a typo of one in the table.
 */
export type Basis = 'absent' | 'known-mistake' | 'misspelling';

/** One problem that a rule reports, at `range` in the checked file. */
export interface Finding {
  readonly range: Range;
  /** States what goes wrong, in the user's terms, and then what to do about it. */
  readonly message: string;
  /** Overrides the rule's default severity. A severity that the user has configured still wins. */
  readonly severity?: Severity;
  /** Decides whether the finding is reported for library versions that our tables do not describe. See `coverage.ts`. */
  readonly basis?: Basis;
  /** Overrides the rule's `onlyInCluster`. */
  readonly onlyInCluster?: boolean;
  /** Overrides the rule's `designKind`. */
  readonly designKind?: DesignKind;
  /** Reports the finding only in the strict profile. Use it for findings that are correct but rarely worth acting on. */
  readonly strict?: boolean;
  readonly related?: readonly RelatedPlace[];
  readonly fix?: Fix;
  /** Builds the suggestions, best first. Called on demand, after `check` has returned. */
  readonly suggestions?: () => readonly Suggestion[];
  /** Says why the finding has no edit. Called on demand, if it has none. Undefined leaves the answer to the rule's `whyNoEdit`. */
  readonly whyNoEdit?: () => NoEditReason | undefined;
  /** Conditions on the rest of the project. The finding is dropped if any of them holds, or if there is no project to check them in. */
  readonly unless?: readonly Condition[];
  /** The guard that makes this code correct. The finding is not reported, and `--why` names the guard. */
  readonly silencedBy?: RelatedPlace | undefined;
  /** A key for the finding's subject. If a rule yields several findings with the same key in a file, only the first is reported. */
  readonly about?: string;
  /** For rules with `isAboutLocalStore`: the store's kind and name, such as `Cachex :plans`, if known. */
  readonly store?: string;
  /**
   * A key that groups one rule's findings in a file. A group is shown as one finding, with the others as related places that keep their
   * edits.
   */
  readonly cause?: string;
  /** Like `cause`, for several files of a project. One edit, at the first related place, corrects them all. */
  readonly sharedFault?: string;
  /**
   * A key shared by different rules that detect the same problem in a file. Only one rule's findings are shown, and a suppression comment
   * or baseline entry for any of the rules applies to all.
   */
  readonly defect?: string;
  /** The id of a merged rule that this finding also has. Settings, comments and baselines with that id apply to it. */
  readonly formerRule?: string;
  /**
   * A finding in inlined code has two locations: the call site and the wrapper. This is the one that is not `range`. Suppression comments
   * and baselines may refer to either.
   */
  readonly alsoAt?: Range;
  /** Locations at which earlier releases reported this finding. A baseline that lists all of them still covers it. */
  readonly formerPlaces?: readonly { readonly path: string; readonly range: Range }[];
}

/** A finding in a file of the project that is not Elixir. */
export interface ProjectFinding extends Finding {
  /** The file's path relative to the project's root, with `/` separators. */
  readonly path: string;
}

/** A secondary location that helps to explain a finding, such as the write that follows a stale read. */
export interface RelatedPlace {
  readonly message: string;
  readonly range: Range;
  /** The file that `range` is in. Defaults to the finding's file. */
  readonly path?: string;
  /** Set if the finding's advice is to change this place, and not its own. */
  readonly isToEdit?: true;
  /** Set for a place in a file that git ignores. Reports do not quote its line. */
  readonly isIgnored?: true;
}

/** Why a finding has no edit, in one sentence, with the code that prevents an edit if there is any. */
export interface NoEditReason {
  readonly message: string;
  readonly range?: Range;
  /** The file that `range` is in. Defaults to the finding's file. */
  readonly path?: string;
}

/** A line that the user must check or change for an edit to be right. */
export interface Conflict {
  /** Says what to do there. */
  readonly message: string;
  /** A range in the text before the edit. */
  readonly range: Range;
  /** The file that `range` is in. Defaults to the finding's file. */
  readonly path?: string;
  /** The id of a rule that reports this line after the edit. The gate accepts its new findings. */
  readonly remainsAs?: string;
  /** Set if a passing run says nothing about this line, as with slow work under a lock. The lab then does not try the edit. */
  readonly needsReview?: true;
}

/** An automatic correction in the finding's file. It is applied as written, without reformatting. */
export interface Fix {
  /** An imperative title, as in `Label`: "Pass a timeout of 5 seconds". */
  readonly title: string;
  readonly edits: readonly TextEdit[];
  /** Overrides the rule's `fixable`. */
  readonly safety?: Safety;
}

/**
 * The class of a suggestion, which decides how it is offered.
 * - `fix`: complete as it is. It corrects a call or a formula, uses the store's atomic operation, or adds a local setting.
 * - `template`: needs a value or a failure branch that only the user can supply.
 */
export type EditClass = 'fix' | 'template';

/**
 * An edit that a person picks, and that `check --fix` never applies. Build it with the helpers in `edits/`; it is formatted automatically.
 */
export interface Suggestion extends Label {
  readonly class: EditClass;
  readonly edits: readonly SuggestedEdit[];
  /** If there are any, the edit is applied only after the user has accepted them. */
  readonly conflicts?: readonly Conflict[];
}

export interface SuggestedEdit extends TextEdit {
  /** The file to edit, relative to the project's root. Defaults to the finding's file. */
  readonly path?: string;
  /** The edit creates the file at `path`, with `newText` as its content. It never replaces a file. */
  readonly createsFile?: true;
}
