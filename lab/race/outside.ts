/** Adds a run's external effects, such as mail and jobs, to its rows as pseudo-tables. See lab/history/effects.ts. */
import { option } from '../../core/lab/advice';
import { effectTable } from '../history/effects';
import type { Rows, Step } from '../history/race';
import { type NoArgument, request } from '../nodes/protocol';
import type { Scenario } from './scenario';

export interface CollectedEffects {
  readonly rows: readonly { readonly table: string; readonly row: Rows[string][number] }[];
  /** The mock functions and HTTP requests that were called but had no stub. */
  readonly unanswered: readonly string[];
}

export const watchEffects = request<NoArgument, readonly { module: string; reason: string }[]>('Netsplit.Race.Effects', 'watch');
export const collectEffects = request<{ nodes: readonly string[] }, CollectedEffects>('Netsplit.Race.Effects', 'collect');

const isObanJobsTable = (table: string): boolean => /(?:^|[.:])oban_jobs$/.test(table);

/**
 * Returns `rows` plus tables such as `mail:sent` for the external effects. Splits `oban_jobs` into one table per worker, and adds those
 * tables' primary keys to `keys`. In `ignore`, an `oban_jobs` entry applies to all workers, and `mail` or `provider` drops that kind of
 * effect.
 */
export function withEffects(rows: Rows, effects: CollectedEffects['rows'], ignore: readonly string[], keys: Record<string, string>): Rows {
  const all = new Map<string, Rows[string][number][]>();
  const add = (table: string, row: Rows[string][number]) => all.get(table)?.push(row) ?? all.set(table, [row]);
  const others = Object.entries(rows).filter(([table]) => !isObanJobsTable(table) || ignore.includes(table));
  for (const [table, jobs] of Object.entries(rows).filter(([name]) => isObanJobsTable(name) && !ignore.includes(name)))
    for (const job of jobs) {
      const name = effectTable('job', job.worker ?? '');
      keys[name] = 'id';
      add(name, Object.fromEntries(Object.entries(job).filter(([column]) => !ignore.includes(`${table}.${column}`))));
    }
  for (const { table, row } of effects) if (!ignore.some((kind) => table.startsWith(`${kind}:`))) add(table, row);
  return Object.fromEntries([...others, ...all]);
}

/** Drops the mailer's generated frames from a mail step, so that it points at the sender rather than at the mailer's `use` line. */
export function dropMailerFrames(step: Step): Step {
  const sender =
    step.store === 'mail'
      ? step.stack.findIndex((frame) => !/\.(?:deliver(?:_many|_now|_later)?!?|instrument)\/\d$/.test(frame.function))
      : 0;
  return sender > 0 ? { ...step, stack: step.stack.slice(sender) } : step;
}

export function missingStubMessage([name = '']: readonly string[], { a }: Scenario): string {
  const isRequest = name.includes(' ');
  const call = `a call ${isRequest ? 'requests' : 'uses the mock'} ${name}`;
  if (a.kind === 'recorded')
    return `${call}, for which its test gave no answer that can be replayed. Race it with ${option('call')}, and stub that in ${option('setup')}.`;
  return `${call}, which has no stub. Add one to the setup with ${isRequest ? 'Req.Test.stub' : 'Mox.stub'}.`;
}
