/** Input and output types of code generation. */

import type { ElixirPin, ReleaseSetup } from '../../core/libraries/release-setup';
import type { ApplicationOutline } from '../../core/project/application';
import type { Database } from '../decide/project';
import type { Platform } from '../decide/questions';
import type { DeploymentNeeds, RequirementResult } from './requirements/types';

export interface GeneratedCode {
  /** The name of the main generated module, such as `Shop.SeatReservations`. Set even if there are no files. */
  readonly module: string;
  /** The Ecto repo that the code uses, or would use: `Shop.Repo`. */
  readonly repo: string;
  /** The first file is the one shown to the user. */
  readonly files: readonly CodeFile[];
  /** Child specs that the supervision tree must start, in this order. */
  readonly children?: readonly string[];
  /** Set if the edits start the children after those that they use, and before the endpoint. */
  readonly isSupervised?: true;
  /** The flags that the drill among `files` needs. */
  readonly drillFlags?: readonly string[] | undefined;
  /** Explains why there are no files. */
  readonly none?: string | undefined;
  /** Set if `files` is empty because the load is beyond the code's limit. */
  readonly withheld?: true;
  /** Set if `files` is empty only because the project already has everything, or because it is an umbrella root. */
  readonly exists?: true;
  /** The packages that the files need and that the project does not list. */
  readonly dependencies: readonly { readonly name: string; readonly requirement: string }[];
  /** Only the settings that the recipe adds, by the file that they go into. */
  readonly configuration: readonly { readonly path: string; readonly text: string }[];
  /** Manual steps, and edits that could not be made: sentences with code in backticks. */
  readonly notes: readonly Step[];
  /** Lines for Elixir code that is never edited, such as the user's own topology. `text` has only the new lines, and `what` says what to do with them. */
  readonly manual?: readonly CodeFile[];
  /** Edits whose place is only likely: the whole text of each file, with its other edits. They apply only if the user accepts `conflicts`. */
  readonly proposals?: readonly CodeFile[];
  readonly conflicts?: readonly PlanConflict[];
  /** Why the files must not be written: the project has one of their modules or tables, or too old an Elixir. Repeated in `notes`. */
  readonly refused?: string;
  /** Set if the design's name is that of a module or table of the project. `text` is repeated in `notes`. `free` is a name to use instead. */
  readonly naming?: { readonly text: string; readonly free?: string };
  /** Says that the project's settings are for another number of members than the answers, and stay so. Repeated in `notes`. */
  readonly keptMembers?: string;
  /** Set if the code needs connected nodes. */
  readonly needsMesh?: true;
  /** What such code requires of the deployment. */
  readonly needs?: DeploymentNeeds;
  /** The result for each of `needs`. It ignores the deployment files until the host calls `withRequirements`. */
  readonly requirements?: readonly RequirementResult[];
  /** What to do before any requirement that starts a second node. */
  readonly caution?: string | undefined;
  /** The shell command that runs doctor's probe on a node. */
  readonly probe?: string | undefined;
  /** Why that command fails until a file is corrected. */
  readonly probeFault?: string | undefined;
  /** The deployment files that no result takes into account. */
  readonly unusedPaths?: readonly string[];
  /** Whether the recipe was run or only compiled; absent where there is no code. */
  readonly tested?: TestCoverage;
}

/**
 * When a step is due:
 * - `packages`: first, since it fetches them.
 * - `code`: before the code runs anywhere.
 * - `drill`: only to keep the drill file.
 * - `boot`, `deploy`: before a deploy. Without a step of the first kind, the release does not boot.
 * - `running`: once the nodes run.
 */
export type StepKind = 'packages' | 'code' | 'drill' | 'boot' | 'deploy' | 'running';

export interface Step {
  readonly kind: StepKind;
  readonly text: string;
  /** The environment variable that the step sets. A recipe's step is left out if a file supplies that. */
  readonly variable?: string;
}

export interface CodeFile {
  /** Relative to the project. */
  readonly path: string;
  /** The whole file. */
  readonly text: string;
  /** The file's purpose, in one sentence. */
  readonly what: string;
  /** Set if this is an edit to an existing file, for the user to review. */
  readonly edit?: true;
}

/** A line that the user must check for an edit to be right. */
export interface PlanConflict {
  readonly path: string;
  /** Zero-based, in the text before any edit. */
  readonly line: number;
  readonly message: string;
}

export interface DeploymentFacts extends ReleaseSetup {
  /** The folder in which the release is built: empty, or `../../` in an umbrella. */
  readonly root: string;
  /** The path of `env.sh.eex`, whether or not it exists. */
  readonly script: string;
  readonly platform?: Platform | undefined;
}

