import type { SnippetSetup } from '../../../design/code/snippets';

/** A snippet before it is converted to the format of VS Code. */
export interface Draft {
  readonly prefix: string;
  /** A few words, shown beside the prefix in the completion list. */
  readonly title: string;
  readonly description: string;
  /** Hex packages that the code calls. */
  readonly needs: readonly string[];
  /** Elixir with named tab stops: see `snippetBodyOf`. Configuration starts with `import Config`, which is not inserted. */
  readonly code: string;
  /** The file of design/code that the code comes from. */
  readonly template?: string;
  readonly setup?: SnippetSetup;
  /** Set for code that belongs only in migrations or in tests. */
  readonly folder?: 'migrations' | 'test';
}
