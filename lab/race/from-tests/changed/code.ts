/** What changed in the repository, and what `Netsplit.Reach` says of the project's code. Types only. */

export interface Changes {
  /** As the user wrote it. */
  readonly since: string;
  /** The merge base. */
  readonly commit: string;
  /** New, edited and deleted files, by absolute path. `before` is the former text of an Elixir file. */
  readonly files: readonly { readonly file: string; readonly before?: string }[];
  /** All Elixir files of the repository, by absolute path. */
  readonly sources: readonly string[];
}

/** A call through a variable. What is `null` is not known. */
export interface Dynamic {
  readonly name: string | null;
  readonly arity: number | null;
}

interface References {
  /** Each is a module and a function. */
  readonly calls: readonly (readonly [string, string])[];
  /** Calls without a module. In a source file also attributes: `@limit`. */
  readonly locals: readonly string[];
  /** The modules that it uses as values. */
  readonly mentions: readonly string[];
  /** As Elixir prints them: `:buy`. */
  readonly atoms: readonly string[];
  readonly dynamic: readonly Dynamic[];
}

/** All arities of one name. */
export interface CompiledFunction extends References {
  readonly name: string;
  /** Those that are exported. */
  readonly arities: readonly number[];
  /** The modules of which it calls a function whose name is computed. */
  readonly applies: readonly string[];
  /** Whether it attaches a telemetry handler, or is part of a migration. */
  readonly isAmbient: boolean;
}

export interface CompiledModule {
  readonly name: string;
  readonly path: string;
  /** `web` is a controller, a LiveView, a component, a channel or a plug. */
  readonly kind: 'router' | 'endpoint' | 'web' | 'struct' | 'plain';
  readonly hasBehaviour: boolean;
  /** The type for which it implements a protocol. */
  readonly implements: string | null;
  /** Other files that it was compiled from, such as templates. */
  readonly resources: readonly string[];
  /** Of a router, or the sockets of an endpoint. */
  readonly routes: readonly { readonly path: string; readonly modules: readonly string[]; readonly takesForms: boolean }[];
  readonly functions: readonly CompiledFunction[];
}

/** A form in a source file. Its modules are named as written, so maybe by an alias. */
export interface Unit extends References {
  /** Empty outside a module. */
  readonly module: string;
  /** Empty for a form of the module's body. */
  readonly name: string;
  readonly kind: 'public' | 'private' | 'attribute' | 'test' | 'body';
  readonly digest: string;
  readonly lines: readonly [number, number];
  /** In a path, `*` is a part of one segment and `**` the rest; `null` is any path, and `form` the action of a form. Unless it `isSure`, the call may be no request. */
  readonly requests: readonly { readonly path: string | null; readonly isSure: boolean }[];
}

export interface Names {
  /** Each is a short name and what it stands for. */
  readonly aliases: readonly (readonly [string, string])[];
  readonly imports: readonly string[];
}

export interface SourceFile {
  readonly path: string;
  readonly units: readonly Unit[];
  readonly names: Names;
  /** Those in a `quote`, which other files get. */
  readonly quoted: Names;
  /** It cannot be parsed. */
  readonly isBroken: boolean;
}

/** Paths are relative to the project's root. */
export interface ProjectCode {
  readonly modules: readonly CompiledModule[];
  /** The sources of the modules, the tests, and the other scripts beside them. */
  readonly files: readonly SourceFile[];
  /** The changed ones as they were. */
  readonly former: readonly SourceFile[];
  /** The files that `mix test` runs. */
  readonly tests: readonly string[];
  /** The settings that name modules of the project. `isOwn`: it is not that of a dependency. */
  readonly configured: readonly { readonly isOwn: boolean; readonly key: string; readonly modules: readonly string[] }[];
  /** The modules that start the applications. */
  readonly starts: readonly string[];
}
