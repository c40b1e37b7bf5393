/** Locks one row with `FOR UPDATE` in both calls, in a transaction with what they read and write under it. */
import { type Binding, bindingOf } from '../analysis/values/bindings';
import { statementOf } from '../analysis/values/result-branches';
import { type FileFacts, groupBy, parentOf, stepsUpFrom } from '../elixir/facts';
import type { Expr } from '../elixir/ir';
import { insertAt } from '../lint/edits/basic';
import { codeOf, elixir } from '../lint/edits/code';
import { freshName } from '../lint/edits/names';
import { queryMacro } from '../rules/race/edits/ecto-query';
import { lockedRead } from '../rules/race/edits/row-lock';
import { contains, type TextEdit } from '../text/positions';
import type { Evidence } from '../text/race-evidence';
import { enumerated } from '../text/words';
import { lockTargetsOf } from './conflicts';
import { costs, type Draft, editsIn, type FileEdit, helper, type Snippet } from './draft';
import { type Guard, guardsOf, keyCode, type Lock, reloadFunction } from './guards';
import type { Link } from './paths';
import { callsLeadingTo, type Key, traceOf } from './rows';
import { isSqlite, lastPartOf, repoOf, type Scene, schemaOfTable, writtenName } from './scene';
import { enclose, sectionAround } from './transaction';
import { wrapClauses } from './wrapper';

const mostTargets = 4;

interface Option {
  readonly table: string;
  readonly guards: readonly Guard[];
  readonly cost: number;
}

/** Each option for the first failure, together with what the others need. */
export function rowLocks(scene: Scene, failures: readonly Evidence[]): readonly Draft[] {
  const [first = [], ...others] = failures.map((evidence) => optionsFor(scene, evidence));
  return first.flatMap((option) => {
    const more = others.flatMap(
      (options) => options.find(({ table, cost }) => table === option.table && cost <= (options[0]?.cost ?? 0)) ?? options[0] ?? [],
    );
    return (
      draftOf(
        scene,
        [option, ...more].flatMap(({ guards }) => guards),
        option.cost,
      ) ?? []
    );
  });
}

function optionsFor(scene: Scene, evidence: Evidence): readonly Option[] {
  const traces = evidence.calls.map((call) => traceOf(scene, evidence, call));
  const byTable = lockTargetsOf(evidence).map((table) =>
    [true, false].flatMap((isWide) => {
      const wanted = traces.flatMap((trace) => guardsOf(trace, table, isWide));
      const guards = wanted.filter((guard) => guard !== undefined);
      const cost = (guards.length < wanted.length ? costs.partial : 0) + (guards.some(({ spansLoop }) => spansLoop) ? costs.loop : 0);
      return guards.length > 0 ? [{ table, guards, cost }] : [];
    }),
  );
  return byTable
    .filter(({ length }) => length > 0)
    .slice(0, mostTargets)
    .flatMap((options, guess) => options.map((option) => ({ ...option, cost: costs.lock + option.cost + guess * costs.laterGuess })))
    .sort((x, y) => x.cost - y.cost);
}

const linkOf = ({ path, at }: Guard): Link => path[at] as Link;

function draftOf(scene: Scene, guards: readonly Guard[], cost: number): Draft | undefined {
  const built = [...groupBy(guards, (guard) => linkOf(guard).clause.def).values()].map((some) => lockedFunction(scene, some));
  if (built.includes(undefined)) return undefined;
  const moved = built.flatMap((each) => (each?.movesEffect ? each.name : []));
  const tables = [...new Set(guards.map(({ table }) => `\`${table}\``))];
  const rows = `the ${enumerated(tables)} row${tables.length > 1 ? 's' : ''}`;
  const where = `in ${enumerated(built.flatMap((each) => each?.name ?? []))}`;
  const verb = guards.some(({ lock }) => lock.by === 'heads' || lock.by === 'reload') ? 'Reload' : 'Lock';
  return {
    kind: 'row-lock',
    title: isSqlite(scene) ? `Check and write in one immediate transaction, ${where}` : `${verb} ${rows} with FOR UPDATE ${where}`,
    caveats: moved.map(movedEffect),
    edits: built.flatMap((each) => each?.edits ?? []),
    cost: cost + (moved.length > 0 ? costs.movesEffect : 0),
  };
}

export const movedEffect = (name: string): string =>
  `A broadcast, mail or request in ${name} now runs before the commit. Move it behind the transaction if it can wait.`;

