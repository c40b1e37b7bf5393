/** Simulates a call that uses a database, a mailer and an external provider, to produce crash histories without real nodes. */
import type { History, Run, Side, Step } from '../../lab/history/race';
import { crashPoints } from '../../lab/oracles/race/durable';
import { type RetryFailure, survivesRetry } from '../../lab/oracles/race/retry';

/**
 * One step of the simulated call:
 * - `check` returns early if the work is marked as done, and `mark` marks it.
 * - `set` stores a plan and a random token. `add` and `take` change a balance.
 * - `insert` adds a row, `upsert` adds it only once, and `next` adds one for a different wallet each time.
 * - `clear` deletes all items, and `refill` adds one.
 * - `charge` creates something at a provider. `charge once` does so with an idempotency key.
 */
export type Operation =
  | ('check' | 'mark' | 'read' | 'begin' | 'commit')
  | (
      | 'set'
      | 'add'
      | 'take'
      | 'insert'
      | 'upsert'
      | 'next'
      | 'clear'
      | 'refill'
      | 'log'
      | 'lease'
      | 'release'
      | 'try'
      | 'renumber'
      | 'begin plan'
      | 'extend'
    )
  | ('job' | 'mail' | 'charge' | 'charge once');

type Row = Record<string, string | null>;
type RowsByTable = Record<string, Row[]>;

const initialRows = (): RowsByTable => ({
  accounts: [{ id: '700000001', plan: 'free', token: null, paid_until: '2030-01-01' }],
  wallets: [
    { id: '710000001', balance: '10' },
    { id: '710000002', balance: '20' },
  ],
  tasks: [{ id: '720000001', locked_until: null, attempts: '0', position: '1' }],
  events: [],
  fees: [],
  invoices: [],
  items: [{ account: '1' }, { account: '2' }],
  audit_logs: [],
});

/** A write to a table. `change` returns a truthy value if it changed a row. */
type Write = readonly [table: string, change: (rows: Row[], side: Side) => unknown];
const insert: Write[1] = (rows) => rows.push({ account: '700000001' });
const insertOnce: Write[1] = (rows, side) => rows.length === 0 && insert(rows, side);
const incrementColumn =
  (index: number, column: string, by: number): Write[1] =>
  (rows) =>
    Object.assign(rows[index] ?? {}, { [column]: `${Number(rows[index]?.[column]) + by}` });

const writes: Partial<Record<Operation, Write>> = {
  mark: ['events', insertOnce],
  set: ['accounts', ([row = {}], side) => Object.assign(row, { plan: 'pro', token: `random ${side}` })],
  add: ['wallets', incrementColumn(0, 'balance', 5)],
  take: ['wallets', incrementColumn(1, 'balance', -5)],
  try: ['tasks', incrementColumn(0, 'attempts', 1)],
  renumber: ['tasks', ([row = {}]) => Object.assign(row, { position: '0' })],
  'begin plan': ['accounts', ([row = {}]) => Object.assign(row, { plan: 'changing' })],
  extend: ['accounts', ([row = {}]) => Object.assign(row, { paid_until: `${Number(row.paid_until?.slice(0, 4)) + 1}-01-01` })],
  lease: ['tasks', ([row = {}]) => Object.assign(row, { locked_until: '2030-01-01 00:05:00' })],
  release: ['tasks', ([row = {}]) => Object.assign(row, { locked_until: null })],
  insert: ['fees', insert],
  upsert: ['invoices', insertOnce],
  next: ['fees', (rows) => rows.push({ wallet: `${710000001 + rows.length}` })],
  clear: ['items', (rows) => rows.splice(0).length],
  refill: ['items', insert],
  log: ['audit_logs', insert],
  job: ['job:Shop.Ship', insert],
  mail: ['mail:Shop.Mailer', insert],
  charge: ['provider:Bank.charge/1', insert],
  'charge once': ['provider:Bank.charge/2', insertOnce],
};

function run(program: readonly Operation[], order: 'a' | 'b' | 'ab', isJob: boolean, crashAfter?: number): Run {
  let stored = initialRows();
  const outside: RowsByTable = {};
  const steps: Step[] = [];
  for (const side of [...order] as Side[]) {
    let open: RowsByTable | undefined;
    for (const [index, operation] of program.entries()) {
      if (side === 'a' && steps.length === crashAfter) break;
      if (operation === 'begin') {
        open = structuredClone(stored);
        continue;
      }
      const stack = [{ path: 'lib/shop.ex', line: index + 1, function: 'Shop.call/0', own: true }];
      const base = { actor: side, alternatives: [], side, node: side === 'a' ? 0 : 1, process: null, target: null, stack };
      const sql = { ...base, store: 'sql' as const, ...(open && { transaction: 0 }) };
      const [table, change] = writes[operation] ?? [];
      if (table && change) {
        const store = (['mail', 'provider'] as const).find((kind) => table.startsWith(kind));
        const world = store ? outside : (open ?? stored);
        world[table] ??= [];
        const isChanged = change(world[table], side);
        const name = operation === 'job' ? 'oban_jobs' : table;
        if (store) steps.push({ ...base, store, effect: 'write', label: operation, target: table });
        else steps.push({ ...sql, effect: 'write', label: `WRITE ${name}`, ...(Boolean(isChanged) && { changed: [name] }) });
      } else if (operation === 'commit') {
        steps.push({ ...sql, effect: 'message', label: 'COMMIT' });
        [stored, open] = [open ?? stored, undefined];
      } else {
        steps.push({ ...sql, effect: 'read', label: 'SELECT events' });
        if (operation === 'check' && (open ?? stored).events?.length) break;
      }
    }
  }
  const answers = Object.fromEntries([...order].map((side) => [side, { value: { atom: ':ok' } }]));
  const jobs = isJob ? { a: 'retried' as const } : {};
  const state = { observed: [], before: initialRows(), rows: { ...stored, ...outside } };
  return { nodes: 2, order, steps, followed: true, answers, jobs, ...state, ...(crashAfter !== undefined && { diedAfter: crashAfter }) };
}

interface Options {
  readonly isJob?: boolean;
  readonly ignore?: readonly string[];
  /** Kill the call after every step, and not only at its crash points. */
  readonly isExhaustive?: boolean;
}

/** The failing verdicts of all crashes of a program. */
export function crashAll(
  program: readonly Operation[],
  { isJob = false, ignore = [], isExhaustive = false }: Options = {},
): RetryFailure[] {
  const [once, other, twice] = [run(program, 'a', isJob), run(program, 'b', isJob), run(program, 'ab', isJob)];
  const keys = { accounts: 'id', wallets: 'id', tasks: 'id' };
  const history: History = { version: 1, startedAt: Date.UTC(2030, 0, 1), nodeNames: [], keys, ignore, runs: [once, other, twice] };
  const points = isExhaustive ? once.steps.map((_, index) => index) : crashPoints(once.steps).points;
  return [...(isJob ? [twice] : []), ...points.map((point) => run(program, 'ab', isJob, point))]
    .map((crashed) => survivesRetry(history, crashed))
    .filter((verdict) => verdict.status === 'fail');
}

export const stepsOf = (program: readonly Operation[]): readonly Step[] => run(program, 'a', false).steps;
