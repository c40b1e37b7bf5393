/** Plans the code of the wizard and the snippets for the editor, which has no parser. */
import { URI, Utils } from 'vscode-uri';
import type { Extract } from '../../../core/elixir/extract';
import { type FileSystem, textOf } from '../../../core/workspace/files';
import { releaseSetupAt } from '../../../core/workspace/wizard';
import type { Workspace } from '../../../core/workspace/workspace';
import { unread } from '../../../design/code/deployment/existing';
import { projectFacts } from '../../../design/code/project';
import { useParser } from '../../../design/code/syntax';
import type { ProjectFacts } from '../../../design/code/types';
import { fromWire, toWire } from '../../../design/shared/wire';
import { type Planner, type ProjectQuery, planner } from '../../../design/show/planner';
import { normalizedPathOf } from '../protocol/uris';

/** `call` is the name of one of the planner's functions, followed by its arguments. */
export async function answerPlan(call: string, workspace: Workspace, files: FileSystem, extract: Extract): Promise<string> {
  useParser(extract);
  const [name, ...args] = fromWire<[keyof Planner, ...never[]]>(call);
  const all: Planner = { ...planner, project: (query) => projectAt(query, workspace, files) };
  if (!Object.hasOwn(all, name)) throw new Error(`The planner has no ${name}.`);
  return toWire(await Reflect.apply(all[name], undefined, args));
}

function projectAt({ uri, scope, unsaved }: ProjectQuery, workspace: Workspace, files: FileSystem): Promise<ProjectFacts> {
  const root = URI.parse(uri);
  const placeOf = (path: string) => normalizedPathOf(Utils.joinPath(root, path));
  const texts = new Map([...unsaved].map(([document, text]) => [normalizedPathOf(URI.parse(document)), text]));
  return projectFacts({
    now: Date.now(),
    async setup() {
      const setup = await releaseSetupAt(workspace, normalizedPathOf(root));
      return scope === 'whole' ? setup : { ...unread, application: setup?.application };
    },
    read: async (path) => texts.get(placeOf(path)) ?? textOf(files, placeOf(path)),
    async list(path) {
      const entries = scope === 'whole' || (scope === 'migrations' && path.endsWith('/migrations')) ? await files.list(placeOf(path)) : [];
      return 'kind' in entries ? [] : entries.map(({ name }) => name);
    },
  });
}
