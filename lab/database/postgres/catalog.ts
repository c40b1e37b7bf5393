/** Catalog queries for a scratch database: its tables, its sequences and the objects that would interfere with a restore. */
import { idRange } from '../../history/ids';
import { literal } from './quote';

export interface CatalogTable {
  /** The quoted, schema-qualified name. */
  readonly sql: string;
  /** The display name. A partition has the name of its root table. */
  readonly name: string;
  /** The quoted column names, except generated columns. */
  readonly columns: readonly string[] | null;
  readonly primaryKey: readonly string[] | null;
  readonly foreignKeys: readonly { readonly columns: readonly string[]; readonly table: string }[] | null;
  /**
   * The variable-length columns that may overflow a B-tree entry: those with no length limit, or a limit above 672 four-byte characters.
   */
  readonly unbounded: readonly string[] | null;
  /** The sequence of a primary key that is one serial or identity column. */
  readonly serial: string | null;
  /** Whether a column may hold the type `json`. */
  readonly hasJson: boolean;
  /** Whether row-level security hides rows from this user. */
  readonly restricted: boolean;
}

export interface Catalog {
  readonly tables: readonly CatalogTable[];
  /**
   * `isId` means that the sequence can be moved into `idRange`: it ascends, spans that range and satisfies `isPlainIdSequenceSql`.
   * Sequences added after the migrations come last, oldest first.
   */
  readonly sequences: readonly { readonly sql: string; readonly isId: boolean }[];
  /** The quoted, qualified names of the tables of migration versions that exist after the migrations. */
  readonly versions: readonly string[];
  /**
   * Writable relations that the lab does not compare. `changes` is a query whose result changes after a write, or `null` for a foreign or
   * unreadable table.
   */
  readonly uncompared: readonly { readonly name: string; readonly kind: string; readonly changes: string | null }[];
  /** The names of the schemas and tables that were created after the migrations, oldest first. */
  readonly created: readonly { readonly schema: string; readonly table: string | null }[];
  /**
   * Statements to run before (`off`) and after (`on`) a restore, to get past triggers, rules, missing privileges and NOT VALID constraints.
   */
  readonly obstacles: readonly { readonly off: string; readonly on: string }[];
  /** Statements that permanently adjust privileges and publications so that the lab can read and delete all rows. */
  readonly repairs: readonly string[];
}

const tableDisplayNameSql = (oid: string) => `(
  SELECT CASE WHEN nspname = 'public' THEN relname::text ELSE nspname || '.' || relname END
  FROM pg_class r JOIN pg_namespace s ON s.oid = relnamespace WHERE r.oid = coalesce(pg_partition_root(${oid}), ${oid}))`;

/** SQL that lists the user's relations. The `role` of each is `table`, `sequence`, or an uncompared kind such as `materialized view`. */
export const relationsSql = (versionsTables: readonly string[], mark: string) => `
  SELECT c.oid, relkind, relowner, relispopulated, format('%I.%I', nspname, relname) AS sql, CASE
    WHEN EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e') THEN 'table of an extension'
    WHEN relkind = 'r' AND c.oid < ${mark} AND relname IN (${versionsTables.map(literal).join(', ')})
      AND EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attname = 'version') THEN 'table of migration versions'
    ELSE CASE relkind WHEN 'S' THEN 'sequence' WHEN 'm' THEN 'materialized view' WHEN 'f' THEN 'foreign table' ELSE 'table' END END AS role
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE relkind IN ('r', 'S', 'm', 'f') AND nspname !~ '^pg_' AND nspname <> 'information_schema'`;

const keyColumns =
  '(SELECT json_agg(attname ORDER BY array_position(conkey, attnum)) FROM pg_attribute WHERE attrelid = c.oid AND attnum = ANY (conkey))';

const ownedByColumnSql = `classid = 'pg_class'::regclass AND refclassid = classid AND deptype IN ('a', 'i')`;

const tablesSql = `
  SELECT json_build_object(
    'sql', sql,
    'name', ${tableDisplayNameSql('c.oid')},
    'restricted', row_security_active(c.oid),
    'columns', (SELECT json_agg(quote_ident(attname) ORDER BY attnum) FROM pg_attribute
      WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = ''),
    'hasJson', EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND (atttypid IN ('json'::regtype, 'json[]'::regtype) OR atttypid >= 16384)),
    'unbounded', (SELECT json_agg(attname ORDER BY attnum) FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped
      AND attstorage IN ('x', 'e') AND atttypmod NOT BETWEEN 0 AND 676),
    'primaryKey', (SELECT ${keyColumns} FROM pg_constraint WHERE conrelid = c.oid AND contype = 'p'),
    'serial', (SELECT min(s.sql) FROM pg_constraint, pg_depend, relations s WHERE conrelid = c.oid AND contype = 'p'
      AND ${ownedByColumnSql} AND refobjid = c.oid AND conkey = ARRAY[refobjsubid::int2] AND s.oid = objid AND s.role = 'sequence'),
    'foreignKeys', (SELECT json_agg(json_build_object('columns', ${keyColumns}, 'table', ${tableDisplayNameSql('confrelid')}) ORDER BY conname)
      FROM pg_constraint WHERE conrelid = c.oid AND contype = 'f'))
  FROM relations c WHERE role = 'table' ORDER BY sql`;

