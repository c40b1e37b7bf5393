/** Resolves the effective settings of a document, and creates a linter for it. */
import { URI } from 'vscode-uri';
import { isFetchedOrBuilt } from '../../../core/analysis/sources/file-role';
import type { FileFacts } from '../../../core/elixir/facts';
import { overrideWithSettings, withDefaults } from '../../../core/lint/configuration';
import type { Rule } from '../../../core/lint/rule';
import { manifestKindOf } from '../../../core/project/manifests';
import type { ProjectFacts } from '../../../core/project/project';
import { lineStarts, positionAt } from '../../../core/text/positions';
import { innermostFolderOf } from '../../../core/workspace/ancestor-lookup';
import { createLinter, type LintedFile } from '../../../core/workspace/linting';
import { pathWithin } from '../../../core/workspace/places';
import type { FileStatus, NotLinted } from '../../../core/workspace/protocol';
import type { FileSettings, Workspace } from '../../../core/workspace/workspace';
import type { CachedPass } from '../../../host/cache/passes';
import { isTooLarge } from '../files/open-files';
import type { Settings } from '../protocol/settings';
import { normalizedPathOf, uriOf } from '../protocol/uris';

/** Lints a text as the content of one fixed file: its current text, or the result of an edit. */
export type LintText = (text: string, expandFor?: ReadonlySet<string>) => LintedFile;

/** The linter of one file, with its settings and the state of its project. */
export interface FileLinter {
  readonly settings: FileSettings;
  readonly project: ProjectFacts | undefined;
  readonly lint: LintText;
  /** Parses a text as the file's content, without linting it. */
  factsOf(text: string): FileFacts;
}

export interface LintServiceOptions {
  readonly rules: readonly Rule[];
  readonly workspace: Workspace;
  settingsOf(uri: string): Promise<Settings>;
  /** Set if the caller requested the rules by id. Strict-only rules then run too, unless explicitly disabled. */
  readonly named?: boolean;
  /** Called when a project finishes loading after a lint has stopped waiting for it. */
  onLate(): void;
  /** The folders that are open. */
  folders(): readonly string[];
  log(message: string): void;
}

/** A document's effective settings, and the reason if it is not linted. A `foreign` file, such as a dependency, has no settings. */
export type DocumentSettings =
  | { readonly notLinted: 'foreign' }
  | {
      readonly notLinted?: Exclude<NotLinted, 'foreign'>;
      readonly uri: string;
      readonly editor: Settings;
      readonly settings: FileSettings;
    };

export interface LintService {
  /**
   * Returns the linter of a document, or undefined if linting is off, or the file is excluded or foreign. Unless `complete` is set, the file is
   * linted without project facts while a large project is still loading. With a `pass`, findings may come from the cache, and then
   * have no suggestions.
   */
  linterFor(standing: DocumentSettings, complete?: boolean, pass?: CachedPass): Promise<FileLinter | undefined>;
  documentSettingsOf(uri: string): Promise<DocumentSettings>;
  /**
   * Returns the syntax error or exceeded limit, if any, that prevents a full check of the text. Undefined for a text too large to lint at
   * all. `quickly` is as in `Linter`.
   */
  problemOf(settings: FileSettings, text: string, pass?: CachedPass, quickly?: boolean): FileStatus['problem'];
}

/** How long an interactive lint waits for the project to load before it lints the file alone. */
const projectWaitMs = 3000;

export function createLintService({ rules, workspace, settingsOf, named, onLate, folders, log }: LintServiceOptions): LintService {
  const { projects } = workspace;
  const linter = createLinter(rules, workspace);
  const reported = new Set<string>();
  const once = (message: string, key = message): void => {
    if (reported.has(key)) return;
    reported.add(key);
    log(message);
  };

  const late = new Set<string>();
  async function projectFactsWithTimeout(root: string): Promise<ProjectFacts | undefined> {
    if (late.has(root)) return undefined;
    const facts = projects.factsOf(root);
    let timer: ReturnType<typeof setTimeout> | undefined;
    const tired = new Promise<'tired'>((resolve) => {
      timer = setTimeout(resolve, projectWaitMs, 'tired');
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

  const documentSettingsOf: LintService['documentSettingsOf'] = async (spelled) => {
    const uri = URI.parse(spelled);
    const file = normalizedPathOf(uri);
    const folder = innermostFolderOf(folders(), file);
    if (!isUserSourceFile(uri, folder && pathWithin(folder, file), folders())) return { notLinted: 'foreign' };
    // Request the settings per folder, so that one request covers all of its files.
    const editor = await settingsOf(folder === undefined ? spelled : uriOf(folder).toString());
    const settings = await workspace.settingsOf(file, (configuration) => {
      const layered = withDefaults(configuration, { levels: editor.rules, profile: editor.profile });
      return named ? overrideWithSettings(layered, { levels: new Map(), profile: 'strict' }) : layered;
    });
    const notLinted = editor.enable ? (settings.isExcluded ? 'excluded' : undefined) : 'off';
    return { uri: spelled, editor, settings, ...(notLinted && { notLinted }) };
  };

  const linterFor: LintService['linterFor'] = async (standing, complete = false, pass) => {
    if (standing.notLinted || !standing.settings.subject) return undefined;
    const { uri: spelled, settings } = standing;
    const { root, path } = settings;
    const project = root === undefined ? undefined : await (complete ? projects.factsOf(root) : projectFactsWithTimeout(root));
    const lint: LintText = (text, expandFor) => {
      if (isTooLarge(text, path)) {
        once(`${spelled} is larger than ${manifestKindOf(path) === 'yaml' ? '500 kB' : '2 MiB'} and is not linted.`);
        return linter.lint(settings, '');
      }
      const linted = pass?.lint(settings, text) ?? linter.lint(settings, text, { project, expandFor });
      for (const { rule, error } of linted.result.failures) {
        const detail = error instanceof Error ? (error.stack ?? error.message) : error;
        once(
          `The rule ${rule.id} ${typeof error === 'string' ? 'did not finish' : 'failed'} on ${spelled}: ${detail}`,
          `${rule.id} ${spelled}`,
        );
      }
      return linted;
    };
    return { settings, project, lint, factsOf: (text) => linter.lint(settings, text, { candidates: [] }).facts() };
  };

  const problemOf: LintService['problemOf'] = (settings, text, pass, quickly) => {
    const problem = isTooLarge(text, settings.path) ? undefined : (pass ?? linter).problemOf(settings, text, quickly);
    return (
      problem && {
        ...positionAt(lineStarts(text), problem.at),
        cause: problem.cause,
        ...(problem.kind === 'template' && { template: true }),
      }
    );
  };

  return { linterFor, documentSettingsOf, problemOf };
}

/**
 * False for dependencies, build output, and virtual documents such as git revisions or output channels. `path` is relative to the open
 * folder, or undefined outside of one.
 */
function isUserSourceFile({ scheme }: URI, path: string | undefined, folders: readonly string[]): boolean {
  if (path !== undefined) return !isFetchedOrBuilt(path);
  return ['untitled', 'file', 'vscode-vfs'].includes(scheme) || folders.some((folder) => folder.startsWith(`${scheme}://`));
}
