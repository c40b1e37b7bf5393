/** A table that fits a terminal: columns of equal width after the first, with their text wrapped. */

const columnGap = 2;
const minColumnWidth = 14;

/** A line break in a cell is kept. Where the columns do not fit, each row becomes a list. */
export function formatTable(head: readonly string[], rows: readonly (readonly string[])[], width: number): readonly string[] {
  const first = Math.max(24, ...rows.flatMap(([name = '']) => name.split(/\s/).map((word) => word.length)));
  const other = Math.min(36, Math.floor((width - first) / (head.length - 1)) - columnGap);
  if (other < minColumnWidth)
    return rows.flatMap(([name = '', ...cells]) => [...name.split('\n'), ...cells.map((cell, at) => `  ${head[at + 1]}: ${cell}`), '']);
  const widthOf = (column: number): number => (column === 0 ? first : other);
  const linesOf = (row: readonly string[]): readonly string[] => {
    const cells = row.map((cell, column) => cell.match(new RegExp(`\\S.{0,${widthOf(column) - 1}}(?=\\s|$)|\\S+`, 'g')) ?? []);
    return Array.from({ length: Math.max(...cells.map(({ length }) => length)) }, (_, line) =>
      cells
        .map((cell, column) => (cell[line] ?? '').padEnd(widthOf(column)))
        .join(' '.repeat(columnGap))
        .trimEnd(),
    );
  };
  return [
    ...linesOf(head),
    ...linesOf(head.map((_, column) => '─'.repeat(widthOf(column)))),
    ...rows.flatMap((row) => [...linesOf(row), '']),
  ];
}