/**
 * An SQL condition: the sequence fills an integer column, whose values are neither formatted to a fixed width (`lpad`, `to_char`) nor
 * capped by a CHECK, as far as a text search shows. Either might break with the lab's ids of nine or more digits.
 */
const isPlainIdSequenceSql = `EXISTS (
  SELECT FROM pg_depend JOIN pg_attribute ON attrelid = refobjid AND attnum = refobjsubid
  WHERE ${ownedByColumnSql} AND objid = c.oid AND atttypid IN ('int4'::regtype, 'int8'::regtype)
    AND NOT EXISTS (SELECT FROM pg_depend d JOIN pg_attrdef e ON e.oid = d.objid
      WHERE d.classid = 'pg_attrdef'::regclass AND d.refclassid = 'pg_class'::regclass AND d.refobjid = c.oid
        AND pg_get_expr(adbin, adrelid) !~ '^nextval[(][^()]*[)]$')
    AND NOT EXISTS (SELECT FROM pg_attrdef WHERE adrelid = attrelid AND pg_get_expr(adbin, adrelid) ~* '(lpad|to_char)[(]'
      AND strpos(pg_get_expr(adbin, adrelid), attname) > 0)
    AND NOT EXISTS (SELECT FROM pg_constraint WHERE conrelid = attrelid AND contype = 'c' AND conkey = ARRAY[attnum]
      AND pg_get_constraintdef(oid) ~ '<[^>]')
    AND NOT EXISTS (SELECT FROM padding p WHERE strpos(prosrc, (SELECT relname FROM pg_class WHERE oid = c.oid)) > 0
      OR strpos(lower(prosrc), 'new.' || attname) > 0 AND EXISTS (SELECT FROM pg_trigger WHERE tgrelid = attrelid AND tgfoid = p.oid)))`;

const sequencesSql = (mark: string) => `
  SELECT json_build_object(
    'sql', sql, 'isId', seqincrement > 0 AND seqmin < ${idRange.first} AND seqmax >= ${idRange.end} AND ${isPlainIdSequenceSql})
  FROM relations c JOIN pg_sequence ON seqrelid = c.oid WHERE role = 'sequence' ORDER BY greatest(c.oid, ${mark}), sql`;

const uncomparedTablesSql = `
  SELECT json_build_object('name', ${tableDisplayNameSql('c.oid')}, 'kind', role, 'changes', CASE
    WHEN relkind = 'f' OR NOT has_table_privilege(c.oid, 'SELECT') THEN NULL
    WHEN relispopulated THEN format('SELECT concat_ws('':'', count(*), sum(xmin::text::bigint)) FROM ONLY %s', sql)
    ELSE format('SELECT pg_relation_filenode(%s)::text', c.oid) END)
  FROM relations c WHERE role <> 'table' AND relkind <> 'S' ORDER BY sql`;

const createdObjectsSql = (mark: string) => `
  SELECT json_build_object('schema', nspname, 'table', relname) FROM (
    SELECT oid, nspname, NULL FROM pg_namespace WHERE oid > ${mark} AND nspname !~ '^pg_'
    UNION ALL SELECT c.oid, nspname, relname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
    WHERE c.oid > ${mark} AND relkind IN ('r', 'p') AND NOT relispartition AND nspname !~ '^pg_'
  ) created (oid, nspname, relname) ORDER BY oid`;

const fromNotValidConstraints = `
  FROM pg_constraint, LATERAL (SELECT CASE conrelid WHEN 0 THEN 'DOMAIN ' || contypid::regtype ELSE 'TABLE ' || conrelid::regclass END) t (target)
  WHERE NOT convalidated AND conislocal AND conparentid = 0`;

/**
 * Validates the check constraint that Oban adds as NOT VALID. Otherwise each restore would drop and re-add it, discarding all cached plans
 * for the table.
 */
export const validateObanConstraintsSql = `DO $$ DECLARE command text; BEGIN
  FOR command IN SELECT format('ALTER %s VALIDATE CONSTRAINT %I', target, conname) ${fromNotValidConstraints}
    AND contype = 'c' AND conrelid IN (SELECT oid FROM pg_class WHERE relname = 'oban_jobs') LOOP
    BEGIN EXECUTE command; EXCEPTION WHEN OTHERS THEN NULL; END;
  END LOOP;
END $$`;

