/** What client and server agree on beside the Language Server Protocol. Plain types and names. */

import type { FindingFacts, RuleFacts } from '../lint/evidence';
import type { Formation } from '../project/formation/model';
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
  /** Of the code action. */
  readonly title: string;
}

/** Command of the client: changes a `.netsplit.json` and saves it; its argument is `ConfigureArguments`. A client without it gets an edit. */
export const configureCommand = 'netsplit.configure';

/** `disable` is the id of a rule. */
export type ConfigurationChange = { readonly disable: string } | { readonly cluster: true } | { readonly baseline: string };

export interface ConfigureArguments {
  /** The file may not exist yet. */
  readonly uri: string;
  readonly change: ConfigurationChange;
}

/** Command of the server: shows its argument as a message. It follows the edit of a suggestion that has a caveat. */
export const caveatCommand = 'netsplit.showCaveat';

/** Command of the client: runs and shows a scenario that comes with Netsplit; its argument is `SimulateArguments`. */
export const simulateCommand = 'netsplit.simulate';

export interface SimulateArguments {
  /** As `netsplit simulate` calls it. */
  readonly preset: string;
}

/** Command of the client: opens the CAP design wizard; its argument is `DesignArguments`. */
export const designCommand = 'netsplit.design';

export interface DesignArguments {
  /** As `netsplit decide` takes them with `--kind` and `--name`. */
  readonly answers: { readonly kind: string; readonly name?: string };
  /** URI of the folder with the `mix.exs`. */
  readonly project?: string;
}

/** Command of the client: writes a race file and opens it, without running it; its argument is `ReproduceArguments`. */
export const reproduceCommand = 'netsplit.reproduceRace';

/** Command of the client: writes a drill file, opens it, and runs it unless it has a placeholder; its argument is `ReproduceArguments`. */
export const drillFindingCommand = 'netsplit.runOnRealNodes';

/** A file for `test/netsplit`. */
export interface LabFile {
  /** Without a directory. It ends in `.race.exs` or `.drill.exs`. */
  readonly name: string;
  readonly text: string;
}

export type RaceFile = LabFile;

export interface ReproduceArguments extends LabFile {
  /** Of the file with the finding. */
  readonly uri: string;
}

/** Request to the server: the races in `{ text }`, a race file, which is only parsed. Answered with `RacesInFile`. */
export const racesInFile = 'netsplit/racesInFile';

/** A race or a drill in its file. Lines count from 0. */
export interface Declaration {
  readonly name: string;
  readonly line: number;
  readonly endLine: number;
}

export interface RacesInFile {
  readonly races: readonly Declaration[];
  /** It has a syntax error, so races may be missing. */
  readonly isBroken: boolean;
}

/** Request to the server: the drills in `{ text }`, a drill file, which is only parsed. Answered with `DrillsInFile`. */
export const drillsInFile = 'netsplit/drillsInFile';

export interface DrillsInFile {
  readonly drills: readonly Declaration[];
  /** It has a syntax error, so drills may be missing. */
  readonly isBroken: boolean;
}

/** Extends `textDocument/diagnostic` and `textDocument/codeAction`: a failed race or drill offers the fix of its cause, even if the baseline hides that. */
export interface BaselineParams {
  readonly includeBaseline?: boolean;
}

/** `initializationOptions`: all of them are optional, so that any editor can start the server without. */
export interface InitializationOptions {
  /** URI of the folder with the rules' pages; else the pages beside the server. */
  readonly pages?: string;
  /** Which of the commands above the client has: actions that need another one are not offered. */
  readonly commands?: readonly string[];
  /** Links to `command:` URIs run `explainCommand` and `fixCommand`. */
  readonly commandLinks?: boolean;
  /** The client answers `listDirectory` and `readFile`. */
  readonly files?: boolean;
  /** What `workspace/configuration` would answer for the section `netsplit`, for clients without it. */
  readonly settings?: unknown;
}

/** Request to the server: what holds for the file `{ uri }`; answered with a `FileStatus`. */
export const fileStatus = 'netsplit/fileStatus';

