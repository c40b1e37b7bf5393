import { drillPath } from '../../design/code/drill/recipes';
import { recipes } from '../../design/code/recipes';
import { type Case, cases } from './cases';

const withDrills = Object.entries(recipes).flatMap(([option, byKind]) =>
  Object.entries(byKind).flatMap(([kind, recipe]) =>
    typeof recipe !== 'string' && recipe.pieces.some(([file]) => file === drillPath)
      ? [{ id: `${option} ${kind}`, code: JSON.stringify(recipe.pieces) }]
      : [],
  ),
);
const listed = cases.flatMap((one) => (one.generatedDrills ? Object.values(one.recipes ?? {}) : []));

/** A case for each recipe with a drill that no folder's case runs. Recipes with the same files share one. */
export const drillCases: readonly Case[] = withDrills.flatMap(({ id, code }) => {
  const twins = withDrills.flatMap((other) => (other.code === code ? other.id : []));
  if (twins[0] !== id || twins.some((twin) => listed.includes(twin))) return [];
  return [{ name: `the drill of ${id}`, suite: 'hex', recipes: { thing: id }, generatedDrills: true }];
});
