/** Edits that add a child to the supervision tree of an application. */

import { childListOf, prependChildren } from '../../project/additions/child-list';
import { supervisorsOf } from '../../project/application';
import type { App, ProjectFacts } from '../../project/project';
import type { Conflict, SuggestedEdit } from '../rule';

export interface AddedChild {
  readonly edit: SuggestedEdit;
  /** Says what to check, if the place is only likely. */
  readonly conflicts: readonly Conflict[];
}

/** Prepends a child to an application's supervisor. `child` receives the namespace, such as `Shop` for `Shop.Application`. */
export function addChild(project: ProjectFacts, app: App | undefined, child: (namespace: string) => string): AddedChild | undefined {
  const files = supervisorsOf(project, app?.root ?? '').flatMap((path) => project.sources.at(path)?.facts() ?? []);
  const list = childListOf(files);
  if (!list) return undefined;
  const edit = prependChildren(list, [child(files[0]?.modules[0]?.name.replace(/\.Application$/, '') ?? '')]);
  return { edit: { ...edit, path: list.file.path }, conflicts: list.doubt ? [{ ...list.doubt, path: list.file.path }] : [] };
}
