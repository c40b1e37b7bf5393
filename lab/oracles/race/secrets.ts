/** Keeps secrets out of what is shown of a race. The oracles compare the real values. */
import { mask } from '../../../core/text/mask';
import type { Run } from '../../history/race';

export const hidden = '***';

/** A shorter value would be found in other words. */
const shortestSecret = 6;

const isSecretName = (name: string): boolean => mask(`${name}=x`) !== `${name}=x`;

/** `users.hashed_password`, and `api_keys.value`. */
export function isSecretColumn(table: string, column: string): boolean {
  if (/_(?:id|at)$/.test(column)) return false;
  return isSecretName(column) || (/^(?:value|key|hash|digest|code|data)$/.test(column) && isSecretName(table));
}

/** A flag or an absent value gives nothing away. */
export const isTelling = (value: string | null): value is string => value !== null && !/^(?:|NULL|true|false|<[\w .]+>)$/.test(value);

/** The values of secret columns. */
export function secretsOf(runs: readonly Run[]): readonly string[] {
  const values = runs
    .flatMap(({ before, rows }) => [...Object.entries(before), ...Object.entries(rows)])
    .flatMap(([table, list]) =>
      Object.keys(list[0] ?? {})
        .filter((column) => isSecretColumn(table, column))
        .flatMap((column) => list.map((row) => row[column] ?? null)),
    );
  return [...new Set(values.filter(isTelling))];
}

/** Masks as doctor does, and also each value of a secret column wherever it stands: in an answer, or in an exception. */
export function createHider(runs: readonly Run[]): (text: string) => string {
  let secrets: readonly string[] | undefined;
  return (text) => {
    secrets ??= secretsOf(runs)
      .filter(({ length }) => length >= shortestSecret)
      .sort((x, y) => y.length - x.length);
    return mask(secrets.reduce((rest, secret) => rest.replaceAll(secret, hidden), text));
  };
}

export const holdsSecretOf = (runs: readonly Run[], text: string): boolean =>
  secretsOf(runs).some((secret) => secret.length >= shortestSecret && text.includes(secret));

/** Masks Elixir source only if a string in it is a secret: `token: token` is none. */
export function maskSource(source: string): string {
  const masked = mask(source);
  return (source.match(/"[^"]+"?|'[^']+'/g) ?? []).every((literal) => masked.includes(literal)) ? source : masked;
}