/** The file that defines something, and a checksum of its text. */
export type DefinitionSite = readonly [path: string, checksum: number];

export interface DefinedNames {
  readonly modules: Readonly<Record<string, DefinitionSite>>;
  readonly tables: Readonly<Record<string, DefinitionSite>>;
}

/** Facts about the project that code generation adapts to. Any may be missing or empty. Serializable as JSON, except for `files`. */
export interface ProjectFacts extends Partial<Omit<ApplicationOutline, 'sources' | 'modulesOf'>> {
  /** The OTP application: `my_app`. */
  readonly app?: string;
  /** The namespace of its modules: `MyApp`. */
  readonly module?: string;
  /** The module of its Ecto repo: `MyApp.Repo`. */
  readonly repo?: string;
  /** Set if `ecto_repos` is computed, and no file in the usual place defines the repo. */
  readonly hasUnknownRepo?: true;
  /** Derived from the repo's adapter, or else from the driver in mix.exs or mix.lock. */
  readonly database?: Database;
  /** The name of its `Phoenix.PubSub`. */
  readonly pubsub?: string;
  /** Set if core has not read this project, as while the server is down. Its dependencies, children and nodes are then unknown. */
  readonly isUnread?: true;
  /** Set if the configuration imports a file that may have further options of Oban. */
  readonly mayImportOban?: true;
  /** The discovery strategy and its file, if it names nodes `app@<ip>`. A node's name then changes with its address. */
  readonly namedByAddress?: string;
  /** The same, for a discovery that no file turns on. A platform's secret still may. */
  readonly idleByAddress?: string;
  /** Set if its configuration or supervisors have a discovery for production. */
  readonly hasDiscovery?: true;
  /** Set if it has a discovery, and no file turns one on. */
  readonly isDiscoveryIdle?: true;
  /** The number of nodes that the review states, or the members of a generated store if they are more. */
  readonly nodes?: number;
  /** Where that number is, as a phrase. */
  readonly nodesSource?: string;
  /** The number that the review states, if it is too small to design for. */
  readonly fewerNodes?: { readonly count: number; readonly source: string };
  readonly elixirPins?: readonly ElixirPin[];
  readonly deployment?: DeploymentFacts;
  /** `apps_path`, set only at an umbrella root, which has no code of its own. */
  readonly appsPath?: string;
  /** The applications below `appsPath`. Only the editor reads them. */
  readonly applications?: readonly Application[];
  /** Names of the packages that mix.exs lists. */
  readonly dependencies: readonly string[];
  /** The version of every package in mix.lock, including transitive ones. An empty string for a Git dependency without a version. */
  readonly locked?: Readonly<Record<string, string>>;
  /** The folder of `config_path` in mix.exs, which an umbrella's applications set. Defaults to `config`. */
  readonly configFolder?: string;
  /** The release's `runtime_config_path`, if mix.exs sets one. `false` if that does not tell which file the release loads. */
  readonly runtimeConfigPath?: string | false;
  readonly migrationsFolder?: string;
  /** The modules and tables that the project already defines. */
  readonly defined?: DefinedNames;
  /** When the project was read, in milliseconds since 1970: new migrations are dated by it. */
  readonly now?: number;
  /** The text of existing files that generation inspects or extends, by path. Most migrations are listed with empty text. */
  readonly files: ReadonlyMap<string, string>;
}

export interface Application {
  /** Relative to the document's project: `apps/shop` in an umbrella, and otherwise `.`. */
  readonly folder: string;
  readonly project: ProjectFacts;
}

/** File access to a project, with paths relative to its root. */
export interface MixProjectReader {
  /** The text of a file; undefined where there is none. */
  read(path: string): Promise<string | undefined>;
  /** The names of the files and folders in a folder; none where there is no such folder. */
  list(path: string): Promise<readonly string[]>;
  /** Core's reading of the application. Without it, nothing is known of dependencies, children or modules. */
  readonly application?: ApplicationOutline | undefined;
  /** Core's reading of the workloads, the discovery and the number of nodes. */
  readonly setup?: ReleaseSetup | undefined;
  readonly now: number;
}

export interface TestCoverage {
  /**
   * - `nodes`: CI runs the recipe on real Erlang nodes.
   * - `library`: it is run against its real library or server.
   * - `postgres`: CI runs it against PostgreSQL.
   * - `compiled`: none of these, or its service is untested.
   */
  readonly level: 'nodes' | 'library' | 'postgres' | 'compiled';
  /** Keep it short: it appears on the first screen. */
  readonly text: string;
}
