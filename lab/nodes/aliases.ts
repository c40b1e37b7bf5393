/** The project's Mix aliases, as returned by `Netsplit.Database.Aliases.read/0`. */
export interface Aliases {
  /**
   * The root project, then the umbrella's children. Each task of an alias is split into words. `application` is `null` for an umbrella
   * root.
   */
  readonly projects: readonly {
    readonly application: string | null;
    readonly aliases: Readonly<Record<string, readonly (readonly string[])[]>>;
    /** The direct dependencies. `isTooling` marks those that are only for `dev` or `test`. */
    readonly dependencies?: readonly { readonly name: string; readonly isTooling: boolean }[];
  }[];
  /** The names of the Mix tasks that the project defines. */
  readonly ownTasks?: readonly string[];
  /** The source directory of each umbrella child and dependency: relative to the project root, or absolute if outside it. */
  readonly directories: Readonly<Record<string, string>>;
}
