/** Netsplit's extensions to the Language Server Protocol: the names and types that client and server share. */

import type { FindingFacts, RuleFacts } from '../lint/evidence';
import type { Formation } from '../project/formation/model';
import type { Surroundings } from '../project/surroundings';
import type { ReviewDocument } from '../review/document';

/** Request to the client: the entries of the directory `{ uri }`, or null when it cannot be read. Sent only where the client announced `files`. */
export const listDirectory = 'netsplit/listDirectory';

/** Request to the client: the text of the file `{ uri }`, or null when it cannot be read as text of at most 2 MiB. Sent only where the client announced `files`. */
export const readFile = 'netsplit/readFile';

/** The text of a file, or why it cannot be decoded. */
export type FileContent = string | { readonly reason: string };

export interface FileParams {
  readonly uri: string;
}

/** One entry of a directory; a symbolic link is `other`. */
export interface DirectoryEntry {
  readonly name: string;
  readonly kind: 'file' | 'directory' | 'other';
}

/** Command of the client: shows the page of the rule whose id is its first argument. A second one is the heading to open it at. */
export const explainCommand = 'netsplit.explainRule';

/** Command of the client: applies the fix of a finding; its argument is `FixArguments`. */
export const fixCommand = 'netsplit.applyFix';

export interface FixArguments {
  readonly uri: string;
  /** Where the finding begins. */
  readonly line: number;
  readonly character: number;
  /** The title of the code action to apply. */
  readonly title: string;
}

/**
 * Command of the client: changes a `.netsplit.json` and saves it; its argument is `ConfigureArguments`. Clients that lack the command get a
 * workspace edit instead.
 */
export const configureCommand = 'netsplit.configure';

/** A change to `.netsplit.json`. `disable` has the ids of the rules to turn off. */
export type ConfigurationChange = { readonly disable: readonly string[] } | { readonly cluster: true } | { readonly baseline: string };

export interface ConfigureArguments {
  /** The file may not exist yet. */
  readonly uri: string;
  readonly change: ConfigurationChange;
}

/** Command of the server: shows its argument as a message. Used to show a suggestion's caveat after its edit is applied. */
export const caveatCommand = 'netsplit.showCaveat';

/** Command of the server: says why a finding has no edit, and goes to the line that prevents one. Its argument is a `Remark`. */
export const whyNoEditCommand = 'netsplit.showWhyNoEdit';

/** A conflict of an edit, or the reason why a finding has no edit. */
export interface Remark {
  readonly message: string;
  /** `label` is the `path:line` to show. */
  readonly place?: {
    readonly uri: string;
    readonly range: Record<'start' | 'end', { readonly line: number; readonly character: number }>;
    readonly label: string;
  };
}

/** The `data` of a code action with conflicts, for a client with `previewsConflicts`. */
export interface ConflictData {
  readonly conflicts: readonly Required<Remark>[];
  /** A race file that can judge the edit, as the argument of `reproduceCommand`. */
  readonly race?: ReproduceArguments;
}

export const applyAnywayTitle = 'Apply Anyway';

/** Command of the client: runs and shows a scenario that comes with Netsplit; its argument is `SimulateArguments`. */
export const simulateCommand = 'netsplit.simulate';

export interface SimulateArguments {
  /** The scenario's name, as passed to `netsplit simulate`. */
  readonly preset: string;
}

/** Command of the client: opens the CAP design wizard; its argument is `DesignArguments`. */
export const designCommand = 'netsplit.design';

export interface DesignArguments {
  /** The values of `--kind` and `--name` in `netsplit decide`. */
  readonly answers: { readonly kind: string; readonly name?: string };
  /** URI of the folder with the `mix.exs`. */
  readonly project?: string;
}

/** Command of the client: writes a race file and opens it, without running it; its argument is `ReproduceArguments`. */
export const reproduceCommand = 'netsplit.reproduceRace';

/** Command of the client: writes a drill file, opens it, and runs it unless it has a placeholder; its argument is `ReproduceArguments`. */
export const drillFindingCommand = 'netsplit.runOnRealNodes';

/** A generated race or drill file, to be saved in `test/netsplit`. */
export interface LabFile {
  /** The file name, without a directory. Ends in `.race.exs` or `.drill.exs`. */
  readonly name: string;
  readonly text: string;
}

export type RaceFile = LabFile;

export interface ReproduceArguments extends LabFile {
  /** The URI of the file with the finding. */
  readonly uri: string;
}

/** Request to the server: the `ScriptOutline` of `{ text }`, a `mix.exs` or a config file. Null if it has a syntax error. */
export const scriptOutlineRequest = 'netsplit/scriptOutline';

