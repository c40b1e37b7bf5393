/** Lists which suite runs each recipe, for what the wizard says about testing. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { camelCase } from '../../design/code/names';
import { recipes } from '../../design/code/recipes';
import { type Case, cases, casesFolder } from '../../test/generated/cases';
import { drillCases } from '../../test/generated/drills';
import { subjects } from '../../test/sql/subjects';

const all = Object.entries(recipes).flatMap(([option, byKind]) =>
  Object.entries(byKind).flatMap(([kind, recipe]) =>
    typeof recipe === 'string' ? [] : [{ id: `${option} ${kind}`, recipe, files: JSON.stringify(recipe.pieces) }],
  ),
);

const hasDrill = ({ name, generatedDrills }: Case): boolean =>
  generatedDrills ||
  readdirSync(path.join(casesFolder, name), { recursive: true, encoding: 'utf8' }).some((file) => file.endsWith('.drill.exs'));

/** A recipe counts as run if one with the same files is. */
function idsWhere(isRun: (entry: (typeof all)[number]) => boolean): readonly string[] {
  const run = new Set(all.filter(isRun).map(({ files }) => files));
  return all.flatMap(({ id, files }) => (run.has(files) ? id : []));
}

function listsOf(some: readonly Case[]): Record<'runs' | 'drills', readonly string[]> {
  const runBy = (chosen: readonly Case[]) => idsWhere(({ id }) => chosen.some((one) => Object.values(one.recipes ?? {}).includes(id)));
  return { runs: runBy(some), drills: runBy(some.filter(hasDrill)) };
}

export function suitesJson(): string {
  // These tests call each recipe by a module that is named after it, such as `RaInventory`.
  const folder = 'test/elixir/code';
  const tests = readdirSync(folder).filter((name) => name.endsWith('_test.exs'));
  const words = new Set(tests.flatMap((name) => readFileSync(path.join(folder, name), 'utf8').match(/\w+/g) ?? []));
  const isCalled = (id: string) => words.has(camelCase(id.replace(/\W/g, '_')));
  return JSON.stringify({
    ci: listsOf(cases.filter(({ suite }) => suite === 'ci')),
    hex: listsOf([...cases, ...drillCases]),
    sql: idsWhere(({ recipe }) => Object.values(subjects).includes(recipe)),
    otp: idsWhere(({ id, recipe }) => isCalled(id) && recipe.needs.every((name) => name === 'ra')),
    standIns: idsWhere(({ id }) => isCalled(id)),
  });
}
