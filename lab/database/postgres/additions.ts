/**
 * SQL for additions: objects, such as a tenant's schema, that are created after the migrations. OIDs increase, so these are the objects
 * above `mark`, an OID taken right after migrating. A snapshot stores their CREATE statements, so that it can be restored after the test
 * that created them has rolled back.
 */
import { doBlock, literal } from './quote';

export interface Addition {
  /** PostgreSQL's name for the object type, such as `table`, `table constraint` or `type`. */
  readonly kind: string;
  readonly drop: string;
  /** The statements that recreate the object. Is or contains `null` if the object cannot be recreated, such as an aggregate. */
  readonly create: readonly (string | null)[] | null;
}

export interface Additions {
  /** The added objects, in dependency order. */
  readonly additions?: readonly Addition[] | null;
  /** The `search_path` that the statements need: they leave names in these schemas unqualified. */
  readonly searchPath?: string;
}

/** A query for an OID above those of all existing objects. */
export const oidWatermarkQuery = 'SELECT mark::text FROM lo_create(0) mark WHERE lo_unlink(mark) = 1';

const qualifiedNameSql = (oid: string) =>
  `(SELECT format('%I.%I', nspname, relname) FROM pg_class r JOIN pg_namespace s ON s.oid = relnamespace WHERE r.oid = ${oid})`;

const sequenceOptions = `format('INCREMENT %s MINVALUE %s MAXVALUE %s START %s', seqincrement, seqmin, seqmax, seqstart)
  || CASE WHEN seqcycle THEN ' CYCLE' ELSE '' END`;

const columnDefinitionsSql = (oid: string) => `(
  SELECT coalesce(string_agg(concat_ws(' ', quote_ident(attname), format_type(atttypid, atttypmod),
    (SELECT 'COLLATE ' || attcollation::regcollation FROM pg_type y WHERE y.oid = atttypid AND typcollation <> attcollation),
    CASE WHEN attnotnull THEN 'NOT NULL' END,
    (SELECT format(CASE attgenerated WHEN '' THEN 'DEFAULT %s' WHEN 's' THEN 'GENERATED ALWAYS AS (%s) STORED' ELSE 'GENERATED ALWAYS AS (%s)' END,
      pg_get_expr(adbin, adrelid)) FROM pg_attrdef WHERE adrelid = attrelid AND adnum = attnum),
    (SELECT format('GENERATED %s AS IDENTITY (SEQUENCE NAME %s %s)', CASE attidentity WHEN 'a' THEN 'ALWAYS' ELSE 'BY DEFAULT' END,
      ${qualifiedNameSql('seqrelid')}, ${sequenceOptions}) FROM pg_depend JOIN pg_sequence ON seqrelid = objid
      WHERE classid = 'pg_class'::regclass AND refclassid = classid AND refobjid = attrelid AND refobjsubid = attnum AND deptype = 'i')
  ), ', ' ORDER BY attnum), '') FROM pg_attribute WHERE attrelid = ${oid} AND attnum > 0 AND NOT attisdropped)`;

const parentTablesSql = `(SELECT string_agg(${qualifiedNameSql('inhparent')}, ', ' ORDER BY inhseqno) FROM pg_inherits WHERE inhrelid = o.oid)`;

const createTableSql = `ARRAY[concat_ws(' ', 'CREATE TABLE', identity,
    CASE WHEN relispartition THEN format('PARTITION OF %s %s', ${parentTablesSql}, pg_get_expr(relpartbound, o.oid))
      ELSE concat('(', ${columnDefinitionsSql('o.oid')}, ')', ' INHERITS (' || ${parentTablesSql} || ')') END,
    'PARTITION BY ' || pg_get_partkeydef(o.oid))]
  || ARRAY(SELECT format('ALTER SEQUENCE %s OWNED BY %s.%I', ${qualifiedNameSql('objid')}, identity, attname)
    FROM pg_depend JOIN pg_sequence ON seqrelid = objid JOIN pg_attribute ON attrelid = refobjid AND attnum = refobjsubid
    WHERE classid = 'pg_class'::regclass AND refclassid = classid AND refobjid = o.oid AND deptype = 'a' ORDER BY attnum)
  || ARRAY(SELECT format('ALTER TABLE %s ENABLE ROW LEVEL SECURITY', identity) WHERE relrowsecurity)
  || ARRAY(SELECT format('ALTER TABLE %s FORCE ROW LEVEL SECURITY', identity) WHERE relforcerowsecurity)`;

