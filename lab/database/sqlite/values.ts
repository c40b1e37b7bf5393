/** Encodes SQLite values for snapshots as SQL literals in printable ASCII, which preserve each value's storage class and bytes. */
import { isUtf8 } from 'node:buffer';

export const literal = (text: string) => `'${text.replaceAll("'", "''")}'`;
export const identifier = (name: string) => `"${name.replaceAll('"', '""')}"`;

/**
 * SQL that formats a column as a literal. `@` is the placeholder for the column. Non-printable text is hex-encoded, because `quote` stops
 * at a NUL and the driver stores binary ids as text.
 */
export const columnAsLiteralSql = `CASE WHEN typeof(@) = 'text' AND (length(@) <> length(CAST(@ AS BLOB)) OR @ GLOB '*[^ -~]*')
  THEN 'CAST(X''' || hex(@) || ''' AS TEXT)' ELSE quote(@) END`;

/** Splits a snapshot row, a comma-separated list of SQL literals. */
export function literalsOf(row: string): readonly string[] {
  const literals: string[] = [];
  let [start, isQuoted] = [0, false];
  for (let index = 0; index < row.length; index++) {
    if (row[index] === "'") isQuoted = !isQuoted;
    else if (row[index] === ',' && !isQuoted) {
      literals.push(row.slice(start, index));
      start = index + 1;
    }
  }
  return [...literals, row.slice(start)];
}

function bytesOf(sql: string): Buffer | undefined {
  const hex = /^(?:CAST\()?X'([\dA-F]*)'/.exec(sql)?.[1];
  return hex === undefined ? undefined : Buffer.from(hex, 'hex');
}

/** Decodes an SQL literal. Returns `undefined` unless it is UTF-8 text without a NUL. */
export function decodeTextLiteral(sql: string): string | undefined {
  if (sql.startsWith("'")) return sql.slice(1, -1).replaceAll("''", "'");
  const bytes = sql.startsWith('CAST') ? bytesOf(sql) : undefined;
  return bytes && isUtf8(bytes) && !bytes.includes(0) ? bytes.toString() : undefined;
}

/**
 * Converts an SQL literal to a `Row` value. `type` is the Ecto field type. Without one, 16 bytes that are not text are treated as a UUID.
 */
export function literalToRowValue(sql: string, type = ''): string | null {
  if (sql === 'NULL') return null;
  if (type === 'boolean' && (sql === '0' || sql === '1')) return String(sql === '1');
  const [text, bytes] = [decodeTextLiteral(sql), bytesOf(sql)];
  if (!bytes) return text ?? sql;
  const hex = bytes.toString('hex');
  const isUuid = bytes.length === 16 && (type === 'uuid' || type === 'binary_id' || (type === '' && text === undefined));
  return isUuid ? hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-') : (text ?? `x'${hex}'`);
}