export interface ScriptOutline {
  readonly appsPath: string | undefined;
  readonly configPath: string | undefined;
  readonly dependencies: readonly string[];
  readonly startsApplication: boolean;
  readonly namesRepo: boolean;
  /** The kinds of file in `test/netsplit` that `mix test` would warn about. */
  readonly unignored: readonly ('race' | 'drill')[];
}

/** Request to the server: the races in `{ text }`, a race file, which is only parsed. Answered with `RacesInFile`. */
export const racesInFile = 'netsplit/racesInFile';

/** A race or a drill in its file. Lines count from 0. */
export interface RaceOrDrillDeclaration {
  readonly name: string;
  readonly line: number;
  readonly endLine: number;
}

export interface RacesInFile {
  readonly races: readonly RaceOrDrillDeclaration[];
  /** Whether the file has a syntax error, so races may be missing. */
  readonly isBroken: boolean;
}

/** Request to the server: the drills in `{ text }`, a drill file, which is only parsed. Answered with `DrillsInFile`. */
export const drillsInFile = 'netsplit/drillsInFile';

export interface DrillsInFile {
  readonly drills: readonly RaceOrDrillDeclaration[];
  /** Whether the file has a syntax error, so drills may be missing. */
  readonly isBroken: boolean;
}

/**
 * Extends `textDocument/diagnostic` and `textDocument/codeAction` to include baselined findings, so that a failed race or drill can offer
 * their fix.
 */
export interface BaselineParams {
  readonly includeBaseline?: boolean;
  /** Only for code actions. Without it, a project that is still loading is left out. */
  readonly waitsForProject?: boolean;
}

/** The server's `initializationOptions`. All are optional, so that any editor can start it. */
export interface InitializationOptions {
  /** The URI of the folder with the rule documentation. Defaults to the pages next to the server. */
  readonly pages?: string;
  /** The commands above that the client implements. Actions that need any other are not offered. */
  readonly commands?: readonly string[];
  /** Whether the client runs `command:` links to `explainCommand` and `fixCommand`. */
  readonly commandLinks?: boolean;
  /** Whether the client shows the `ConflictData` of a code action before it applies the edit. */
  readonly previewsConflicts?: boolean;
  /** Whether the client handles the `listDirectory` and `readFile` requests. */
  readonly files?: boolean;
  /** The `netsplit` settings, for clients that do not support `workspace/configuration`. */
  readonly settings?: unknown;
}

/** Request to the server: returns the `FileStatus` of the file `{ uri }`. */
export const fileStatus = 'netsplit/fileStatus';

/** The lint status of a file, for the status bar. */
export interface FileStatus {
  /** Why the file is not linted: turned off in the settings, excluded in `.netsplit.json`, a dependency or build output, or over 2 MiB. */
  readonly notLinted?: NotLinted | 'tooLarge';
  /** The URI of the `.netsplit.json` that applies to the file. */
  readonly configuration?: string;
  /** The number of errors in that configuration. While there are any, its last valid version applies. */
  readonly configurationErrors?: number;
  /** Whether the project has more than `netsplit.maxFiles` files, so rules that need the whole project report nothing. */
  readonly projectTooLarge?: boolean;
  /** Set once the default scan of the file's project has begun, or if another scan could not fully check one of its files. */
  readonly project?: ProjectStatus;
  /** How long linting the latest text took, in milliseconds. */
  readonly took?: number;
  /** Set while the latest text has not been linted, so the findings shown may be outdated. */
  readonly pending?: true;
  /** Ids of the rules that did not finish, so that findings of theirs may be missing. */
  readonly unfinished?: readonly string[];
  /** The syntax error or limit that prevents a full check; line and column count from 1. `template` marks a file not meant to be valid. */
  readonly problem?: { readonly line: number; readonly column: number; readonly cause: string; readonly template?: true };
}

/** The outcome of the last scan of a project. */
export interface ProjectStatus {
  /** `checking` lasts until the first scan ends. With `maxFiles`, files or rules were left out. */
  readonly state: 'checking' | 'checked' | 'maxFiles';
  readonly files: number;
  readonly errors: number;
  readonly warnings: number;
  readonly unchecked: readonly UncheckedFile[];
}

/** A file whose findings may be missing: it cannot be read or parsed in full, or a rule did not finish. Lines count from 1. */
export interface UncheckedFile {
  readonly uri: string;
  readonly line: number;
  readonly cause: string;
}

/** Notification to the server, with `TabsParams`: the files of all tabs. Each counts as open for its project, even if it is no document. */
export const tabsChanged = 'netsplit/tabsChanged';

export interface TabsParams {
  readonly uris: readonly string[];
}