export const nameOf = ({ clause: { def } }: Link): string => `\`${lastPartOf(def.module.name)}.${def.name}/${def.arity}\``;

/** The guards are those of one function. */
function lockedFunction(
  scene: Scene,
  guards: readonly Guard[],
): { name: string; edits: readonly FileEdit[]; movesEffect: boolean } | undefined {
  const first = guards[0] as Guard;
  const link = linkOf(first);
  const { file } = link;
  const repo = repoOf(scene, file, [first.path.at(-1)?.call ?? link.call]);
  if (repo === undefined) return undefined;
  const common = {
    file,
    repo,
    effects: guards.flatMap((guard) =>
      callsLeadingTo(
        guard.trace,
        linkOf(guard),
        guard.trace.call.steps.filter(({ does }) => does === 'effect'),
      ),
    ),
    keepsFailedWrites: guards.some(({ trace }) => trace.call.writesAndFails),
  };
  const needed: TextEdit[] = [];
  const writer = (guard: Guard) => lockWriter(scene, guard, writtenName(file, link.call, repo), needed);

  const heads = guards.find(({ lock }) => lock.by === 'heads');
  const wrapped =
    heads?.lock.by === 'heads' ? [wrapClauses(scene, common, link.clause.def, heads.lock.indexes, writer(heads).reloads)] : [];
  const inBodies = groupBy(
    guards.filter(({ table }) => table !== heads?.table),
    (guard) => linkOf(guard).clause,
  );
  const enclosed = [...inBodies.values()].map((all) => {
    const operations = all.flatMap((guard) => guard.operations);
    const section = sectionAround(file, operations);
    const ordered = [...groupBy(all, ({ table }) => table).values()].map(
      (same) => same.find(({ lock }) => lock.by === 'key') ?? (same[0] as Guard),
    );
    const locks = section ? ordered.map((guard) => writer(guard).within(section.statements)) : [undefined];
    if (locks.includes(undefined)) return undefined;
    return enclose(scene, {
      ...common,
      operations,
      prelude: locks.flatMap((each) => each?.prelude ?? []),
      edits: locks.flatMap((each) => each?.edits ?? []),
      isInTransaction: heads !== undefined || all.every(({ isInTransaction }) => isInTransaction),
    });
  });
  const parts = [...wrapped, ...enclosed];
  if (parts.includes(undefined)) return undefined;
  const edits = editsIn(file, [...parts.flatMap((part) => part?.edits ?? []), ...needed]);
  return { name: nameOf(link), edits, movesEffect: parts.some((part) => part?.movesEffect) };
}

interface Placed {
  readonly prelude: readonly string[];
  readonly edits: readonly TextEdit[];
}

