/** Adds what the calls of a run did outside the database to its rows, as lab/history/effects.ts describes. */
import { effectTable } from '../history/effects';
import type { Rows, Step } from '../history/race';
import { type NoArgument, request } from '../nodes/protocol';
import type { Scenario } from './scenario';

export interface Collected {
  readonly rows: readonly { readonly table: string; readonly row: Rows[string][number] }[];
  /** The functions of mocks, and the requests, that had no answer. */
  readonly unanswered: readonly string[];
}

export const watchEffects = request<NoArgument, readonly { module: string; reason: string }[]>('Netsplit.Race.Effects', 'watch');
export const collectEffects = request<{ nodes: readonly string[] }, Collected>('Netsplit.Race.Effects', 'collect');

const isJobs = (table: string): boolean => /(?:^|[.:])oban_jobs$/.test(table);

/** What `ignore` says of `oban_jobs` holds for the tables of its workers, and `mail` stands for all mail. `keys` gets their keys. */
export function withEffects(rows: Rows, effects: Collected['rows'], ignore: readonly string[], keys: Record<string, string>): Rows {
  const all = new Map<string, Rows[string][number][]>();
  const add = (table: string, row: Rows[string][number]) => all.get(table)?.push(row) ?? all.set(table, [row]);
  const others = Object.entries(rows).filter(([table]) => !isJobs(table) || ignore.includes(table));
  for (const [table, jobs] of Object.entries(rows).filter(([name]) => isJobs(name) && !ignore.includes(name)))
    for (const job of jobs) {
      const name = effectTable('job', job.worker ?? '');
      keys[name] = 'id';
      add(name, Object.fromEntries(Object.entries(job).filter(([column]) => !ignore.includes(`${table}.${column}`))));
    }
  for (const { table, row } of effects) if (!ignore.some((kind) => table.startsWith(`${kind}:`))) add(table, row);
  return Object.fromEntries([...others, ...all]);
}

/** The line that makes a module a mailer says nothing about the mail. */
export function atSender(step: Step): Step {
  const sender =
    step.store === 'mail'
      ? step.stack.findIndex((frame) => !/\.(?:deliver(?:_many|_now|_later)?!?|instrument)\/\d$/.test(frame.function))
      : 0;
  return sender > 0 ? { ...step, stack: step.stack.slice(sender) } : step;
}

export function whyUnanswered([name = '']: readonly string[], { a }: Scenario): string {
  const isRequest = name.includes(' ');
  const call = `a call ${isRequest ? 'requests' : 'uses the mock'} ${name}`;
  if (a.kind === 'recorded')
    return `${call}, for which its test gave no answer that can be replayed. Race it with --call, and stub that in --setup.`;
  return `${call}, which has no stub. Add one to the setup with ${isRequest ? 'Req.Test.stub' : 'Mox.stub'}.`;
}
