/** Summarizes a failing run as the `Evidence` from which `--fix` derives edits. Row values are not included. */
import type { Evidence, ObservedCall, ObservedStep, ObservedTable } from '../../core/lab/race-evidence';
import type { Row, Table } from '../database/database';
import type { History, Run, Side, Step } from '../history/race';
import { classOf, isError } from '../history/result';
import { durableSteps } from '../oracles/race/durable';
import { sides } from '../oracles/race/outcome';
import { conditionsOf, expectsSeveralRows } from './conditions';
import { staleReadOf } from './culprit';
import type { Stage } from './runner';

type EvidenceContext = Pick<Stage, 'names' | 'isSqlite' | 'tables'>;

export function evidenceOfRace(run: Run, { runs }: Pick<History, 'runs'>, subject: EvidenceContext, lostIn?: string): Evidence {
  const stale = staleReadOf(run.steps, lostIn)?.read;
  const calls = sides.map((side) => callEvidence(side, run, runs, subject, (step) => step === stale));
  return { calls, tables: tablesOf(calls, [run, ...runs], subject), isCrash: false, ...(subject.isSqlite && { isSqlite: true }) };
}

/**
 * Builds the evidence for a crash. Marks as blamed the last commit, write or external effect before the kill, and all those that should
 * have followed, since together they should be atomic.
 */
export function evidenceOfCrash({ run, whole }: { readonly run: Run; readonly whole: Run }, subject: EvidenceContext): Evidence {
  const done = durableSteps(run.steps.slice(0, run.diedAfter).filter(({ side }) => side === 'a')).length;
  const together = durableSteps(whole.steps)
    .slice(Math.max(0, done - 1))
    .flatMap(({ writes }) => writes);
  const calls = [callEvidence('a', whole, [whole], subject, (step) => run.diedAfter !== undefined && together.includes(step))];
  return { calls, tables: tablesOf(calls, [whole], subject), isCrash: true, ...(subject.isSqlite && { isSqlite: true }) };
}

function callEvidence(
  side: Side,
  run: Run,
  serial: readonly Run[],
  { names }: EvidenceContext,
  isBlamed: (step: Step) => boolean,
): ObservedCall {
  const stepsIn = ({ steps }: Run) => steps.filter((step) => step.side === side);
  const refused = serial.filter(({ answers }) => isError(classOf(answers[side])));
  return {
    name: names[side],
    steps: stepsIn(run).flatMap((step) => stepEvidence(step, isBlamed(step))),
    isRefusedSecond: refused.some(({ order }) => order?.[1] === side),
    writesAndFails: refused.some((each) => durableSteps(stepsIn(each)).some(({ step }) => step.store === 'sql')),
  };
}

function operationKindOf({ store, effect, label }: Step): ObservedStep['does'] | undefined {
  if (store === 'mail' || store === 'provider' || store === 'pubsub') return effect === 'read' ? undefined : 'effect';
  if (store !== 'sql' || effect === 'message') return undefined;
  if (effect !== 'write') return effect;
  return label.startsWith('INSERT') ? 'insert' : label.startsWith('DELETE') ? 'delete' : 'update';
}

function stepEvidence(step: Step, isBlamed: boolean): readonly ObservedStep[] {
  const { tables = [], stack, transaction, argument, uses = [], source } = step;
  const does = operationKindOf(step);
  if (!does) return [];
  return [
    {
      does,
      tables,
      stack: stack.filter(({ own }) => own).map(({ path, line }) => ({ path, line })),
      isInTransaction: transaction !== undefined,
      ...(argument !== undefined && { argument: { index: argument, fields: uses.flatMap(({ field }) => field ?? []) } }),
      ...(source && { conditions: conditionsOf(source) }),
      ...(source && expectsSeveralRows(source) && { expectsSeveral: true }),
      ...(isBlamed && { isBlamed }),
    },
  ];
}

/** Strips the `Repo:` prefix that table names have when there are several databases. SQL statements do not use it. */
const stripRepoPrefix = (name: string): string => name.slice(name.indexOf(':') + 1);

/** Describes the tables that the calls access, and those that their foreign keys refer to. `runs[0]` must be the failing run. */
function tablesOf(calls: readonly ObservedCall[], runs: readonly Run[], subject: EvidenceContext): Evidence['tables'] {
  const all = subject.tables();
  const named = all.filter(({ name }) => calls.some(({ steps }) => steps.some(({ tables }) => tables.includes(stripRepoPrefix(name)))));
  const parents = all.filter(({ name }) => named.some(({ foreignKeys }) => foreignKeys.some(({ table }) => table === name)));
  return Object.fromEntries([...new Set([...named, ...parents])].map((table) => [stripRepoPrefix(table.name), tableEvidence(table, runs)]));
}

function tableEvidence({ name, primaryKey, foreignKeys, unbounded }: Table, runs: readonly Run[]): ObservedTable {
  const keyOf = (row: Row) => JSON.stringify(primaryKey.length > 0 ? primaryKey.map((column) => row[column]) : row);
  const changed: Record<string, ObservedTable['changed'][string]> = {};
  const inserted = runs.map(({ before, rows }) => {
    const earlier = new Map(before[name]?.map((row) => [keyOf(row), row]));
    for (const row of rows[name] ?? []) {
      const old = earlier.get(keyOf(row)) ?? row;
      for (const [column, value] of Object.entries(row))
        if (value !== old[column]) changed[column] = valueKindOf(value ?? old[column] ?? '');
    }
    return rows[name]?.filter((row) => !earlier.has(keyOf(row))) ?? [];
  });
  const twins = findDuplicateRows(inserted[0] ?? [], runs[0]?.before[name] ?? []);
  const serial = inserted.flatMap((rows, at) => (runs[at]?.order && findDuplicateRows(rows, [])) || []).map(({ columns }) => columns);
  const [key, ...more] = primaryKey;
  return {
    ...(key !== undefined && more.length === 0 && { key }),
    references: Object.fromEntries(
      foreignKeys.flatMap(({ columns, table }) => (columns.length === 1 ? [[columns[0], stripRepoPrefix(table)]] : [])),
    ),
    changed,
    ...(unbounded && { unbounded }),
    ...(twins && { twins: { ...twins, earlier: [...twins.earlier, ...serial] } }),
  };
}

const valueKindOf = (value: string) => (/^-?\d+(?:\.\d+)?$/.test(value) ? 'number' : /^\d{4}-\d\d-\d\d/.test(value) ? 'time' : 'other');

/** Only this many inserted rows are searched for duplicates. A call that inserts more is probably a bulk import. */
const maxRowsToPair = 40;

/** Finds the two most similar inserted rows, and returns the columns in which they agree with each other and with the `earlier` rows. */
function findDuplicateRows(inserted: readonly Row[], earlier: readonly Row[]): ObservedTable['twins'] {
  const agreeing = (x: Row, y: Row) => Object.keys(x).filter((column) => x[column] === y[column]);
  const [best] = inserted
    .slice(0, maxRowsToPair)
    .flatMap((row, at, all) => all.slice(at + 1).map((other) => ({ row, columns: agreeing(row, other) })))
    .sort((x, y) => y.columns.length - x.columns.length);
  if (!best) return undefined;
  const others = new Map(earlier.map((row) => agreeing(best.row, row)).map((columns) => [columns.join(), columns]));
  return { columns: best.columns, earlier: [...others.values()] };
}