/** Writes the statements that take a guard's lock. What they need of the module is added to `needed`. */
function lockWriter(scene: Scene, guard: Guard, repo: string, needed: TextEdit[]) {
  const link = linkOf(guard);
  const { file, call: near } = link;
  const use = ({ code, edits }: Snippet): string => {
    needed.push(...edits);
    return code;
  };
  const macro = (name: 'from' | 'lock') => {
    const found = queryMacro(file, near, name);
    return use({ code: found.name, edits: found.edits });
  };
  const key = guard.trace.evidence.tables[guard.table]?.key ?? 'id';
  const module = schemaOfTable(scene, guard.table.replace(/^.*\./, ''), file);
  const schema = module && writtenName(file, near, module);
  const hasPrefix = guard.table.includes('.');
  const locking = (source: string) => (isSqlite(scene) ? source : `${macro('lock')}(${source}, "FOR UPDATE")`);

  const reload = (name: string) => elixir`
    # ${isSqlite(scene) ? 'Reloads the columns of the row' : 'Locks the row until the transaction ends, and reloads its columns'}. Preloads are kept.
    defp ${name}(%schema{} = row) do
      current = ${repo}.get!(${locking('schema')}, row.${key}${hasPrefix ? ', prefix: row.__meta__.prefix' : ''})
      Map.merge(row, Map.take(current, schema.__schema__(:fields)))
    end`;
  const byKeys = (column: string, value: string, isList: boolean): readonly string[] => {
    if (isSqlite(scene)) return [];
    if (column === key && !isList) return [`${repo}.get(${locking(`${schema}`)}, ${value})`];
    const row = freshName(file, near, guard.table.charAt(0));
    const filter = isList ? `in ^${value}, order_by: ${row}.${key}` : `== ^${value}`;
    return [`${repo}.all(${macro('from')}(${row} in ${schema}, where: ${row}.${column} ${filter}, lock: "FOR UPDATE"))`];
  };
  const reloads = (names: readonly string[], mayBeNil = false): readonly string[] => [
    ...(names.length > 1 && schema && !isSqlite(scene)
      ? [inOrder, ...byKeys(key, `[${names.map((name) => `${name}.${key}`).join(', ')}]`, true)]
      : []),
    ...names.map((name) => `${name} = ${mayBeNil ? `${name} && ` : ''}${use(helper(file, near, reloadFunction, reload))}(${name})`),
  ];

  function within(statements: readonly Expr[]): Placed | undefined {
    const lock: Lock = guard.lock;
    if (lock.by === 'heads') return undefined;
    if (lock.by === 'read') {
      if (isSqlite(scene)) return { prelude: [], edits: [] };
      const found = queryMacro(file, near, 'lock');
      const { edit, needsMacro } = lockedRead(file, lock.read, found.name, 'FOR UPDATE');
      if (needsMacro) needed.push(...found.edits);
      return { prelude: [], edits: [edit] };
    }
    if (lock.by === 'reload') {
      const code = reloads(
        lock.rows.map(({ name }) => name),
        lock.rows.some((row) => mayBeNil(file, row, statements)),
      );
      return placed(file, statements, lock.rows, code, code);
    }
    if (!schema) return undefined;
    const values = lock.keys.map((each) => keyCode(link, each));
    const [statement] = byKeys(lock.column, values.length > 1 ? `[${values.join(', ')}]` : values.join(), lock.isList || values.length > 1);
    if (statement === undefined) return { prelude: [], edits: [] };
    const roots = lock.keys.flatMap(({ root }) => bindingOf(file, root) ?? []);
    const guarded = lock.keys.length === 1 && isOptional(file, lock.keys[0] as Key) ? `if ${values.join()}, do: ${statement}` : statement;
    const why = values.length > 1 ? inOrder : '# Concurrent calls wait for this lock, and then see what this one has written.';
    return placed(file, statements, roots, [why, `${guarded}\n`], [`_locked = ${statement}`]);
  }
  return { reloads, within };
}

const inOrder = '# All calls lock these rows in the same order, or they would deadlock.';

/** At the start of the statements; as `steps` of their `with` if that binds a variable which the lock needs. */
function placed(
  file: FileFacts,
  statements: readonly Expr[],
  needs: readonly Binding[],
  prelude: readonly string[],
  steps: readonly string[],
): Placed | undefined {
  const late = needs
    .filter(({ at }) => statements.some(({ range }) => contains(range, at.range)))
    .sort((x, y) => x.at.id - y.at.id)
    .at(-1);
  if (!late) return { prelude, edits: [] };
  const [around, step] = [...stepsUpFrom(file, late.at)].find(([above]) => above.kind === 'with' || above.kind === 'block') ?? [];
  if (!around || !step) return undefined;
  const column = ' '.repeat(step.range.start - file.text.lastIndexOf('\n', step.range.start) - 1);
  if (around.kind === 'with' && around.steps.includes(step))
    return { prelude: [], edits: [insertAt(step.range.end, steps.map((code) => `,\n${column}${code}`).join(''))] };
  if (step.kind !== 'match' || !contains(step.pattern.range, late.at.range) || step === statements.at(-1)) return undefined;
  return { prelude: [], edits: [insertAt(step.range.end, prelude.map((code) => `\n${column}${code.trimEnd()}`).join(''))] };
}

/** `row = get(id)`, where nothing has branched on it since. */
function mayBeNil(file: FileFacts, { at, source }: Binding, [first]: readonly Expr[]): boolean {
  if (source.from !== 'value' || source.path.length > 0 || (source.expr.kind === 'call' && source.expr.name.endsWith('!'))) return false;
  const bound = parentOf(file, at);
  const isPlain = bound?.kind === 'match' && bound.value === source.expr;
  return isPlain && first !== undefined && parentOf(file, statementOf(file, bound)) === parentOf(file, first);
}

/** A key that is looked up in parameters may be missing, and Ecto refuses to compare with `nil`. */
function isOptional(file: FileFacts, { root, fields }: Key): boolean {
  const source = bindingOf(file, root)?.source;
  return fields.length === 0 && source?.from === 'value' && /\[|\.get\(/.test(codeOf(file, source.expr.range));
}
