/** Types for the changes in the repository, and for the analysis of the project's code by `Netsplit.Reach`. */

export interface Changes {
  /** The git ref as the user typed it. */
  readonly since: string;
  /** The merge base. */
  readonly commit: string;
  /** New, edited and deleted files, by absolute path. `before` is the former text of an Elixir file. */
  readonly files: readonly { readonly file: string; readonly before?: string }[];
  /** All Elixir files of the repository, by absolute path. */
  readonly sources: readonly string[];
}

/**
 * A call whose module is not known statically, such as `mod.run(x)` or the callback that handles a message. `null` means that the name or
 * arity is unknown too.
 */
export interface DynamicCall {
  readonly name: string | null;
  readonly arity: number | null;
}

interface References {
  /** Remote calls, as `[module, function]`. */
  readonly calls: readonly (readonly [string, string])[];
  /** Unqualified calls. For a source file, also the attributes read, such as `@limit`. */
  readonly locals: readonly string[];
  /** The modules that the code uses as values. */
  readonly mentions: readonly string[];
  /**
   * The atoms in the code other than module names, as Elixir prints them: `:buy`. Empty for a compiled function that neither mentions a
   * module nor calls `Application`.
   */
  readonly atoms: readonly string[];
  readonly dynamic: readonly DynamicCall[];
}

/** A function of a compiled module, with all its arities merged. */
export interface CompiledFunction extends References {
  readonly name: string;
  /** The exported arities. */
  readonly arities: readonly number[];
  /** The modules on which the function makes a call with a computed function name. */
  readonly applies: readonly string[];
  /** Whether the function attaches a telemetry handler or calls `Ecto.Migration`, and so can affect code that never calls it. */
  readonly isAmbient: boolean;
}

export interface CompiledModule {
  readonly name: string;
  readonly path: string;
  /** `web` is a controller, LiveView, component, channel or plug, or any other module that calls `Plug.Conn`. */
  readonly kind: 'router' | 'endpoint' | 'web' | 'struct' | 'plain';
  readonly hasBehaviour: boolean;
  /** For a protocol implementation, the type that it is for. */
  readonly implements: string | null;
  /** The module's `@external_resource` files, such as templates. */
  readonly resources: readonly string[];
  /** The routes of a router, or the sockets of an endpoint. */
  readonly routes: readonly { readonly path: string; readonly modules: readonly string[]; readonly takesForms: boolean }[];
  readonly functions: readonly CompiledFunction[];
}

/** A definition, test or other top-level form in a source file. The module names that it references may be unexpanded aliases. */
export interface SourceUnit extends References {
  /** The enclosing module. Empty outside any module. */
  readonly module: string;
  /** Empty if `kind` is `body`. */
  readonly name: string;
  readonly kind: 'public' | 'private' | 'attribute' | 'test' | 'body';
  readonly digest: string;
  readonly lines: readonly [number, number];
  /**
   * The HTTP requests that the code makes. In `path`, `*` matches within one segment and `**` matches the rest; `null` is any path, and
   * `form` is a form's action. If `isSure` is false, the call may not be a request at all.
   */
  readonly requests: readonly { readonly path: string | null; readonly isSure: boolean }[];
}

export interface AliasesAndImports {
  /** Pairs of `[alias, full name]`. */
  readonly aliases: readonly (readonly [string, string])[];
  readonly imports: readonly string[];
}

export interface SourceFile {
  readonly path: string;
  readonly units: readonly SourceUnit[];
  readonly names: AliasesAndImports;
  /** The aliases and imports inside a `quote`, which macros inject into other files. */
  readonly quoted: AliasesAndImports;
  /** Whether the file failed to parse. */
  readonly isBroken: boolean;
}

/** Paths are relative to the project's root. */
export interface ProjectCode {
  readonly modules: readonly CompiledModule[];
  /** The parsed source files of the compiled modules, and the Elixir files in the test directories. */
  readonly files: readonly SourceFile[];
  /** The previous versions of the changed files. */
  readonly former: readonly SourceFile[];
  /** The files that `mix test` runs. */
  readonly tests: readonly string[];
  /** The config entries that name project modules. `isOwn` is false for an entry that configures a dependency. */
  readonly configured: readonly { readonly isOwn: boolean; readonly key: string; readonly modules: readonly string[] }[];
  /** The modules that start the applications. */
  readonly starts: readonly string[];
}
