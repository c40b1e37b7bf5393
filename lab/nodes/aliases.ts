/** What `Netsplit.Database.Aliases.read/0` reports. */
export interface Aliases {
  /** The root first, then the children of an umbrella. A task is its words. The root of an umbrella has no application. */
  readonly projects: readonly {
    readonly application: string | null;
    readonly aliases: Readonly<Record<string, readonly (readonly string[])[]>>;
  }[];
  /** The sources of the children and the dependencies: relative to the root, or absolute outside it. */
  readonly directories: Readonly<Record<string, string>>;
}
