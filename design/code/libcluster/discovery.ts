/** The part of a recipe that starts libcluster: its plain supervisor, or a keeper around it for a strategy that crashes in an outage. */

import { applyEdits, indentationAt, type Range } from '../../../core/text/positions';
import { namesOf } from '../names';
import type { Addition, InstallTarget, RecipeFile } from '../recipe';
import { listAt, maskLiterals, slice } from '../source';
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

/** Whether the code has a topology whose strategy was seen to stop the application in an outage. */
export const needsKeeper = (code: string): boolean => /\bstrategy:\s+(?:Elixir\.)?LibclusterPostgres\.Strategy\b/.test(maskLiterals(code));

/** Puts the project's plain `Cluster.Supervisor` under the keeper, with its arguments unchanged. Returns what is still to be added. */
export function addKeeper({ project, draft, starts, write }: InstallTarget): Pick<Addition, 'pieces' | 'children'> {
  if (!starts(discoveryChild)) return { pieces: [keeperPiece], children: [keeperChild] };
  const sources = (project.supervisors ?? []).map((path) => ({ path, text: draft.read(path) ?? '' }));
  const isKept = starts(keeperModule) || sources.some(({ text }) => /\bchild:\s+\{\s*Cluster\.Supervisor,/.test(maskLiterals(text)));
  if (isKept) return { pieces: [], children: [] };
  const plain = sources.filter(({ text }) => childSpecsIn(text).length > 0);
  for (const { path, text } of plain) {
    const edits = childSpecsIn(text).map((range) => ({ range, newText: underKeeper(text, range, write(keeperModule)) }));
    draft.edit(path, applyEdits(text, edits), 'Starts libcluster under the keeper.');
  }
  if (plain.length === 0)
    draft.note(
      'code',
      'Your `Cluster.Supervisor` was not changed. If it is a permanent child, a crashing strategy stops the application: give it to the module of `libcluster-keeper` as `child:`.',
    );
  return { pieces: plain.length > 0 ? [keeperPiece] : [], children: [] };
}

/** Each `{Cluster.Supervisor, arguments}`. */
function childSpecsIn(text: string): readonly Range[] {
  const code = maskLiterals(text);
  const tuples = [...code.matchAll(/(?<!\.)\{\s*Cluster\.Supervisor,/g)].flatMap(({ index }) => listAt(code, index) ?? []);
  return tuples.filter(({ items }) => items.length === 2);
}

function underKeeper(text: string, range: Range, module: string): string {
  const child = slice(text, range);
  if (!child.includes('\n')) return `{${module}, child: ${child}}`;
  const newline = `\n${indentationAt(text, range.start)}`;
  return `{${module},${newline} child:${newline}   ${child.replace(/\n(?!\n)/g, '\n   ')}}`;
}
