/** Builds the candidate for a check-then-insert race: a migration with a unique index, and an insert that handles the conflict. */

import { schemaOf } from '../analysis/stores/queries';
import { isRepoCall } from '../analysis/stores/store-calls';
import { bindingOf } from '../analysis/values/bindings';
import { conditionsAt } from '../analysis/values/control-dependence';
import { bodiesOf, definitionOf, dependenciesInFileOf, onlyCallOf } from '../analysis/values/data-flow';
import { type ResultUse, usesOfValue } from '../analysis/values/result-branches';
import { isSameCode } from '../analysis/values/same-code';
import { ancestorPairsOf, callsTo, exprsIn, type FileFacts, findFunction, findModule, moduleOf } from '../elixir/facts';
import {
  calledName,
  descendants,
  type Expr,
  isAtom,
  isEmptyList,
  isUnderscored,
  keywordValue,
  statementsOf,
  stringValue,
} from '../elixir/ir';
import { withBlankProse } from '../elixir/tokens';
import type { Evidence } from '../lab/race-evidence';
import { insertAt } from '../lint/edits/basic';
import { elixir } from '../lint/edits/code';
import { freshName } from '../lint/edits/names';
import { wrapArgumentInCall, wrapInCall } from '../lint/edits/pipes';
import { aliasedModuleName, definitionCalled, fileAt } from '../rules/race/edits/locking/scope';
import { atomListCode, upsertOptions } from '../rules/race/edits/upsert';
import { elixirString } from '../text/elixir';
import { contains } from '../text/positions';
import { joinWithAnd } from '../text/words';
import { callSitesOfFunction } from './callers';
import { type DuplicateInsert, duplicateInsertsOf, keyConditionsOf } from './conflicts';
import { type Draft, draftCosts, type FileEdit, toFileEdits } from './draft';
import { callersHandleChangesetError } from './new-answer';
import { type CallPathLink, lastSharedIndex } from './paths';
import { functionLabelOf } from './row-lock';
import { comparedLiteralOf, isLiteral, isPreload, type Trace, traceOf } from './rows';
import { isEcto2, type RaceProject, repoOf, schemaNamed, schemaOfTable } from './scene';
import { type ChangesetWrite, withOptions, writeOf } from './writes';

interface UniqueIndexPlan {
  readonly table: string;
  readonly columns: readonly string[];
  /** The SQL condition of a partial index. */
  readonly where: string | undefined;
  readonly name: string;
  /** The constraint name that a violation reports. SQLite reports only the columns, from which its adapter derives Ecto's default name. */
  readonly constraint: string;
}

/** PostgreSQL truncates longer names, and Ecto would then not recognise the constraint. */
const maxIndexNameLength = 63;

export function uniqueIndexDrafts(scene: RaceProject, failures: readonly Evidence[]): readonly Draft[] {
  const all = failures.flatMap((evidence) =>
    duplicateInsertsOf(evidence).flatMap((duplicate) => {
      const trace = traceOf(scene, evidence, duplicate.call);
      const index = indexFor(trace, duplicate);
      const path = trace.pathTo(duplicate.insert);
      // The call path to the insert, starting at the function that also checks for the row.
      const way = path.slice(Math.max(0, lastSharedIndex(trace.pathTo(duplicate.read), path)));
      return index ? [{ ...duplicate, evidence, index, way, write: writeOf(trace, duplicate.insert) }] : [];
    }),
  );
  const [first] = all;
  const created = first && migrationOf(scene, first.index);
  if (!first || !created) return [];
  const { table, columns, where, name } = first.index;
  if (!failures.every((failure) => all.some(({ evidence, index }) => evidence === failure && index.name === name))) return [];
  const inserts = [...new Map(all.filter(({ index }) => index.name === name).map((each) => [each.write?.call, each])).values()];
  const edits = inserts.map(({ write, call, way }) => {
    if (!write || (isEcto2(scene) && !call.isRefusedSecond)) return undefined;
    const refused = uniqueConstraintEdits(scene, write, first.index);
    const { file, clause } = write.link;
    const unchecked = mayHaveOtherCallers(way)
      ? callSitesOfFunction(scene, file, clause.def).filter(([e]) => mayHaveOtherCallers(way.slice(0, -1)) || e !== way.at(-2)?.call)
      : [];
    const failing = call.isRefusedSecond ? [[write.call, file] as const] : unchecked;
    if (!failing.every((each) => refused && callersHandleChangesetError(scene, each))) return undefined;
    const own = call.isRefusedSecond ? refused && [] : upsertEdits(write, way, first.index);
    const isNeeded = call.isRefusedSecond || mayHaveOtherCallers(way) || refused?.some(({ path }) => path !== write.link.file.path);
    const constraint = isNeeded ? (refused ?? []) : [];
    return own && [...own, ...constraint, ...constrainOtherChangesets(scene, write, first.index, constraint)];
  });
  const writes = inserts.flatMap(({ write }) => write ?? []);
  if (edits.includes(undefined) || breaksOtherWriter(scene, writes, first.index)) return [];
  const long = columns.filter((column) => first.evidence.tables[table]?.unbounded?.includes(column));
  const handled = inserts.flatMap(({ write, call, way: [looking] }) => {
    if (!write || !looking) return [];
    return call.isRefusedSecond
      ? `For a duplicate, ${functionLabelOf(write.link)} now returns \`{:error, changeset}\`.`
      : `For a duplicate, ${functionLabelOf(looking)} returns the existing row.`;
  });
  return [
    {
      kind: 'unique-index',
      title: `Add a ${where ? 'partial ' : ''}unique index on ${joinWithAnd(columns.map((column) => `\`${column}\``))} of \`${table}\`, and handle its conflict`,
      caveats: [
        `Existing duplicates in \`${table}\` will stop the migration: remove them first. It blocks writes to the table while it runs.`,
        ...handled,
        "Other writes of a duplicate now fail: with `{:error, changeset}` through the schema's changesets, and otherwise by raising.",
        ...long.map((column) => `An index entry holds about 2,700 bytes, so a longer \`${column}\` now raises. Validate its length.`),
      ],
      edits: edits.flatMap((each) => each ?? []),
      created,
      cost: (long.length > 0 ? draftCosts.longValues : draftCosts.index) + (first.read.isBlamed ? 0 : 2 * draftCosts.laterGuess),
    },
  ];
}

