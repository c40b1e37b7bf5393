/** What code generation reads of a project, and what it returns. Types only. */

import type { Database } from '../decide/project';
import type { Tested } from './tested';

export interface Code {
  /** The module of the thing, as the code names it: `Shop.SeatReservations`. Also where there are no files. */
  readonly module: string;
  /** The Ecto repo that the code uses, or would use: `Shop.Repo`. */
  readonly repo: string;
  /** The one piece that is shown comes first. */
  readonly files: readonly CodeFile[];
  /** What the supervision tree has to start, in this order. */
  readonly children?: readonly string[];
  /** Where there are no files: why none are needed, in one sentence. */
  readonly none?: string;
  /** There are no files only because the project has them, or because they belong in an application of its umbrella. */
  readonly exists?: true;
  /** The packages that the files need and that the project does not list. */
  readonly dependencies: readonly { readonly name: string; readonly requirement: string }[];
  /** Only the settings that the recipe adds, by the file that they go into. */
  readonly configuration: readonly { readonly path: string; readonly text: string }[];
  /** What the user must do by hand, and what could not be done: sentences with code in backticks. */
  readonly notes: readonly string[];
  /** Why the files must not be written: the project has one of their modules or tables elsewhere. It is among the notes too. */
  readonly refused?: string;
  /** Whether the recipe was run or only compiled; absent where there is no code. */
  readonly tested?: Tested;
}

export interface CodeFile {
  /** Relative to the project. */
  readonly path: string;
  /** The whole file. */
  readonly text: string;
  /** One sentence: what it is for. */
  readonly what: string;
  /** The file exists: this is an edit to look at. */
  readonly edit?: true;
}

/** The file that defines something, and a checksum of its text. */
export type Origin = readonly [path: string, checksum: number];

export interface Defined {
  readonly modules: Readonly<Record<string, Origin>>;
  readonly tables: Readonly<Record<string, Origin>>;
}

/** What the code builds on, read from the project; nothing of it is needed. Apart from `files` it is JSON. */
export interface ProjectFacts {
  /** The OTP application: `my_app`. */
  readonly app?: string;
  /** The namespace of its modules: `MyApp`. */
  readonly module?: string;
  /** The module of its Ecto repo: `MyApp.Repo`. */
  readonly repo?: string;
  /** What the repo's adapter says, or else the driver in mix.exs or mix.lock. */
  readonly database?: Database;
  /** The name of its `Phoenix.PubSub`. */
  readonly pubsub?: string;
  readonly phoenix?: boolean;
  /** The discovery that looks for nodes called `app@<ip>`, with its file. A node with a new address then has a new name. */
  readonly namedByAddress?: string;
  /** The root of an umbrella has no code of its own: this is the folder of its applications. */
  readonly appsPath?: string;
  /** Names of the packages that mix.exs lists. */
  readonly dependencies: readonly string[];
  /** Every package of mix.lock with its version, also those that other packages bring. Empty for one from Git without a version. */
  readonly locked?: Readonly<Record<string, string>>;
  /** `config`, unless this is an application of an umbrella. */
  readonly configFolder?: string;
  readonly migrationsFolder?: string;
  /** Paths of the application module and, after it, of the supervisors that it starts. */
  readonly supervisors?: readonly string[];
  /** The modules and tables that it has. */
  readonly defined?: Defined;
  /** When the project was read, in milliseconds since 1970: new migrations are dated by it. */
  readonly now?: number;
  /** Files that exist and that the code may want to extend, by path: `config/*.exs`, `lib/my_app/application.ex`. */
  readonly files: ReadonlyMap<string, string>;
}

/** How a project is read, by paths within it. */
export interface Reading {
  /** The text of a file; undefined where there is none. */
  read(path: string): Promise<string | undefined>;
  /** As `read`, for the many files that are only searched, where the host has a cheaper way. */
  peek?(path: string): Promise<string | undefined>;
  /** The names of the files and folders in a folder; none where there is no such folder. */
  list(path: string): Promise<readonly string[]>;
  readonly now: number;
}
