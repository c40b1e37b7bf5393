/** Finds the secrets among environment variables and other named values. */
import { existsSync } from 'node:fs';
import { keyForm, secretWord } from '../core/text/mask';

const secretName = new RegExp(`${secretWord}|(?:^|_)(?:keys?|pass|salt)(?:_|\\d*$)|(?:^|_)(?:o?auth|dsn)$`, 'i');

/** A shorter value, such as `postgres`, would match unrelated words. */
const minLength = 12;

/** A key in Base64 may start with a slash too. */
const isBase64Key = (value: string): boolean =>
  /^[A-Za-z\d+/]{20,}={0,2}$/.test(value) && [/[A-Z]/, /[a-z]/, /[\d+=]/].every((kind) => kind.test(value));

const isPath = (value: string): boolean => existsSync(value) || (/^(?:~|\.{0,2})\/[^\n]*$/.test(value) && !isBase64Key(value));

/** The password of a URL, or a key with a known prefix. */
const secretForm = new RegExp(String.raw`://([^\s@/:]*:([^\s@/]+))@|${keyForm}`, 'g');

/** A short password is taken together with its user. */
const secretsByForm = (value: string): readonly string[] =>
  [...value.matchAll(secretForm)].map(([key, login, password = '']) => (password.length >= minLength ? password : (login ?? key)));

/**
 * Returns the values that are named like a secret, without paths, and the parts of any value that have the form of one. Each line of a
 * longer value counts by itself too.
 */
export function secretValuesOf(named: Readonly<Record<string, string | undefined>>): readonly string[] {
  return Object.entries(named)
    .flatMap(([name, value = '']) => [
      ...(secretName.test(name) && !isPath(value) ? [value, ...value.split('\n')] : []),
      ...secretsByForm(value),
    ])
    .map((value) => value.trim())
    .filter(({ length }) => length >= minLength);
}