/** Whether a write outside the race can violate the index, and would then raise or return an error that a caller does not handle. */
function breaksOtherWriter(scene: RaceProject, raced: readonly ChangesetWrite[], index: UniqueIndexPlan): boolean {
  const repo = raced[0] && repoOf(scene, raced[0].link.file, raced[0].call);
  // Whether an updated row falls under a partial index depends on runtime values, so such updates are only mentioned in the caveat.
  const verbs = ['insert', 'insert_or_update', ...(index.where ? [] : ['update'])];
  const { code, sources } = scene.project;
  const isRenamed = repo !== undefined && sources.macros.repos.functionsOf(repo).length > 0;
  const names = verbs.flatMap((verb) => [verb, `${verb}!`]).map((name) => `${isRenamed ? 'Ecto.Repo' : repo}.${name}`);
  const places = isRenamed ? code.filesNaming(repo) : names.flatMap((name) => code.callsTo(name));
  const files = places.flatMap(({ path }) => fileAt(scene, path) ?? []);
  return [...new Set(files)].some((file) =>
    callsTo(file, names).some((call) => {
      if (raced.some((write) => write.call === call) || keywordValue(call.args[1], 'on_conflict')) return false;
      if (schemaNamed(scene, schemaOf(file, call.args[0]))?.table !== index.table) return false;
      const isConstrained = dependenciesInFileOf(file, call).some((e) => {
        const maker = e.kind === 'call' && schemaNamed(scene, e.module) && definitionCalled(scene, e);
        return maker && bodiesOf(maker.def).some((body) => [...descendants(body)].some((step) => mayAffectIndex(maker.file, step, index)));
      });
      return isConstrained ? call.name.endsWith('!') || !callersHandleChangesetError(scene, [call, file]) : call.name.startsWith('insert');
    }),
  );
}

/**
 * Plans the unique index for a duplicate insert, or returns undefined if none fits, as when the code seems to allow duplicates. A column
 * that is compared with a literal makes the index partial.
 */
