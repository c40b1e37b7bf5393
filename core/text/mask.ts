/** Hides cookies, passwords, tokens and the credentials of URLs in text that is shown. */
import { maskValuesWith } from './mask-values';

export const secretPlaceholder = '***';

export const secretWord = '(?:cookie|passw(?:or)?d|passphrase|pwd|secret|token|credential|authorization|(?:api|access|private)[_-]?key)';

/** JSON Web Tokens, and the keys of AWS, GitHub, Slack, Stripe and Fly. */
export const keyForm = String.raw`\b(?:eyJ[\w.-]{16,4096}|A[KS]IA[A-Z0-9]{16}|(?:gh[pousr]_|github_pat_|xox[a-z]-|[sr]k_(?:live|test)_|f[mo][12]_)[\w-]{10,1024})`;

const valuePattern = String.raw`(?:(?:~c|:|<<|\\)?(?:"[^"]{0,4096}"?|'[^']{0,4096}'?)|(?:(?:Bearer|Basic) )?[^\s,;&)\]}"']{1,4096})`;

/**
 * Matches words that also name harmless settings, as in `auth: true`. Their value is masked only if it is quoted or has the form
 * `=user:password`.
 */
const loginWord = '(?<![a-z])(?:(?:basic|proxy|o)?auth|user_?info|pass|salt)';
const quotedStringPattern = String.raw`(?:~c)?(?:"(?:[^"\\]|\\.){0,4096}"?|'[^']{0,4096}'?)`;
const stringListPattern = String.raw`${quotedStringPattern}(?:,\s{0,8}${quotedStringPattern}){0,3}`;
const assignmentPattern = String.raw`["']?\s{0,8}(?:=>|[=:])\s{0,8}`;
const tupleStartPattern = String.raw`\{(?::\w{1,40},\s{0,8}\{?)?`;

/** What Elixir's tokenizer puts after "unexpected token:": one character, its name, a delimiter or a reserved word. */
const sourceToken = String.raw`\\?"(?:[^"]{1,2}|\\[ux][\da-f{}]{2,8})\\?"|[^\w\s"']{1,3}(?!\S)|[a-z ]{1,20} \(column |(?:do|end|fn)(?![^\s.])`;
/** Text that only looks like an assignment to a secret: a syntax error, a comparison or a type. */
const notAssignment = String.raw`(?!(?<=unexpected )token: (?:${sourceToken})|\w{1,60} (?:===?|=~|::) )`;

/** The value in `"NAME=a b"`. It ends with the string, or before the next assignment. */
export const valueBefore = (quote: string): string =>
  String.raw`(?![\s"'\\])(?:(?![ ;&]{1,8}[\w-]{1,40}=)(?:[^${quote}\\\n]|\\[^${quote}\n])){1,1024}(?=\\?${quote}|[ ;&]{1,8}[\w-]{1,40}=)`;

const secretPatterns: readonly RegExp[] = [
  // `basic_auth: {"user", "x"}`, `auth: {:basic, "user:x"}`, `userinfo: "user:x"`, `credentials: {"user", "x"}`
  new RegExp(
    String.raw`(${loginWord}${assignmentPattern}(?:${tupleStartPattern})?|${secretWord}\w{0,40}${assignmentPattern}${tupleStartPattern})${stringListPattern}`,
    'gi',
  ),
  // `{:basic, "user", "x"}`, `{:bearer, "x"}`, `{:proxy_auth, {"user", "x"}}`
  new RegExp(String.raw`(\{:?(?:basic|bearer|digest|(?:\w{1,40}_)?auth|userinfo),\s{0,8}\{?)${stringListPattern}`, 'g'),
  // `BASIC_AUTH=user:x`
  new RegExp(String.raw`(${loginWord}=)(?=[^\s:"']{1,256}:)${valuePattern}`, 'gi'),
  // `"SMTP_PASSWORD=a b"`
  ...['"', "'"].map((quote) => new RegExp(String.raw`(${quote}[\w.-]{0,40}${secretWord}[\w-]{0,40}=)${valueBefore(quote)}`, 'gi')),
  // `RELEASE_COOKIE=x`, `password: "x"`, `"token" => "x"`, and JSON in a string: `\"token\":\"x\"`
  new RegExp(String.raw`((?=${secretWord})${notAssignment}${secretWord}[\w-]{0,40}\\?["']?\s{0,8}(?:=>|[=:])\s{0,8})${valuePattern}`, 'gi'),
  // `{cookie, x}`
  new RegExp(String.raw`(\{:?\w{0,40}${secretWord}\w{0,40},\s{0,8})${valuePattern}`, 'gi'),
  // The header `{"x-api-key", "x"}`
  new RegExp(String.raw`(\{"[\w-]{0,40}${secretWord}[\w-]{0,40}",\s{0,8})${valuePattern}`, 'gi'),
  // `-setcookie x`, `--cookie x`, `Node.set_cookie(:x)`
  new RegExp(String.raw`((?:-set|--)${secretWord}\s{1,8}|set_cookie\((?:[^,\n]{1,255},\s{0,8})?|\bBearer\s{1,8})${valuePattern}`, 'gi'),
  // `scheme://user:password@host`, `scheme://token@host`, `user:password@host`
  /(:\/\/)[^\s"']{1,1024}(?=@)/g,
  /(\w:)[^\s"'@(]{1,1024}(?=@)/g,
  // A URL that was shortened before its `@`
  /(:\/\/)(?:[^\s"'@/]{1,1024}|[^\s"'@/:]{0,256}:(?!\d{1,5}\/)[^\s"'@]{1,1024})(?=\u2026)/g,
  new RegExp(`()${keyForm}`, 'g'),
];

/** Replaces secrets with `***`. Join wrapped lines first, because a secret is recognised by the text before it. */
export function mask(text: string): string {
  return maskWith(text, () => secretPlaceholder);
}

/** Like `mask`, but `hide` computes the replacement for each secret. */
export function maskWith(text: string, hide: (secret: string) => string): string {
  return secretPatterns.reduce(
    (masked, secret) => masked.replace(secret, (all, before: string) => before + hide(all.slice(before.length))),
    maskValuesWith(text, hide),
  );
}

/** Replaces only the secrets whose values are known. Unlike `mask`, it is safe for any text, such as advice or a whole report. */
export function maskValues(text: string): string {
  return maskValuesWith(text, () => secretPlaceholder);
}

/** Masks a line of Elixir only if it has a quote or mentions a cookie. Code such as `token: token` contains no literal secret. */
export function maskElixir(line: string): string {
  return /cookie|["']/i.test(line) ? mask(line) : maskValues(line);
}
