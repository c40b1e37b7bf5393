export interface Snippet {
    readonly title: string;
    readonly prefix: string;
    readonly body: readonly string[];
    readonly description: string;
    readonly include?: readonly string[];
    readonly exclude?: readonly string[];
}
export declare const snippets: readonly Snippet[];
export declare function snippet(prefix: string): Snippet;
/** What VS Code inserts into a file. `typed` maps the default of a tab stop to what the user types over it. */
export declare function expand({ body }: Snippet, file: string, typed?: Readonly<Record<string, string>>): string;
export declare function indent(text: string, spaces: number): string;
/** A snippet as the only content of a file where it is offered, once for each option of its choices. No two files share a module. */
export declare function filesOf(one: Snippet): readonly {
    readonly path: string;
    readonly text: string;
}[];