function indexFor(trace: Trace, { read, insert, table }: DuplicateInsert): UniqueIndexPlan | undefined {
  const path = trace.pathTo(read);
  const isList = /^(?:all|all_by|stream|preload)$/.test(path.at(-1)?.call.name ?? '') || isPreload(trace, read);
  const check = path.slice(Math.max(0, lastSharedIndex(path, trace.pathTo(insert))));
  if (allowsDuplicate(check, trace.pathTo(insert)[path.length - check.length], trace.call.isRefusedSecond)) return undefined;
  const asking = check.reverse().find(({ file, call }) => usesOfRows(file, call).some(({ kind }) => kind !== 'returned'));
  if (asking ? !usesOfRows(asking.file, asking.call).every((use) => asksOnlyForPresence(use, isList)) : isList) return undefined;
  const compared = keyConditionsOf(read).map((condition) => {
    const value = comparedLiteralOf(trace, read, condition);
    return { ...condition, sql: value && `"${condition.column}" ${value.kind === 'list' ? 'IN' : '='} ${sqlOf(value)}` };
  });
  const keys = compared.filter(({ sql }) => sql === undefined);
  if (keys.length === 0 || keys.some(({ test }) => test === 'list') || !/^\w+$/.test(table)) return undefined;
  const columns = [...new Set(keys.map(({ column }) => column))];
  const filters = [...(read.conditions ?? []), ...compared].flatMap((each) => ('sql' in each ? (each.sql ?? []) : []));
  const suffix = '_unique_index';
  const stem = `${table}_${columns.join('_')}`;
  const name = stem.slice(0, maxIndexNameLength - suffix.length).replace(/_$/, '') + suffix;
  return { table, columns, where: filters.join(' AND ') || undefined, name, constraint: trace.scene.isSqlite ? `${stem}_index` : name };
}

/**
 * Whether a condition other than the key can skip or override the duplicate check. `check` is the call path to the query, starting at the
 * function that also runs `insert`.
 */
function allowsDuplicate(check: readonly CallPathLink[], insert: CallPathLink | undefined, refuses: boolean): boolean {
  return check.some(({ file, clause, call }, depth) => {
    const [asked, own] = [dependenciesInFileOf(file, call), clause === insert?.clause ? insert.call : undefined];
    const inserts = (e: Expr) => own !== undefined && contains(e.range, own.range);
    const isAnswer = (e: Expr) => dependenciesInFileOf(file, e).includes(call);
    const isKey = (e: Expr) => isValidity(subjectOf(e)) || asked.some((part) => isSameCode(subjectOf(part), subjectOf(e)));
    const operands = (e: Expr) => (e.kind === 'binary' && /^(?:and|or|&&|\|\|)$/.test(e.operator) ? [e.left, e.right] : []);
    const joined = exprsIn(file, clause).map((e) => (e.kind === 'case' && e.subject.kind === 'tuple' ? e.subject.items : operands(e)));
    const above = [...ancestorPairsOf(file, call)].flatMap(([e, below]) => (inserts(e) || e.kind === 'with' ? [] : conditionsAt(e, below)));
    if ([...joined.filter((all) => all.some(isAnswer)).flat(), ...above].some((e) => !isAnswer(e) && !inserts(e) && !isKey(e))) return true;
    const passed = asked.map((e) => bindingOf(file, e)?.source).map((e) => e?.from === 'parameter' && e.clause === clause && e.index);
    const isSwitch = (pattern: Expr, at: number) => !passed.includes(at) && !isUnderscored(pattern);
    if (own?.kind !== 'call') return depth > 0 && clause.def.clauses.some((each) => each.clause.patterns.some(isSwitch));
    const targetOf = (e: Expr) => calledName(e) + (e.kind === 'call' && isRepoCall(e) ? schemaOf(file, e.args[0]) : '');
    const repeats = (home: typeof clause, e: Expr) => exprsIn(file, home).some((other) => other !== e && targetOf(other) === targetOf(e));
    return (refuses ? [...file.owners.values()] : clause.def.clauses).some((home) => repeats(home, own) && !repeats(home, call));
  });
}

/** Returns the uses of a query's result, looking through `Repo.preload`. */
const usesOfRows = (file: FileFacts, e: Expr): readonly ResultUse[] =>
  usesOfValue(file, e).flatMap((use) =>
    use.kind === 'operand' && use.by.kind === 'call' && isRepoCall(use.by) && use.by.name === 'preload' ? usesOfRows(file, use.by) : use,
  );

/** Whether the use only tests that a row exists. Code that counts or inspects the rows may allow duplicates. */
function asksOnlyForPresence(use: ResultUse, isList: boolean): boolean {
  if (use.kind === 'matched') {
    const isPlain = (e: Expr) => (e.kind === 'list' ? e.items.length <= 1 : !isList || isUnderscored(e));
    const testsField = (e: Expr) => [...descendants(e)].some((part) => part.kind === 'pair' && part.value.kind !== 'variable');
    return use.patterns.every((e) => isPlain(e) && !testsField(e)) && !use.clauses?.some(({ guard }) => guard);
  }
  if (use.kind !== 'operand') return true;
  const { by } = use;
  if (!isList) return by.kind !== 'field' || by.name === 'id';
  return by.kind === 'binary'
    ? isEmptyList(by.right)
    : by.kind === 'call' && by.args.length === 1 && /^(?:empty\?|any\?|first)$/.test(by.name);
}