const createTypeSql = `ARRAY[CASE typtype
  WHEN 'e' THEN format('CREATE TYPE %s AS ENUM (%s)', identity,
    (SELECT string_agg(quote_literal(enumlabel), ', ' ORDER BY enumsortorder) FROM pg_enum WHERE enumtypid = o.oid))
  WHEN 'c' THEN format('CREATE TYPE %s AS (%s)', identity, ${columnDefinitionsSql('typrelid')})
  WHEN 'd' THEN concat_ws(' ', 'CREATE DOMAIN', identity, format_type(typbasetype, typtypmod), 'DEFAULT ' || typdefault,
    CASE WHEN typnotnull THEN 'NOT NULL' END, (SELECT string_agg(format('CONSTRAINT %I %s', conname, pg_get_constraintdef(k.oid)), ' ' ORDER BY conname)
      FROM pg_constraint k WHERE contypid = o.oid AND contype = 'c')) END]`;

const createPolicySql = `ARRAY[concat_ws(' ', 'CREATE POLICY', identity, CASE WHEN NOT polpermissive THEN 'AS RESTRICTIVE' END,
  'FOR', CASE polcmd WHEN 'r' THEN 'SELECT' WHEN 'a' THEN 'INSERT' WHEN 'w' THEN 'UPDATE' WHEN 'd' THEN 'DELETE' ELSE 'ALL' END,
  'TO ' || (SELECT string_agg(role::regrole::text, ', ') FROM unnest(polroles) role WHERE role <> 0),
  'USING (' || pg_get_expr(polqual, polrelid) || ')', 'WITH CHECK (' || pg_get_expr(polwithcheck, polrelid) || ')')]`;

interface CatalogSource {
  readonly catalog: string;
  readonly where?: string;
  /** An SQL expression for the array of CREATE statements. May use the catalog row `o` and the object's `type` and `identity`. */
  readonly create: string;
  readonly drop?: string;
}

const constraintSource = {
  catalog: 'pg_constraint',
  create: `ARRAY[format('ALTER TABLE %s ADD CONSTRAINT %I %s', ${qualifiedNameSql('conrelid')}, conname, pg_get_constraintdef(o.oid))]`,
  drop: `format('ALTER TABLE IF EXISTS %s DROP CONSTRAINT IF EXISTS %I CASCADE', ${qualifiedNameSql('conrelid')}, conname)`,
};

/**
 * Lists the system catalogs to search, in the order in which their objects are recreated. Assumes that an object depends only on those of
 * earlier entries, or on older ones of the same entry. Excludes the lab's own triggers and functions.
 */
function catalogSourcesOf(mark: string): readonly CatalogSource[] {
  // Skip NOT VALID constraints on migrated tables. Each restore drops and re-adds them, so their new OIDs would make them look like
  // additions.
  const own = `conrelid <> 0 AND conislocal AND conparentid = 0 AND (convalidated OR conrelid > ${mark})`;
  return [
    { catalog: 'pg_namespace', where: `nspname !~ '^pg_'`, create: `ARRAY['CREATE SCHEMA ' || identity]` },
    { catalog: 'pg_extension', create: `ARRAY[format('CREATE EXTENSION %I SCHEMA %s', extname, extnamespace::regnamespace)]` },
    { catalog: 'pg_type', create: createTypeSql },
    { catalog: 'pg_proc', where: `proname !~ '^netsplit_'`, create: `CASE WHEN prokind <> 'a' THEN ARRAY[pg_get_functiondef(o.oid)] END` },
    {
      catalog: 'pg_class',
      where: `relkind = 'S'`,
      create: `ARRAY(SELECT format('CREATE SEQUENCE %s AS %s %s', identity, seqtypid::regtype, ${sequenceOptions}) FROM pg_sequence WHERE seqrelid = o.oid)`,
    },
    { catalog: 'pg_class', where: `relkind IN ('r', 'p', 'f')`, create: `CASE WHEN relkind <> 'f' THEN ${createTableSql} END` },
    { ...constraintSource, where: `${own} AND contype IN ('p', 'u', 'c', 'x')` },
    {
      catalog: 'pg_class',
      where: `relkind IN ('v', 'm')`,
      create: `ARRAY[format('CREATE %s %s AS %s', upper(type), identity, pg_get_viewdef(o.oid))]`,
    },
    { catalog: 'pg_class', where: `relkind IN ('i', 'I')`, create: `ARRAY[replace(pg_get_indexdef(o.oid), ' ON ONLY ', ' ON ')]` },
    { ...constraintSource, where: `${own} AND contype = 'f'` },
    { catalog: 'pg_trigger', where: `tgname !~ '^netsplit_'`, create: 'ARRAY[pg_get_triggerdef(o.oid)]' },
    { catalog: 'pg_rewrite', create: 'ARRAY[pg_get_ruledef(o.oid)]' },
    { catalog: 'pg_policy', create: createPolicySql },
    { catalog: 'pg_publication', create: 'ARRAY[]::text[]' },
  ];
}

