/** The opening of the report of a drill with `put` and `get`. */
import { tableOfSides } from '../../../core/lab/sides';
import type { DrillResult } from '../../../lab/drill/result';
import { type Colours, oneLine } from '../terminal/text';

export function measurementLines({ drill, consistency }: DrillResult, hasOthers: boolean, colours: Colours): readonly string[] {
  if (!consistency) return [];
  const rows = tableOfSides(consistency.sides).map((row) => row.map(oneLine));
  const widthOf = (column: number) => Math.max(...rows.map((row) => row[column]?.length ?? 0)) + 3;
  const table = rows.map((row) => `  ${row.map((cell, column) => cell.padEnd(widthOf(column))).join('')}`.trimEnd());
  return [
    colours.bold(oneLine(consistency.headline)) + (hasOthers ? oneLine(` (${drill.name})`) : ''),
    ...(table.length > 0 ? ['', ...table, ''] : []),
    consistency.conclusion,
  ];
}