/** A sigil keeps the quotes around columns readable. */
const sqlString = (sql: string): string => (/[|\\#\r\n]/.test(sql) ? elixirString(sql) : `~s|${sql}|`);

function sqlOf(e: Expr): string {
  if (e.kind === 'list') return `(${e.items.map(sqlOf).join(', ')})`;
  if (e.kind === 'integer' || (e.kind === 'atom' && /^(?:true|false)$/.test(e.value))) return String(e.value);
  return `'${(e.kind === 'atom' ? e.value : (stringValue(e) ?? '')).replaceAll("'", "''")}'`;
}

function upsertEdits(
  write: ChangesetWrite,
  way: readonly CallPathLink[],
  { columns, where }: UniqueIndexPlan,
): readonly FileEdit[] | undefined {
  const options = upsertOptions(columns, where && `{:unsafe_fragment, ${sqlString(`("${columns.join('", "')}") WHERE ${where}`)}}`);
  if (mayHaveOtherCallers(way)) return passOptionsFromCaller(write, way, options);
  const edit = withOptions(write, options);
  return edit && toFileEdits(write.link.file, [edit]);
}

/** Whether the insert may have other callers, which do not check for the row first. */
const mayHaveOtherCallers = (way: readonly CallPathLink[]): boolean =>
  way.slice(1).some(({ file, clause }) => !onlyCallOf(file, clause.def));

/** Adds an optional `opts` parameter to the inserting function. Only the caller that checks for the row passes the upsert options. */
function passOptionsFromCaller(
  write: ChangesetWrite,
  way: readonly CallPathLink[],
  options: readonly string[],
): readonly FileEdit[] | undefined {
  const { file, clause } = write.link;
  const { def } = clause;
  const caller = way.at(-2);
  const last = clause.defaults.get(def.arity - 1) ?? clause.clause.patterns.at(-1);
  if (caller?.call.kind !== 'call' || caller.call.args.length !== def.arity || mayHaveOtherCallers(way.slice(0, -1)) || !last)
    return undefined;
  const heads = new Set([...file.owners.values()].filter((each) => each.def === def));
  if (heads.size > 1 || def.callback || findFunction(def.module, def.name, def.arity + 1) || write.call.args.length > write.index + 1)
    return undefined;
  const name = freshName(file, write.call, 'opts');
  const taken = withOptions(write, [name]);
  const given = withOptions({ link: caller, call: caller.call, index: def.arity - 1 }, options);
  return (
    taken && given && [...toFileEdits(file, [insertAt(last.range.end, `, ${name} \\\\ []`), taken]), ...toFileEdits(caller.file, [given])]
  );
}

const constraintArgumentsOf = ({ columns, constraint }: UniqueIndexPlan): string =>
  `${columns.length > 1 ? atomListCode(columns) : `:${columns[0]}`}, name: :${constraint}`;

/** Whether a changeset step sets an indexed column, or may make the row match the condition of a partial index. */
function mayAffectIndex(file: FileFacts, e: Expr, { columns, where = '' }: UniqueIndexPlan): boolean {
  if (e.kind !== 'call') return false;
  const enters = (field: Expr | undefined, value?: Expr) => {
    if (field?.kind !== 'atom') return false;
    const filter = where.split(' AND ').find((each) =>
      each
        .replace(/'[^']*'/g, '')
        .split(/\W+/)
        .includes(field.value),
    );
    const isExcluded = filter && value && isLiteral(value) && /^"\w+" (?:= |IN \()'/.test(filter) && !filter.includes(sqlOf(value));
    return columns.includes(field.value) || (filter !== undefined && !isExcluded);
  };
  const partsOf = (given: Expr | undefined) => (given ? dependenciesInFileOf(file, given).flatMap((part) => [...descendants(part)]) : []);
  if (e.name === 'cast') return partsOf(e.args[2]).some((part) => enters(part));
  if (e.name === 'change') return partsOf(e.args[1]).some((part) => part.kind === 'pair' && enters(part.key, part.value));
  return e.name === 'put_change' && enters(e.args[1], e.args[2]);
}

/** Adds `unique_constraint` to the schema's other functions that set an indexed column. Their duplicates would otherwise raise. */
function constrainOtherChangesets(
  scene: RaceProject,
  { link }: ChangesetWrite,
  index: UniqueIndexPlan,
  done: readonly FileEdit[],
): readonly FileEdit[] {
  const schema = schemaOfTable(scene, index.table, link.file);
  const [home] = schema === undefined ? [] : scene.project.sources.homesOf(schema);
  const file = home && fileAt(scene, home.path);
  if (!file) return [];
  const module = findModule(file, schema);
  return [...new Set(file.owners.values())]
    .filter(
      ({ def, clause }) => def.module === module && !done.some(({ path, range }) => path === file.path && contains(clause.range, range)),
    )
    .flatMap((clause) => exprsIn(file, clause).find((e) => mayAffectIndex(file, e, index)) ?? [])
    .flatMap((cast) => toFileEdits(file, [wrapInCall(file, cast, constraintFunctionAt(file, cast), constraintArgumentsOf(index))]));
}

/** Adds `unique_constraint` to the write's changeset: in the schema's changeset function if possible, otherwise at the write. */
function uniqueConstraintEdits(
  scene: RaceProject,
  { link: { file }, call, index }: ChangesetWrite,
  unique: UniqueIndexPlan,
): readonly FileEdit[] | undefined {
  const changeset = call.args[index] && definitionOf(file, call.args[index]);
  if (changeset?.kind !== 'call' || call.name.endsWith('!')) return undefined;
  const rest = constraintArgumentsOf(unique);
  const maker = schemaNamed(scene, changeset.module) && definitionCalled(scene, changeset);
  const [clause, ...more] = maker?.def.clauses ?? [];
  const result = clause && statementsOf(clause.clause.body).at(-1);
  if (maker && result?.kind === 'call' && result.piped && more.length === 0) {
    return toFileEdits(maker.file, [wrapInCall(maker.file, result, constraintFunctionAt(maker.file, result), rest)]);
  }
  const edit = wrapArgumentInCall(file, call, index, constraintFunctionAt(file, call), rest);
  return edit && toFileEdits(file, [edit]);
}

function constraintFunctionAt(file: FileFacts, near: Expr): string {
  const isImported = moduleOf(file, near)?.imports.some(({ module, only }) => module === 'Ecto.Changeset' && !only);
  return `${isImported ? '' : `${aliasedModuleName(file, near, 'Ecto.Changeset')}.`}unique_constraint`;
}

/**
 * Creates the index's migration, with a version after all existing ones. Prefers the folder of a migration that mentions the table. Returns
 * undefined if the project has no migrations.
 */
function migrationOf({ project, paths, now }: RaceProject, { table, columns, where, name }: UniqueIndexPlan): Draft['created'] {
  const migrations = paths.flatMap((path) => {
    const [, folder, version] = /^(.*migrations\/)(\d+)_[^/]+\.exs$/.exec(path) ?? [];
    return folder && version ? [{ folder, version: BigInt(version), text: withBlankProse(project.textOf(path) ?? '') }] : [];
  });
  const home = migrations.find(({ text }) => text.includes(`table(:${table}`) || text.includes(`table("${table}"`)) ?? migrations[0];
  if (!home) return undefined;
  const stamp = BigInt(now.toISOString().replace(/\D/g, '').slice(0, 14));
  const version = migrations.reduce((least, each) => (each.version >= least ? each.version + 1n : least), stamp);
  const namespace = /^defmodule ((?:\w+\.)*)\w+ do/m.exec(home.text)?.[1] ?? '';
  const module = `add_${name}`.replace(/(?:^|_+)(\w)/g, (_, letter: string) => letter.toUpperCase());
  const options = [`name: :${name}`, ...(where ? [`where: ${sqlString(where)}`] : [])];
  const [opening, oneLine] = [`create unique_index(:${table}, ${atomListCode(columns)},`, options.join(', ')];
  const create =
    `    ${opening} ${oneLine})`.length <= 98 ? `${opening} ${oneLine})` : `${opening}\n         ${options.join(',\n         ')}\n       )`;
  const text = elixir`
    defmodule ${namespace + module} do
      use Ecto.Migration

      def change do
        ${create}
      end
    end`;
  return { path: `${home.folder}${version}_add_${name}.exs`, text: `${text}\n` };
}

/** Returns what a condition tests, without its negations and comparisons with `nil`. */
function subjectOf(e: Expr): Expr {
  if (e.kind === 'unary' && (e.operator === 'not' || e.operator === '!')) return subjectOf(e.operand);
  if (e.kind === 'binary' && /^[!=]==?$/.test(e.operator) && isAtom(e.right, 'nil')) return subjectOf(e.left);
  return e.kind === 'call' && e.name === 'is_nil' && e.args[0] ? subjectOf(e.args[0]) : e;
}

const isValidity = (e: Expr): boolean => e.kind === 'field' && e.name === 'valid?';
