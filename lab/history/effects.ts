/**
 * What a run did to the world outside is kept in tables of `Run.rows`, so that every oracle compares it. A table without rows may be absent.
 *
 * | Table | A row for each | Columns |
 * | --- | --- | --- |
 * | `mail:sent` | mail that was delivered | `to`, `subject` |
 * | `provider:Shop.BankMock.charge/2`, `provider:POST api.example.com/charges` | thing that a call created; repeats of an idempotent call are one | `arguments` |
 * | `job:Shop.Reminder` | job of that worker, which `oban_jobs` then lacks | those of `oban_jobs` |
 *
 * A mail or a call of a provider is also a step with that store: a `write` whose `target` is the table. If it fails, it leaves no row.
 * A call that only reads is no step. A job is inserted by an SQL step, and so can be rolled back.
 */

export type EffectKind = 'mail' | 'provider' | 'job';

const kinds: readonly EffectKind[] = ['mail', 'provider', 'job'];

export const effectTable = (kind: EffectKind, name: string): string => `${kind}:${name}`;

/** Undefined for a table of the database. */
export const effectKindOf = (table: string): EffectKind | undefined => kinds.find((kind) => table.startsWith(`${kind}:`));

/** The provider's function or request, or the worker. */
export const effectNameOf = (table: string): string => table.slice(table.indexOf(':') + 1);

/** What `count` rows of a table of effects are, without the number: "mails", "calls of `Bank.charge/2`", "`Shop.Reminder` jobs". */
export function effectNoun(table: string, count: number): string {
  const [name, s] = [effectNameOf(table), count === 1 ? '' : 's'];
  const kind = effectKindOf(table);
  if (kind === 'mail') return `mail${s}`;
  if (kind === 'job') return `\`${name}\` job${s}`;
  return name.includes(' ') ? `\`${name}\` request${s}` : `call${s} of \`${name}\``;
}
