/** Masks secrets in race output. The oracles compare the unmasked values. */
import { mask } from '../../../core/text/mask';
import { secretValues } from '../../../core/text/mask-values';
import type { Run } from '../../history/race';

export const secretPlaceholder = '***';

/** Shorter secrets are not searched for, since they would match inside unrelated words. */
const minSecretLength = 6;

const isSecretName = (name: string): boolean => mask(`${name}=x`) !== `${name}=x`;

/** Whether the column holds secrets, judging by its name (`users.hashed_password`) or its table's (`api_keys.value`). */
export function isSecretColumn(table: string, column: string): boolean {
  if (/_(?:id|at)$/.test(column)) return false;
  return isSecretName(column) || (/^(?:value|key|hash|digest|code|data)$/.test(column) && isSecretName(table));
}

/** Whether the value could be a secret. Booleans, empty values and placeholders cannot. */
export const mayBeSecret = (value: string | null): value is string => value !== null && !/^(?:|NULL|true|false|<[\w .]+>)$/.test(value);

/** The values of secret columns. */
export function secretsOf(runs: readonly Run[]): readonly string[] {
  const values = runs
    .flatMap(({ before, rows }) => [...Object.entries(before), ...Object.entries(rows)])
    .flatMap(([table, list]) =>
      Object.keys(list[0] ?? {})
        .filter((column) => isSecretColumn(table, column))
        .flatMap((column) => list.map((row) => row[column] ?? null)),
    );
  return [...new Set(values.filter(mayBeSecret))];
}

/**
 * Returns a function that applies `mask`, and also masks the values of secret columns wherever they appear, e.g. in a result or exception.
 */
export function createSecretMasker(runs: readonly Run[]): (text: string) => string {
  let secrets: readonly string[] | undefined;
  return (text) => {
    // A cell has no quotes, and `mask` would take an ordinary word for one of Netsplit's own.
    if (secretValues().includes(text)) return secretPlaceholder;
    secrets ??= secretsOf(runs)
      .filter(({ length }) => length >= minSecretLength)
      .sort((x, y) => y.length - x.length);
    return mask(secrets.reduce((rest, secret) => rest.replaceAll(secret, secretPlaceholder), text));
  };
}

export const holdsSecretOf = (runs: readonly Run[], text: string): boolean =>
  secretsOf(runs).some((secret) => secret.length >= minSecretLength && text.includes(secret));

/** Masks Elixir source only if masking would change one of its string literals, so `token: token` is left alone. */
export function maskSource(source: string): string {
  const masked = mask(source);
  return (source.match(/"[^"]+"?|'[^']+'/g) ?? []).every((literal) => masked.includes(literal)) ? source : masked;
}
