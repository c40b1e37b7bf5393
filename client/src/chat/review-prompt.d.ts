/** What the editor adds to the prompt of a review: which change or files to read, and what Netsplit knows of them. */
import type { FileContext } from '../../../core/workspace/protocol';
/** `base` is the commit at which the branch left the main branch. */
export type Change =
  | {
      readonly kind: 'uncommitted';
    }
  | {
      readonly kind: 'branch';
      readonly base: string;
    };
/** Returns undefined if the folder has no change, and rejects if git fails. */
export type FindChange = (folder: string) => Promise<Change | undefined>;
/** `folder` is for a workspace in which the assistant could take the wrong one. */
export declare function changeFacts(change: Change | undefined, folder?: string): string;
export declare const listFacts: (names: readonly string[]) => string;
interface FileNaming {
  /** The file's path, as the assistant should name it. */
  readonly name: string;
  /** Returns the name of a file, given its path below the URI `root`. */
  nameIn(root: string, path: string): string;
  readonly isInWorkspace: boolean;
}
export declare function fileFacts({ findings, project }: FileContext, { name, nameIn, isInWorkspace }: FileNaming): string;
