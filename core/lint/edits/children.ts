/** Edits that add a child to the supervision tree of an application. */

import { definitionOf } from '../../analysis/values/data-flow';
import { callsTo, type FileFacts, findFunction } from '../../elixir/facts';
import type { Expr, List } from '../../elixir/ir';
import type { ProjectFacts } from '../../project/project';
import { indentationAt, type Place, type Range } from '../../text/positions';
import type { SuggestedEdit } from '../rule';
import { insertAt } from './basic';
import { editIn } from './lists';

interface ChildList extends Place {
  /** The application's module. */
  readonly module: string;
  readonly first: Range | undefined;
}

/** Finds the literal list of children in each application's `start/2`. For `[…] ++ more`, that is the first list. */
function childListsIn(file: FileFacts): readonly ChildList[] {
  return file.modules.flatMap((module) => {
    const [start] = module.behaviours.includes('Application') ? (findFunction(module, 'start', 2)?.clauses ?? []) : [];
    const children = start && callsTo(file, ['Supervisor.start_link'], start)[0]?.args[0];
    const list = children && leadingList(file, children, 6);
    return list ? [{ module: module.name, path: file.path, range: list.range, first: list.items[0]?.range }] : [];
  });
}

function leadingList(file: FileFacts, e: Expr, steps: number): List | undefined {
  const value = definitionOf(file, e);
  if (value.kind === 'list') return value;
  if (steps === 0) return undefined;
  if (value.kind === 'binary' && value.operator === '++')
    return leadingList(file, value.left, steps - 1) ?? leadingList(file, value.right, steps - 1);
  const [first] = value.kind === 'call' && /^(?:reject|filter|flatten|concat)$/.test(value.name) ? value.args : [];
  return first && leadingList(file, first, steps - 1);
}

/** Prepends children to an application's supervisor. `children` receives the namespace, such as `Shop` for `Shop.Application`. */
export function addChildren(
  project: ProjectFacts,
  app: string | undefined,
  children: (namespace: string) => readonly string[],
): SuggestedEdit | undefined {
  const root = project.apps.find(({ name }) => name === app)?.root ?? '';
  const lists = project.code.gather([/Application\b(?!\.)/, 'Supervisor'], childListsIn);
  const [list, ...others] = lists.filter(({ path }) => path.startsWith(root === '' ? 'lib/' : `${root}/lib/`));
  if (!list || others.length > 0) return undefined;
  const added = children(list.module.replace(/\.Application$/, ''));
  return editIn(project, list.path, (text) => {
    const inside = list.range.start + 1;
    const { first } = list;
    if (!first) return insertAt(inside, added.join(', '));
    const line = text.slice(inside, first.start).includes('\n') && `\n${indentationAt(text, first.start)}`;
    return insertAt(inside, added.map((child) => (line ? `${line}${child},` : `${child}, `)).join(''));
  });
}
