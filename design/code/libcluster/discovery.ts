/** The part of a recipe that starts libcluster: its plain supervisor, or a keeper around it for a strategy that crashes in an outage. */

import { type FileFacts, parentOf, textOf } from '../../../core/elixir/facts';
import { type Expr, isAlias, tupleItems, valueOfPair } from '../../../core/elixir/ir';
import { applyEdits, indentationAt } from '../../../core/text/positions';
import { namesOf } from '../names';
import type { Addition, InstallTarget, RecipeFile } from '../recipe';
import type { ProjectFacts } from '../types';
import keeper from './keeper.ex';

export const discoveryChild = '{Cluster.Supervisor, [Application.get_env(:libcluster, :topologies, []), [name: MyApp.Cluster]]}';

/** A module of the project may register its own name, so the supervisor does not take that name. */
export function discoveryChildFor(project: ProjectFacts): string {
  const isTaken = project.defined?.modules[`${namesOf(project).module}.Cluster`] !== undefined;
  return isTaken ? discoveryChild.replace('MyApp.Cluster', 'MyApp.Cluster.Discovery') : discoveryChild;
}

export const keeperModule = 'MyApp.ClusterKeeper';
/** It counts as started wherever `Cluster.Supervisor` is. */
export const keeperChild = `{${keeperModule}, child: ${discoveryChild}}`;
export const keeperPiece: RecipeFile = ['lib/my_app/cluster_keeper.ex', keeper, 'Restarts discovery when it fails.'];

/** This strategy was seen to stop the application in an outage. */
export const crashingStrategy = 'LibclusterPostgres.Strategy';

export const needsKeeper = (template: string): boolean => template.includes(`strategy: ${crashingStrategy}`);

/** Puts the project's plain `Cluster.Supervisor` under the keeper, with its arguments unchanged. Returns what is still to be added. */
export function addKeeper({ project, draft, starts, write }: InstallTarget): Pick<Addition, 'pieces' | 'children'> {
  if (!starts(discoveryChild)) return { pieces: [keeperPiece], children: [keeperChild] };
  const plain = (project.supervisors ?? []).flatMap((path) => draft.factsOf(path) ?? []).filter((file) => childSpecsIn(file).length > 0);
  const isKept = (file: FileFacts) => childSpecsIn(file).some((spec) => valueOfPair(parentOf(file, spec), 'child'));
  if (starts(keeperModule) || plain.some(isKept)) return { pieces: [], children: [] };
  for (const file of plain) {
    const edits = childSpecsIn(file).map((spec) => ({ range: spec.range, newText: underKeeper(file, spec, write(keeperModule)) }));
    draft.edit(file.path, applyEdits(file.text, edits), 'Starts libcluster under the keeper.');
  }
  if (plain.length === 0)
    draft.note(
      'code',
      'Your `Cluster.Supervisor` was not changed. If it is a permanent child, a crashing strategy stops the application: give it to the module of `libcluster-keeper` as `child:`.',
    );
  return { pieces: plain.length > 0 ? [keeperPiece] : [], children: [] };
}

/** Each `{Cluster.Supervisor, arguments}`. */
const childSpecsIn = ({ exprs }: FileFacts): readonly Expr[] => exprs.filter((e) => isAlias(tupleItems(e, 2)[0], 'Cluster.Supervisor'));

function underKeeper(file: FileFacts, { range }: Expr, module: string): string {
  const child = textOf(file, range);
  if (!child.includes('\n')) return `{${module}, child: ${child}}`;
  const newline = `\n${indentationAt(file.text, range.start)}`;
  return `{${module},${newline} child:${newline}   ${child.replace(/\n(?!\n)/g, '\n   ')}}`;
}