/** What a status bar says about a file beside its findings. */
export interface FileStatus {
  /** Why it has no findings whatever it says: turned off in the settings, excluded in `.netsplit.json`, fetched or built, over 2 MiB. */
  readonly notLinted?: NotLinted | 'tooLarge';
  /** URI of the `.netsplit.json` that holds for it. */
  readonly configuration?: string;
  /** How many errors that file has: as long as there are any, what it said before holds. */
  readonly configurationErrors?: number;
  /** Its project has more than `netsplit.maxFiles` files, so that rules which have to know all of them are silent. */
  readonly projectTooLarge?: boolean;
  /** Milliseconds that its newest text took. */
  readonly took?: number;
  /** Its newest text has not been linted yet, so that what is shown may be old. */
  readonly pending?: true;
  /** Ids of the rules that did not finish, so that findings of theirs may be missing. */
  readonly unfinished?: readonly string[];
  /** The syntax error or limit that keeps it from being checked in full; line and column count from 1. A `template` is not meant to be valid. */
  readonly problem?: { readonly line: number; readonly column: number; readonly cause: string; readonly template?: true };
}

export type NotLinted = 'off' | 'excluded' | 'foreign';

/**
 * Request to the server, with `{}`: lint every file of the workspace now, and keep their findings up to date from then on. Answered with a `WorkspaceSummary`
 * when all of them were sent as diagnostics of the workspace; needs a client that pulls those.
 */
export const lintWorkspace = 'netsplit/lintWorkspace';

export interface WorkspaceSummary {
  readonly files: number;
  readonly findings: number;
  /** Whether it saw every file, or was ended: by the user, by the number of files that are allowed, by the time that it took. */
  readonly ended: 'complete' | 'cancelled' | 'maxFiles' | 'time';
}

/** Request to the server: what the cluster of the project is that the file `{ uri }` belongs to; answered with a `ProjectReview`. */
export const reviewOfProject = 'netsplit/review';

/** A review, whose paths are relative to `root`; or why there is none: there is no Mix project, or one with more than `netsplit.maxFiles` files. */
export type ProjectReview =
  | {
      readonly name: string;
      readonly root: string;
      readonly review: ReviewDocument;
      /** The whole review as Markdown, with its places as links. */
      readonly markdown: string;
    }
  | { readonly none: 'noProject' | 'tooLarge' };

/** The documents that the server looks at, as filters of the protocol: Elixir, and what may be a manifest of a project. */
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

/** Request to the server: what a few rules find, and what they say, for a gotcha or an investigation. `EvidenceParams` → `Evidence`. */
export const evidence = 'netsplit/evidence';

export interface EvidenceParams {
  /** Ids; those that no rule has are left out of the answer. Rules that are off until asked for run as well. */
  readonly rules: readonly string[];
  /** URIs; every Elixir file of the open folders where absent. */
  readonly files?: readonly string[];
}

export interface Evidence {
  readonly rules: readonly RuleFacts[];
  /** At most 200. */
  readonly findings: readonly (Omit<FindingFacts, 'rule'> & { readonly rule: string; readonly uri: string })[];
}

/** Request to the server: what a diagnosis needs of the project that a file belongs to. `ClusterFactsParams` → `ClusterFacts`. */
export const clusterFacts = 'netsplit/clusterFacts';

export interface ClusterFactsParams extends FileParams {
  /** Ids of the rules to run on its files. */
  readonly rules: readonly string[];
}

/** Paths are relative to the URI `root`. `none` is as in `ProjectReview`. */
export type ClusterFacts =
  | {
      readonly name: string;
      readonly root: string;
      readonly formation: Formation;
      /** The project's names for those in the catalogue of symptoms: `MyApp.Repo` → `Shop.Repo`. */
      readonly names: Readonly<Record<string, string>>;
      readonly evidence: Evidence;
    }
  | { readonly none: 'noProject' | 'tooLarge' };

/**
 * The legend of `textDocument/semanticTokens/full`. The server answers that request but does not announce it, so no editor asks by itself and
 * paints over its own colours. The extension asks when no other extension has a grammar for Elixir.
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