/**
 * The FROM and WHERE clauses that select a catalog's additions. Skips objects that are created and dropped with their owner, such as a
 * constraint's index or an extension's function.
 */
const fromClause = ({ catalog, where = 'true' }: CatalogSource, mark: string) => `
  FROM ${catalog} o, pg_identify_object('${catalog}'::regclass, o.oid, 0)
  WHERE o.oid > ${mark} AND ${where} AND identity !~ '(^| on )pg_(temp|toast)' AND NOT EXISTS (
    SELECT FROM pg_depend WHERE classid = '${catalog}'::regclass AND objid = o.oid AND objsubid = 0 AND deptype IN ('e', 'i', 'P'))`;

/** An expression for `Additions.additions` as JSON. */
export function additionsSql(mark: string): string {
  const selects = catalogSourcesOf(mark).map(
    (source, rank) =>
      `SELECT ${rank}, o.oid, type, ${source.drop ?? `format('DROP %s IF EXISTS %s CASCADE', upper(type), identity)`}, ${source.create} ${fromClause(source, mark)}`,
  );
  return `(SELECT json_agg(json_build_object('kind', kind, 'drop', down, 'create', up) ORDER BY rank, oid)
    FROM (${selects.join(' UNION ALL ')}) additions (rank, oid, kind, down, up))`;
}

/** An SQL expression that is false only if there are no additions. Much faster than listing them. */
export function mayHaveAdditionsSql(mark: string): string {
  const sources = catalogSourcesOf(mark);
  const selects = [...new Set(sources.map(({ catalog }) => catalog))].map((name) => {
    const conditions = sources.flatMap(({ catalog, where = 'true' }) => (catalog === name ? [where] : []));
    return `SELECT FROM ${name} WHERE oid > ${mark} AND (${conditions.join(' OR ')})`;
  });
  return `EXISTS (${selects.join(' UNION ALL ')})`;
}

/** An SQL expression that hashes the catalog rows of the additions, to detect changes. Yields an empty string if there are none. */
export function fingerprintSql(mark: string): string {
  const selects = catalogSourcesOf(mark).map((source) => `SELECT o.oid || ':' || o.xmin ${fromClause(source, mark)}`);
  const columns = `SELECT attrelid || ':' || a.xmin FROM pg_attribute a JOIN pg_class r ON r.oid = attrelid
    WHERE attrelid > ${mark} AND attnum > 0 AND relpersistence <> 't' AND relkind = 'r'`;
  return `(SELECT coalesce(md5(string_agg(item, ',' ORDER BY item)), '') FROM (${[...selects, columns].join(' UNION ALL ')}) items (item))`;
}

/** Returns the additions in `some` that `others` lacks or defines differently. */
export function subtractAdditions(some: Additions, others: Additions): readonly Addition[] {
  const present = new Set(others.additions?.map((addition) => JSON.stringify(addition)));
  return (some.additions ?? []).filter((addition) => !present.has(JSON.stringify(addition)));
}

export function dropStatement(additions: readonly Addition[]): string {
  return doBlock([
    `SET LOCAL lock_timeout = '20s'`,
    'SET LOCAL client_min_messages = error',
    ...additions.map(({ drop }) => `EXECUTE ${literal(drop)}`),
  ]);
}

/** Returns a statement that creates the additions, skipping any that exist. `quote` formats a string literal. */
export function createStatement({ additions, searchPath = 'public' }: Additions, quote: (text: string) => string = literal): string {
  const statements = (additions ?? []).flatMap(({ create }) => create ?? []).filter((statement) => statement !== null);
  let tag = '$create$';
  while ([searchPath, ...statements].some((statement) => statement.includes(tag))) tag = `$_${tag.slice(1)}`;
  return `DO ${tag} DECLARE statement text; BEGIN
  PERFORM set_config('search_path', ${quote(searchPath)}, true);
  SET LOCAL check_function_bodies = off;
  SET LOCAL client_min_messages = error;
  FOREACH statement IN ARRAY ARRAY[
${statements.map((statement) => `    ${quote(statement)}`).join(',\n')}
  ]::text[] LOOP
    BEGIN EXECUTE statement;
    EXCEPTION WHEN duplicate_schema OR duplicate_table OR duplicate_object OR invalid_table_definition THEN NULL; END;
  END LOOP;
END ${tag}`;
}