/** Notification to the server: no tab shows the file `{ uri }`, so it counts as closed until its diagnostics are pulled again. */
export const tabClosed = 'netsplit/tabClosed';

export type NotLinted = 'off' | 'excluded' | 'foreign';

/**
 * Request to the server, with `{}`: lint every file of the workspace, and keep the findings up to date. Returns a `WorkspaceSummary` once
 * the findings are sent. The client must support pulling workspace diagnostics. An optional `workDoneToken` receives the progress, and
 * cancelling the request stops the run.
 */
export const lintWorkspace = 'netsplit/lintWorkspace';

export interface WorkspaceSummary {
  readonly files: number;
  readonly findings: number;
  /** Whether every file was linted, or the run was stopped by the user or the file limit. */
  readonly ended: 'complete' | 'cancelled' | 'maxFiles';
  /** Absent if there are none. */
  readonly unchecked?: readonly UncheckedFile[];
}

/** Request to the server: returns the `ProjectReview` (cluster review) of the project that contains the file `{ uri }`. */
export const reviewOfProject = 'netsplit/review';

/** A review, with paths relative to `root`. Otherwise `none` gives the reason: no Mix project, or more than `netsplit.maxFiles` files. */
export type ProjectReview =
  | {
      readonly name: string;
      readonly root: string;
      readonly review: ReviewDocument;
      /** The whole review as Markdown, with its places as links. */
      readonly markdown: string;
    }
  | { readonly none: 'noProject' | 'tooLarge' };

/** Request to the server: returns the `FileContext` of the file `{ uri }`, for the prompt that reviews it. */
export const fileContextRequest = 'netsplit/fileContext';

export interface FileContext {
  /** Absent if the file is not linted, or only in part and without a finding. Lines count from 1. */
  readonly findings?: readonly { readonly rule: string; readonly message: string; readonly line: number }[];
  /** Absent without a Mix project, or if it is too large. Paths are relative to the URI `root`. */
  readonly project?: Surroundings & { readonly root: string };
}

/** LSP document filters for the files that the server lints: Elixir, notebooks and possible deployment manifests. */
export const lintedDocuments = [
  { language: 'elixir' },
  { pattern: '**/*.livemd' },
  { pattern: '**/*.{yml,yaml,YML,YAML,Yml,Yaml}' },
  { pattern: '**/{vm.args,env.sh}*' },
  { pattern: '**/rel/**' },
  { pattern: '**/*[fF][lL][yY]*.{toml,TOML}' },
  { pattern: '**/{Dockerfile,dockerfile,DockerFile,DOCKERFILE,Containerfile,containerfile}*' },
  { pattern: '**/*.{Dockerfile,dockerfile,Containerfile,containerfile}' },
] as const;

/** Request to the server: returns the descriptions and findings of selected rules. `EvidenceParams` → `Evidence`. */
export const evidenceRequest = 'netsplit/evidence';

export interface EvidenceParams {
  /** Rule ids. Unknown ids are ignored, and rules that are off by default run as well. */
  readonly rules: readonly string[];
  /** The URIs to lint. Defaults to every Elixir file in the open folders. */
  readonly files?: readonly string[];
}

export interface Evidence {
  readonly rules: readonly RuleFacts[];
  /** At most 200. */
  readonly findings: readonly (Omit<FindingFacts, 'rule'> & { readonly rule: string; readonly uri: string })[];
}

/** Request to the server: calls a function of `design/show/planner.ts`. `{ call }` → its result, both as text. */
export const planRequest = 'netsplit/plan';

/** Request to the server: returns the facts about a file's project that a diagnosis needs. `ClusterFactsParams` → `ClusterFacts`. */
export const clusterFactsRequest = 'netsplit/clusterFacts';

export interface ClusterFactsParams extends FileParams {
  /** Ids of the rules to run on its files. */
  readonly rules: readonly string[];
}

/** How a project forms its cluster, with the requested findings. Paths are relative to the URI `root`. `none` is as in `ProjectReview`. */
export type ClusterFacts =
  | {
      readonly name: string;
      readonly root: string;
      readonly formation: Formation;
      /** Maps the placeholder names in the symptom catalogue to the project's own: `MyApp.Repo` → `Shop.Repo`. */
      readonly names: Readonly<Record<string, string>>;
      readonly evidence: Evidence;
    }
  | { readonly none: 'noProject' | 'tooLarge' };

/**
 * The legend of `textDocument/semanticTokens/full`. The server does not advertise this capability, so that editors keep their own
 * highlighting. The extension sends the request when no other extension has a grammar for Elixir.
 */
export const semanticTokenTypes = [
  'class',
  'comment',
  'decorator',
  'enumMember',
  'function',
  'keyword',
  'number',
  'string',
  'variable',
] as const;
