/** Plans the code of the wizard and the snippets for the editor, which has no parser. */

import { URI, Utils } from 'vscode-uri';
import type { Extract } from '../../../core/elixir/extract';
import { loadLayout } from '../../../core/elixir/layout/layout';
import { rules } from '../../../core/rules/index';
import { type FileSystem, textOf } from '../../../core/workspace/files';
import { applicationIn, outlookAt, releaseSetupAt } from '../../../core/workspace/wizard';
import type { Workspace } from '../../../core/workspace/workspace';
import { knownNamesIn } from '../../../design/code/known-names';
import { projectFacts } from '../../../design/code/project';
import { useParser } from '../../../design/code/syntax';
import type { ProjectFacts } from '../../../design/code/types';
import { fromWire, toWire } from '../../../design/shared/wire';
import { type Planner, planner } from '../../../design/show/planner';
import type { OverlayFileSystem } from '../files/open-files';
import { normalizedPathOf } from '../protocol/uris';

/** `call` is the name of one of the planner's functions, followed by its arguments. */
export async function answerPlan(call: string, workspace: Workspace, files: OverlayFileSystem, extract: Extract): Promise<string> {
  useParser({ extract, layout: await loadLayout() });
  const [name, ...args] = fromWire<[keyof Planner, ...never[]]>(call);
  const all: Planner = {
    ...planner,
    project: (uri, unsaved) => projectAt(URI.parse(uri), unsaved, workspace, files),
    async names(uri, document, project, open) {
      const { sources = [] } = (uri && (await applicationIn(workspace, pathOf(uri)))) || {};
      const rankOf = (path: string) => open.findIndex((one) => one.endsWith(`/${path}`));
      const ranked = [...sources].sort(([a], [b]) => rankOf(b) - rankOf(a));
      const production = ranked.flatMap(([, source]) => (source.role === 'production' ? source : []));
      return knownNamesIn(document, project, production);
    },
    setup: (uri, changed) => releaseSetupAt(workspace, pathOf(uri), changed),
    outlook: (uri, changed) => outlookAt(workspace, rules, pathOf(uri), changed, files.yieldIfDue),
  };
  if (!Object.hasOwn(all, name)) throw new Error(`The planner has no ${name}.`);
  return toWire((await Reflect.apply(all[name], undefined, args)) ?? null);
}

const pathOf = (uri: string): string => normalizedPathOf(URI.parse(uri));

async function projectAt(root: URI, unsaved: ReadonlyMap<string, string>, workspace: Workspace, files: FileSystem): Promise<ProjectFacts> {
  const placeOf = (...parts: string[]) => normalizedPathOf(Utils.joinPath(root, ...parts));
  const texts = new Map([...unsaved].map(([document, text]) => [pathOf(document), text]));
  const list = async (...parts: string[]) => {
    const entries = await files.list(placeOf(...parts));
    return 'kind' in entries ? [] : entries.map(({ name }) => name);
  };
  const factsAt = async (folder: string) =>
    projectFacts({
      now: Date.now(),
      application: await applicationIn(workspace, placeOf(folder)),
      setup: await releaseSetupAt(workspace, placeOf(folder)),
      read: async (path) => texts.get(placeOf(folder, path)) ?? textOf(files, placeOf(folder, path)),
      list: (path) => list(folder, path),
    });
  const project = await factsAt('.');
  const { appsPath } = project;
  const folders = appsPath === undefined ? [] : (await list(appsPath)).map((name) => `${appsPath}/${name}`).sort();
  const all = await Promise.all(folders.map(async (folder) => ({ folder, project: await factsAt(folder) })));
  return { ...project, applications: all.filter((one) => one.project.app !== undefined) };
}
