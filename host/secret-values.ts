/** Finds the secrets among environment variables and other named values. */
import { existsSync } from 'node:fs';
import { keyForm, secretWord } from '../core/text/mask';
import { isShortSecret } from '../core/text/mask-values';

const secretName = new RegExp(`${secretWord}|(?:^|_)(?:keys?|pass|salt)(?:_|\\d*$)|(?:^|_)(?:o?auth|dsn)$`, 'i');

/** A short value needs a name that ends in such a word, unlike `TOKEN_TTL`. */
const nameOfShortSecret = new RegExp(
  `(?:${secretWord}s?|(?:^|_)(?:pass|passcode|pin|salt|o?auth)|(?:secret|signing|encryption|license|master)_key(?:_base)?)_?\\d*$`,
  'i',
);

/** Switches, levels, and the passwords that everybody tries first. */
const publicValue =
  /^(?:.{0,3}|true|false|none|null|unset|(?:en|dis)abled|required|optional|default|basic|bearer|error|warning|info|debug|postgres|mysql|redis|root|admin|guest|pass(?:word)?|secret|token|cookie|change_?me|dummy|fake|local|prod|test)$/i;

/** A key in Base64 may start with a slash too. */
const isBase64Key = (value: string): boolean =>
  /^[A-Za-z\d+/]{20,}={0,2}$/.test(value) && [/[A-Z]/, /[a-z]/, /[\d+=]/].every((kind) => kind.test(value));

const isPath = (value: string): boolean => existsSync(value) || (/^(?:~|\.{0,2})\/[^\n]*$/.test(value) && !isBase64Key(value));

/** The password of a URL, or a key with a known prefix. */
const secretForm = new RegExp(String.raw`://([^\s@/:]*:([^\s@/]+))@|${keyForm}`, 'g');

/** A password that is left out still counts together with its user, if both are long enough. */
const secretsByForm = (value: string, isPrivate: (short: string) => boolean): readonly string[] =>
  [...value.matchAll(secretForm)].flatMap(([key, login, password = '']) =>
    !isShortSecret(password) || isPrivate(password) ? password : [login ?? key].filter((text) => !isShortSecret(text)),
  );

type Named = Readonly<Record<string, string | undefined>>;

/**
 * Returns the values that are named like a secret, without paths, and the parts of any value that have the form of one. Each line of a
 * longer value counts by itself too. A short value is no secret if it is also a word of an ordinary value in `beside`, such as a user name.
 */
export function secretValuesOf(named: Named, beside = named): readonly string[] {
  const isOrdinaryWord = (short: string) =>
    /^[a-z_]+$/i.test(short) &&
    Object.entries(beside).some(
      ([name, value = '']) =>
        !isSecretName(name) &&
        value
          .replace(/:[^\s@/]+@/g, '@')
          .split(/\W/)
          .includes(short),
    );
  const isPrivate = (short: string) => !publicValue.test(short) && !isOrdinaryWord(short);
  return Object.entries(named).flatMap(([name, whole = '']) => {
    const value = whole.trim();
    const lines = secretName.test(name) && !isPath(whole) ? [value, ...value.split('\n')].map((line) => line.trim()) : [];
    // `SORT_KEY=name` is a setting, and `STRIPE_KEY=a81Kq2` is not.
    const isNamed = nameOfShortSecret.test(name) || (/(?:^|_)key$/i.test(name) && /\d/.test(value) && /[a-z]/i.test(value));
    const short = isNamed && isShortSecret(value) && !isPath(value) && isPrivate(value) ? [value] : [];
    return [...lines.filter((line) => !isShortSecret(line)), ...short, ...secretsByForm(value, isPrivate)];
  });
}

const isSecretName = (name: string): boolean => secretName.test(name) || nameOfShortSecret.test(name);