const restoreObstaclesSql = `
  SELECT json_build_object('off', format('ALTER TABLE ONLY %s DISABLE %s', sql, hook),
    'on', format('ALTER TABLE ONLY %s ENABLE %s %s', sql, CASE mode WHEN 'A' THEN 'ALWAYS' END, hook))
  FROM relations c, LATERAL (
    SELECT format('TRIGGER %I', tgname), tgenabled FROM pg_trigger WHERE tgrelid = c.oid AND tgname !~ '^netsplit_'
      AND NOT EXISTS (SELECT FROM pg_constraint k WHERE k.oid = tgconstraint AND contype <> 't')
    UNION ALL SELECT format('RULE %I', rulename), ev_enabled FROM pg_rewrite WHERE ev_class = c.oid
  ) hooks (hook, mode) WHERE role = 'table' AND mode IN ('O', 'A')
  UNION ALL
  -- The check of a foreign key needs UPDATE. To revoke a privilege on a table also revokes it on each column.
  SELECT json_build_object('off', format('GRANT %s ON %s TO %s', privilege, sql, relowner::regrole),
    'on', format('REVOKE %s ON %s FROM %s', privilege, sql, relowner::regrole) || coalesce((
      SELECT format('; GRANT %s (%s) ON %s TO %s', privilege, string_agg(quote_ident(attname), ', '), sql, relowner::regrole)
      FROM pg_attribute, aclexplode(attacl) WHERE attrelid = c.oid AND grantee = relowner AND privilege_type = privilege HAVING count(*) > 0), ''))
  FROM relations c, unnest(ARRAY['INSERT', 'UPDATE', 'DELETE']) privilege
  WHERE role = 'table' AND NOT has_table_privilege(relowner, c.oid, privilege)
  UNION ALL
  SELECT json_build_object('off', format('ALTER %s DROP CONSTRAINT %I', target, conname),
    'on', format('ALTER %s ADD CONSTRAINT %I %s', target, conname, pg_get_constraintdef(oid)))
  ${fromNotValidConstraints}`;

/**
 * Grants missing privileges, and stops publishing deletes where that makes DELETE fail: on a table whose replica identity is missing or
 * lacks a column that the publication needs.
 */
const accessRepairsSql = `
  SELECT to_json(format('GRANT %s ON %s TO %s', privilege, sql, relowner::regrole))
  FROM relations c, unnest(CASE role WHEN 'table' THEN ARRAY['SELECT'] WHEN 'sequence' THEN ARRAY['SELECT', 'UPDATE'] END) privilege
  WHERE NOT has_table_privilege(relowner, c.oid, privilege)
  UNION ALL
  SELECT to_json(format('ALTER PUBLICATION %I SET (publish = %L)', pubname,
    concat_ws(',', CASE WHEN pubinsert THEN 'insert' END, CASE WHEN pubupdate THEN 'update' END, CASE WHEN pubtruncate THEN 'truncate' END)))
  FROM pg_publication p WHERE pubdelete AND (
    EXISTS (SELECT FROM pg_publication_rel r WHERE prpubid = p.oid AND coalesce(to_jsonb(r) ->> 'prqual', to_jsonb(r) ->> 'prattrs') IS NOT NULL)
    OR EXISTS (SELECT FROM pg_publication_tables t JOIN pg_class c ON c.oid = format('%I.%I', schemaname, tablename)::regclass
      WHERE t.pubname = p.pubname AND relreplident <> 'f' AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indimmediate
        AND CASE relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END)))`;

/** Builds a query that returns a `Catalog` as JSON. Objects with an OID above `mark` were added after the migrations. */
export function catalogQuery(versionsTables: readonly string[], mark: string): string {
  const versions = `SELECT sql FROM relations WHERE role = 'table of migration versions' ORDER BY sql`;
  const lists = {
    tables: tablesSql,
    sequences: sequencesSql(mark),
    versions,
    uncompared: uncomparedTablesSql,
    created: createdObjectsSql(mark),
    obstacles: restoreObstaclesSql,
    repairs: accessRepairsSql,
  };
  return `
  WITH relations AS MATERIALIZED (${relationsSql(versionsTables, mark)}),
    padding AS MATERIALIZED (SELECT oid, prosrc FROM pg_proc WHERE oid >= 16384 AND prosrc ~* '(lpad|to_char) *[(]')
  SELECT json_build_object(${Object.entries(lists)
    .map(([name, query]) => `'${name}', to_json(ARRAY(${query}))`)
    .join(', ')})::text`;
}

/** A query that returns `Columns` as JSON. */
export const columnsQuery = `
  SELECT coalesce(json_object_agg(format('%I.%I', nspname, relname), (
    SELECT coalesce(json_agg(CASE WHEN attgenerated = '' THEN json_strip_nulls(json_build_object('name', quote_ident(attname),
      'unique', (SELECT json_agg(indexrelid::regclass::text ORDER BY indexrelid) FROM pg_index
        WHERE indrelid = c.oid AND indisunique AND NOT (indisprimary AND indnatts = 1)
          AND (attnum = ANY (indkey) OR attname::text = ANY (regexp_split_to_array(pg_get_expr(indexprs, indrelid), '[^[:alnum:]_]+')))),
      'type', format_type(CASE typtype WHEN 'd' THEN typbasetype ELSE atttypid END, NULL))) END ORDER BY attnum), '[]')
    FROM pg_attribute JOIN pg_type t ON t.oid = atttypid
    WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped)), '{}')::text
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE relkind = 'r' AND nspname !~ '^pg_' AND nspname <> 'information_schema'`;
