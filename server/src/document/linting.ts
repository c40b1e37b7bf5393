/** What holds for a document, with the editor's settings, and the linter for its place. */
import { URI } from 'vscode-uri';
import { isFetchedOrBuilt } from '../../../core/analysis/sources/file-role';
import { withAsked, withDefaults } from '../../../core/lint/configuration';
import type { Rule } from '../../../core/lint/rule';
import { kindOf } from '../../../core/project/manifests';
import type { ProjectFacts } from '../../../core/project/project';
import { lineStarts, positionAt } from '../../../core/text/positions';
import { innermost } from '../../../core/workspace/around';
import { createLinter, type Linted } from '../../../core/workspace/linting';
import { pathWithin } from '../../../core/workspace/places';
import type { FileStatus, NotLinted } from '../../../core/workspace/protocol';
import type { FileSettings, Workspace } from '../../../core/workspace/workspace';
import { isTooLarge } from '../files/open-files';
import type { Settings } from '../protocol/settings';
import { placeOf, uriOf } from '../protocol/uris';

/** Lints any text that could stand in one place: the document's, and what it would be after a fix. */
export type LintText = (text: string, expandFor?: ReadonlySet<string>) => Linted;

export interface LintingOptions {
  readonly rules: readonly Rule[];
  readonly workspace: Workspace;
  settingsOf(uri: string): Promise<Settings>;
  /** The rules are asked for by name: those that are off by default run as well, unless somebody turned them off. */
  readonly named?: boolean;
  /** A project has been read for which a linter did not wait. */
  onLate(): void;
  /** The folders that are open. */
  folders(): readonly string[];
  log(message: string): void;
}

/** What holds for a document, whatever its text. Of a file that is not the user's own nothing else is known. */
export type Standing =
  | { readonly notLinted: 'foreign' }
  | { readonly notLinted?: Exclude<NotLinted, 'foreign'>; readonly editor: Settings; readonly settings: FileSettings };

export interface Linting {
  /**
   * Makes the linter of a place; undefined where nothing is linted: turned off, excluded, not the user's own file. While a large project is read
   * for the first time, a linter that need not be `complete` looks at the file alone.
   */
  linterAt(uri: string, complete?: boolean): Promise<LintText | undefined>;
  standingOf(uri: string): Promise<Standing>;
  /** The syntax error or the limit that keeps a text from being checked in full. */
  problemOf(settings: FileSettings, text: string): FileStatus['problem'];
}

/** Milliseconds that somebody who looks at a file waits for its project. */
const patience = 3000;

export function createLinting({ rules, workspace, settingsOf, named, onLate, folders, log }: LintingOptions): Linting {
  const { projects } = workspace;
  const linter = createLinter(rules, workspace);
  const reported = new Set<string>();
  const once = (message: string, key = message): void => {
    if (reported.has(key)) return;
    reported.add(key);
    log(message);
  };

  const late = new Set<string>();
  async function soon(root: string): Promise<ProjectFacts | undefined> {
    if (late.has(root)) return undefined;
    const facts = projects.factsOf(root);
    let timer: ReturnType<typeof setTimeout> | undefined;
    const tired = new Promise<'tired'>((resolve) => {
      timer = setTimeout(resolve, patience, 'tired');
    });
    const first = await Promise.race([facts, tired]);
    clearTimeout(timer);
    if (first !== 'tired') return first;
    const arrived = (): void => {
      if (late.delete(root)) onLate();
    };
    late.add(root);
    facts.then(arrived, arrived);
    return undefined;
  }

  const standingOf: Linting['standingOf'] = async (spelled) => {
    const uri = URI.parse(spelled);
    const file = placeOf(uri);
    const folder = innermost(folders(), file);
    if (!isOwn(uri, folder && pathWithin(folder, file), folders())) return { notLinted: 'foreign' };
    // The editor's settings are those of a folder: one question for all of its files.
    const editor = await settingsOf(folder === undefined ? spelled : uriOf(folder).toString());
    const settings = await workspace.settingsOf(file, (configuration) => {
      const layered = withDefaults(configuration, { levels: editor.rules, profile: editor.profile });
      return named ? withAsked(layered, { levels: new Map(), profile: 'strict' }) : layered;
    });
    const notLinted = editor.enable ? (settings.isExcluded ? 'excluded' : undefined) : 'off';
    return { editor, settings, ...(notLinted && { notLinted }) };
  };

  const linterAt: Linting['linterAt'] = async (spelled, complete = false) => {
    const standing = await standingOf(spelled);
    if (standing.notLinted || !standing.settings.subject) return undefined;
    const { settings } = standing;
    const { root, path } = settings;
    const project = root === undefined ? undefined : await (complete ? projects.factsOf(root) : soon(root));
    return (text, expandFor) => {
      if (isTooLarge(text, path)) {
        once(`${spelled} is larger than ${kindOf(path) === 'yaml' ? '500 kB' : '2 MiB'} and is not linted.`);
        return linter.lint(settings, '', undefined);
      }
      const linted = linter.lint(settings, text, project, undefined, undefined, expandFor);
      for (const { rule, error } of linted.result.failures) {
        const detail = error instanceof Error ? (error.stack ?? error.message) : error;
        once(`The rule ${rule.id} failed on ${spelled}: ${detail}`, `${rule.id} ${spelled}`);
      }
      return linted;
    };
  };

  const problemOf: Linting['problemOf'] = (settings, text) => {
    const problem = isTooLarge(text, settings.path) ? undefined : linter.problemOf(settings, text);
    return (
      problem && {
        ...positionAt(lineStarts(text), problem.at),
        cause: problem.cause,
        ...(problem.kind === 'template' && { template: true }),
      }
    );
  };

  return { linterAt, standingOf, problemOf };
}

/**
 * Whether a file is the user's own: neither fetched nor built, nor a revision or an output that an editor shows as a document of another scheme.
 * `path` leads there from the folder that is open.
 */
function isOwn({ scheme }: URI, path: string | undefined, folders: readonly string[]): boolean {
  if (path !== undefined) return !isFetchedOrBuilt(path);
  return ['untitled', 'file', 'vscode-vfs'].includes(scheme) || folders.some((folder) => folder.startsWith(`${scheme}://`));
}
