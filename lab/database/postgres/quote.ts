/** Helpers for quoting and escaping SQL. */
import { randomBytes } from 'node:crypto';

export const literal = (text: string) => `E'${text.replaceAll('\\', '\\\\').replaceAll("'", "''")}'`;

/** The body of a function in PL/pgSQL. */
export const plpgsqlBody = (statements: readonly string[]): string =>
  `#variable_conflict use_column\nDECLARE done int; BEGIN ${statements.map((sql) => `${sql};\n`).join('')} END`;

/** Wraps the statements in a `DO` block, so that they run in one transaction. */
export function doBlock(statements: readonly string[]): string {
  const quote = `$q${randomBytes(8).toString('hex')}$`;
  return `DO ${quote} ${plpgsqlBody(statements)} ${quote}`;
}
