/**
 * A run's external side effects are stored as pseudo-tables in `Run.rows`, so that every oracle compares them. Empty tables may be absent.
 *
 * | Table | A row for each | Columns |
 * | --- | --- | --- |
 * | `mail:sent` | delivered mail | `to`, `subject` |
 * | `provider:Shop.BankMock.charge/2`, `provider:POST api.example.com/charges` | resource that a call created | `arguments` |
 * | `job:Shop.Reminder` | job of that worker, moved out of `oban_jobs` | those of `oban_jobs` |
 *
 * Sending a mail or calling a provider (an external service) is also a `write` step whose `target` is the table. A failed call leaves no
 * row, repeats of an idempotent call share one, and a read-only call is not a step. Jobs are inserted by SQL steps, so they can be rolled
 * back.
 */

export type EffectKind = 'mail' | 'provider' | 'job';

const kinds: readonly EffectKind[] = ['mail', 'provider', 'job'];

export const effectTable = (kind: EffectKind, name: string): string => `${kind}:${name}`;

/** Returns undefined for a real database table. */
export const effectKindOf = (table: string): EffectKind | undefined => kinds.find((kind) => table.startsWith(`${kind}:`));

/** Returns the table name without its prefix: the provider's function or request, or the worker. */
export const effectNameOf = (table: string): string => table.slice(table.indexOf(':') + 1);

/** Returns the noun for `count` rows of an effect table: "mails", "calls of `Bank.charge/2`", "`Shop.Reminder` jobs". */
export function effectNoun(table: string, count: number): string {
  const [name, s] = [effectNameOf(table), count === 1 ? '' : 's'];
  const kind = effectKindOf(table);
  if (kind === 'mail') return `mail${s}`;
  if (kind === 'job') return `\`${name}\` job${s}`;
  return name.includes(' ') ? `\`${name}\` request${s}` : `call${s} of \`${name}\``;
}
