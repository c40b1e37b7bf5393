/** Edits that add a child to the supervision tree of an application. */

import { type FileFacts, findFunction } from '../../elixir/facts';
import { type ChildList, childListIn, prependChildren } from '../../project/additions/child-list';
import type { ProjectFacts } from '../../project/project';
import type { Conflict, SuggestedEdit } from '../rule';

const applicationsIn = ({ path, modules }: FileFacts): readonly { readonly path: string; readonly module: string }[] =>
  modules.flatMap((one) => (one.behaviours.includes('Application') && findFunction(one, 'start', 2) ? { path, module: one.name } : []));

function childrenOf(project: ProjectFacts, app: string | undefined): (ChildList & { readonly module: string }) | undefined {
  const root = project.apps.find(({ name }) => name === app)?.root ?? '';
  const [list, other] = project.code.gather([/Application\b(?!\.)/, 'Supervisor'], applicationsIn).flatMap(({ path, module }) => {
    const file = path.startsWith(root === '' ? 'lib/' : `${root}/lib/`) ? project.sources.at(path)?.facts() : undefined;
    const found = file && childListIn(file);
    return found ? { ...found, module } : [];
  });
  return other ? undefined : list;
}

/** Prepends children to an application's supervisor. `children` receives the namespace, such as `Shop` for `Shop.Application`. */
export function addChildren(
  project: ProjectFacts,
  app: string | undefined,
  children: (namespace: string) => readonly string[],
): SuggestedEdit | undefined {
  const list = childrenOf(project, app);
  return list && { ...prependChildren(list, children(list.module.replace(/\.Application$/, ''))), path: list.file.path };
}

/** The conflict of `addChildren`, if its place is only likely. */
export function childConflictsOf(project: ProjectFacts, app: string | undefined): readonly Conflict[] {
  const list = childrenOf(project, app);
  return list?.doubt ? [{ ...list.doubt, path: list.file.path }] : [];
}
