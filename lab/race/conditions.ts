/** Parses SQL queries that Ecto generates, for their `WHERE` conditions and whether they expect several rows. */
import type { WhereCondition } from '../../core/lab/race-evidence';

const sqlTokenPattern = /'(?:[^']|'')*'|(?:"[^"]*"|\w+)(?:\.(?:"[^"]*"|\w+))*|\$\d+|::|[<>!=]+|\S/g;
const clauseAfterWherePattern = /^(?:ORDER|GROUP|HAVING|LIMIT|OFFSET|FOR|UNION|WINDOW)$/i;

/** A token, or a parenthesized group. */
type TokenTree = string | readonly TokenTree[];

/** Guesses whether a query expects several matching rows: it aggregates or groups them, or uses `OFFSET`, or `ORDER BY` with `LIMIT`. */
export function expectsSeveralRows(source: string): boolean {
  const words = source.match(sqlTokenPattern) ?? [];
  const has = (word: RegExp) => words.some((each) => word.test(each));
  return has(/^(?:count|sum|avg|min|max|\w+_agg|GROUP|OFFSET)$/i) || (has(/^ORDER$/i) && has(/^LIMIT$/i));
}

/** Parses the `AND`-ed conditions of the `WHERE` clause. `source` must include the query's first `FROM` and everything after it. */
export function conditionsOf(source: string): readonly WhereCondition[] {
  const parts = groupByParentheses(source.match(sqlTokenPattern) ?? []);
  const where = parts.findIndex((part) => isWord(part, /^WHERE$/i));
  if (where < 0) return [];
  const tables = new Map<string, string>();
  parts.slice(0, where).forEach((part, at) => {
    const [table, as, alias] = parts.slice(at + 1);
    if (!isWord(part, /^(?:FROM|JOIN)$/i) || typeof table !== 'string') return;
    const name = table.replaceAll('"', '').replace(/^public\./, '');
    if (tables.size === 0) tables.set('', name);
    tables.set(isWord(as, /^AS$/i) ? String(alias) : name, name);
  });
  const rest = parts.slice(where + 1);
  const end = rest.findIndex((part) => isWord(part, clauseAfterWherePattern));
  return conjuncts(end < 0 ? rest : rest.slice(0, end)).map((each) => conditionOf(each, tables));
}

const isWord = (part: TokenTree | undefined, word: RegExp): boolean => typeof part === 'string' && word.test(part);

function groupByParentheses(tokens: readonly string[]): readonly TokenTree[] {
  const open: TokenTree[][] = [[]];
  for (const each of tokens) {
    const closed = each === ')' && open.length > 1 ? open.pop() : undefined;
    if (each === '(') open.push([]);
    else open.at(-1)?.push(closed ?? each);
  }
  return open[0] ?? [];
}

function conjuncts(parts: readonly TokenTree[]): readonly (readonly TokenTree[])[] {
  const [only] = parts;
  if (parts.length === 1 && typeof only === 'object') return conjuncts(only);
  const and = parts.findIndex((part) => isWord(part, /^AND$/i));
  if (and < 0 || parts.some((part) => isWord(part, /^(?:OR|BETWEEN)$/i))) return [parts];
  return [...conjuncts(parts.slice(0, and)), ...conjuncts(parts.slice(and + 1))];
}

const tokenTreeToSql = (part: TokenTree): string =>
  typeof part === 'string' ? part : `(${part.map(tokenTreeToSql).join(' ').replaceAll(' ,', ',')})`;

const literalPattern = String.raw`(?:'(?:[^']|'')*'|\d+|TRUE|FALSE)`;
const constantTestPattern = new RegExp(
  String.raw`^(?:|IS NULL|(?:=|!=|<>) ${literalPattern}|IN \(${literalPattern}(?:, ${literalPattern})*\))$`,
  'i',
);

function conditionOf(parts: readonly TokenTree[], tables: ReadonlyMap<string, string>): WhereCondition {
  const isNegated = isWord(parts[0], /^NOT$/i);
  const [subject, ...rest] = isNegated ? parts.slice(1).flat(1) : parts;
  const [column, alias = ''] = typeof subject === 'string' ? subject.replaceAll('"', '').split('.').reverse() : [];
  const table = tables.get(alias);
  if (column === undefined || table === undefined || !/^[a-z_]\w*$/i.test(column)) return { test: 'other' };
  const test = rest
    .map(tokenTreeToSql)
    .join(' ')
    .replace(/ :: \w+(?: \[ \])?/g, '');
  if (!isNegated && /^= (?:\$\d+|\? ?\d*)$/.test(test)) return { test: 'parameter', table, column };
  if (!isNegated && /^(?:= ANY \(\$\d+\)|IN \([?, \d]*\?[?, \d]*\))$/.test(test)) return { test: 'list', table, column };
  if (!constantTestPattern.test(test)) return { test: 'other', table, column };
  const sql = `"${column}" ${test}`.trim().replace(/ = TRUE$/i, '');
  return { test: 'constant', table, column, sql: isNegated ? `NOT (${sql})` : sql };
}
