/** Finds the secrets among the environment variables. */
import { existsSync } from 'node:fs';
import { secretWord } from '../core/text/mask';

const secretName = new RegExp(`${secretWord}|(?:^|_)(?:keys?|pass|salt)(?:_|\\d*$)|(?:^|_)(?:o?auth|dsn)$`, 'i');

/** A shorter value, such as `postgres`, would match unrelated words. */
const minLength = 12;

/** A key in Base64 may start with a slash too. */
const isBase64Key = (value: string): boolean =>
  /^[A-Za-z\d+/]{20,}={0,2}$/.test(value) && [/[A-Z]/, /[a-z]/, /[\d+=]/].every((kind) => kind.test(value));

const isPath = (value: string): boolean => existsSync(value) || (/^(?:~|\.{0,2})\/[^\n]*$/.test(value) && !isBase64Key(value));

/** Returns the values of the variables that are named like a secret, without paths. Each line of a longer value counts by itself too. */
export function secretValuesOf(env: Readonly<Record<string, string | undefined>>): readonly string[] {
  return Object.entries(env)
    .flatMap(([name, value]) => (value && secretName.test(name) && !isPath(value) ? [value, ...value.split('\n')] : []))
    .map((value) => value.trim())
    .filter(({ length }) => length >= minLength);
}
