/** Decides whether a result is out of date, from the times at which its project's files changed. */
import { isFetchedOrBuilt } from '../../../core/analysis/sources/file-role';

/** What a result was computed from. */
export interface Basis<Root = unknown> {
  /** The folders of its projects. */
  readonly roots: readonly Root[];
  /** When the files were read, in milliseconds since 1970. */
  readonly at: number;
  /** `run`: the saved code, as the lab copies it. `analysis`: the code and the deployment files, with unsaved text. */
  readonly kind: 'run' | 'analysis';
}

/** The last changes to a file or folder since the window opened. */
export interface FileHistory {
  readonly editedAt?: number;
  readonly savedAt?: number;
  readonly createdAt?: number;
  readonly deletedAt?: number | undefined;
}

const codePattern = /\.(?:exs?|[hl]?eex|[ehxy]rl|sql)$|(?:^|\/)(?:mix\.lock|\.netsplit\.json)$/;
const deploymentPattern = /\.(?:ya?ml|toml|sh|env|args|tf|hcl|nomad|service)$|(?:docker|container|proc)file[^/]*$/i;
const sourceFolderPattern = /^(?:apps|lib|config|src|test)(?:\/[^.]*)?$/;

export const isGenerated = (path: string): boolean => isFetchedOrBuilt(path) || /(?:^|\/)(?:\.[^/]+|node_modules)\//.test(path);

/** `unsaved` has the paths of the files with unsaved text. All paths are relative to a root. */
export function whyOutdatedIn(
  { at, kind }: Basis,
  files: readonly (FileHistory & { readonly path: string })[],
  unsaved: readonly string[],
): string | undefined {
  const isRead = (path: string) => !isGenerated(path) && (codePattern.test(path) || (kind === 'analysis' && deploymentPattern.test(path)));
  const [deleted] = files.filter(({ path, deletedAt = 0 }) => deletedAt > at && (isRead(path) || sourceFolderPattern.test(path)));
  if (deleted) return `${deleted.path} was deleted since.`;
  const [edited] = files.filter(({ path, editedAt = 0, savedAt = 0, createdAt = 0 }) => {
    // Saving a failure as a race file or a drill file changes nothing that has run.
    const isNewLabFile = createdAt > at && /(?:^|\/)test\/netsplit\//.test(path);
    return isRead(path) && !isNewLabFile && Math.max(savedAt, kind === 'analysis' ? editedAt : 0) > at;
  });
  if (edited) return `${edited.path} has changed since.`;
  const [typed] = kind === 'run' ? unsaved.filter(isRead) : [];
  return typed && `The run did not have the unsaved changes in ${typed}.`;
}
