/** Finds the secrets that are written out in Elixir source or in a deployment file. A variable or a call that yields one is no secret. */
import { keyForm, secretWord, valueBefore } from './mask';
import { contains, type Range } from './positions';

const namePattern = new RegExp(
  String.raw`(?:${secretWord}|salt|bearer|(?:signing|encryption|license|master)_key|_(?:key|pass|dsn)\b|(?<![a-z])auth\b)[\w-]{0,40}`,
  'gi',
);

/** Names such as `token_url` and `secretName`, which describe a secret. `cache_key` and `foreign_key` are not named like one at all. */
const harmlessName = /^_key$|[_-](?:name|url|uri|path|file|type|ref|id|header|endpoint|env|ttl|field)$/i;
const isHarmlessName = (name: string): boolean => name !== '_KEY' && harmlessName.test(name.replace(/(?<=[a-z])(?=[A-Z])/g, '_'));

/** What follows the name in a pair of `name:` and `value:`, on two lines or on one. */
const valueKey = String.raw`(?:\r?\n[ \t]{0,40}|(?<=name: {1,8}["']?[\w.-]{1,80}["']?), {0,8})value:`;

/** Each of these patterns starts at the end of a name, and captures a value. */
const quoted = new RegExp(
  String.raw`["']?[ \t]{0,8}(?:=>|[=:]|${valueKey})\s{0,40}(?:~[a-z])?(?:"([^\s"](?:[^"\\\n]|\\.){0,4096})"|'([^\s'][^'\n]{0,4096})')`,
  'dy',
);
/** The first line of a heredoc, a sigil that has no quotes, and the value of a module attribute. */
const heredoc = /["']?[ \t]{0,8}(?:=>|[=:])?\s{0,40}(?:~[a-z])?"""\s+([^\s"]{8,4096})[ \t]*\r?\n/diy;
const sigil = /["']?[ \t]{0,8}(?:=>|[=:])?\s{0,40}~[sc](?:\(([^)\n]{1,4096})|\|([^|\n]{1,4096})|\{([^}\n]{1,4096})|\[([^\]\n]{1,4096}))/diy;
const attribute = / {1,8}(?:~[a-z])?"([^\s"]{1,4096})"/diy;
/** Text with spaces is a message, unless the attribute's name ends in the word for the secret: `@passphrase`, but not `@token_error`. */
const attributeWithSpaces = / {1,8}(?:~[a-z])?"([^\s"](?:[^"\\\n]|\\.){0,4096})"/diy;
const endsInSecretWord = new RegExp(`^(?:${secretWord}|salt|\\w*_(?:key|key_base|pass|salt))$`, 'i');
const messageAttribute = /@\w*(?:invalid|wrong|bad|missing|expired|error)_\w*$/;
const atom = /(?::|\((?:[^,\n]{1,80},)?)? {0,8}(?::"([^"\n]{1,255})"|:(\w{1,255})(?![\w.]))/dy;
const unquoted = /["']?(?::-|=|: {1,8}|\r?\n[ \t]{0,40}value: {1,8})([^\s"'`$<{([|>!*&~:][^\s"'}]{0,4096})(?<![;,)])/dy;
const argument = / {1,8}["']?([^\s"'`$<{(][^\s"']{0,4096})(?<![;,)])/dy;
const unquotedKey = /["']?(?::-|[=:] {0,8}| )([\w+/=][\w+/=-]{7,4096})(?![\w.(])/dy;
const inDoubleQuotes = new RegExp(`=(${valueBefore('"')})`, 'dy');
const inSingleQuotes = new RegExp(`=(${valueBefore("'")})`, 'dy');
const assigned = new RegExp(`(?==)${unquoted.source}`, 'dy');

/** A plain scalar of YAML, which may have spaces, and the first line of a block scalar. */
const yamlValueUpTo = (end: string): RegExp =>
  new RegExp(
    String.raw`["']?(?::[ \t]{1,8}|(?<=- {1,8}[\w.-]{1,80})=|${valueKey} {1,8})(?:[|>][+-]?\r?\n[ \t]{1,40})?([^\s"'\x60$<{([|>!*&~#](?:(?!${end}).){0,4096})(?<!\s)`,
    'dy',
  );
/** A comma or a bracket ends a value only inside `{…}` or `[…]`. Those may span lines, so a key that starts its line is read both ways. */
const yamlFlowValue = yamlValueUpTo(String.raw`\s#|,\s|\s?[}\]](?:[\s,}\]]|$)`);
const yamlBlockValue = yamlValueUpTo(String.raw`\s#`);
/** The text before a secret's word in a key of YAML, or in an item such as `- NAME=value`. */
const yamlKeyStart = /(?:^|[\n{,])[ \t]*(?:- +)?(?:name: +)?["']?[\w.-]*$/;
/** Helm's name for a reference to a Secret, and a permission of a GitHub workflow. */
const yamlReference = /(?:existing\w*|pull_?|\bid-)$/i;

/** Any string in the rest of the statement, as in `@token "x"` or `System.get_env("TOKEN") || "x"`. */
const laterString = /"([^\s"]{8,4096})"/dg;
const restOfStatement = /.{0,4096}(?:(?<=\|\||,|=)\r?\n.{0,4096})?/y;

/** The password of a URL, a key with a known prefix, and a private key. */
const byForm = new RegExp(
  String.raw`://[^\s"'@/:]{0,256}:([^\s"'@/]{1,1024}(?:@(?:(?![#$]\{|\{\{|<%)[^\s"'@/?,]){1,256}){0,4})@|(${keyForm})|PRIVATE KEY-----\s+([\w+/=\s]{16,16384})`,
  'dg',
);

const variableName = /^[A-Z][A-Z\d]*(?:_[A-Z\d]+)+$/;

const looksLikeKey = (value: string): boolean =>
  !variableName.test(value) &&
  /^[^\s./][^\s.]*$/.test(value) &&
  (/\d/.test(value) ? /[a-z]/i.test(value) : /^(?=.*[a-z])(?=.*[A-Z]).{20}/.test(value));

/** An interpolation, a path, or a switch. */
const notLiteral = /[#$]\{|\{\{|<%|^\.{0,2}\/[a-z_.]+\/|^(?:true|false|null|nil|none|yes|no|on|off|\d{1,6})$/;

const isElixir = (path: string): boolean => /\.(?:exs?|[hl]eex)$/.test(path);

/**
 * Whether a value only refers to a secret. Elixir names a variable in a string, and may hold SQL or a line for a shell. Other files need a
 * `$`, except where they name a stored secret, as in `secret: RELEASE_COOKIE`.
 */
function isReference(text: string, path: string, { start, end }: Range, name = ''): boolean {
  const value = text.slice(start, end);
  if (notLiteral.test(value)) return true;
  if (!isElixir(path)) return value.startsWith('$') || (/^[sS]ecret(?:s?|[A-Za-z]*Key)$/.test(name) && variableName.test(value));
  const isAtom = /:"?$/.test(text.slice(Math.max(0, start - 2), start));
  return /^\$(?:\(|[A-Z_][A-Z\d_]*\b|\d+(?![\w$]))/.test(value) || (!isAtom && variableName.test(value));
}

function capturedBy(match: RegExpExecArray | null, offset = 0): readonly Range[] {
  const [start, end] = match?.indices?.slice(1).find(Boolean) ?? [];
  return start === undefined || end === undefined ? [] : [{ start: offset + start, end: offset + end }];
}

/** After a name in lower case, a word without quotes is a variable in Elixir, and a value in other files. */
function unquotedPatterns(name: string, before: string, path: string): readonly RegExp[] {
  const isVariable = name === name.toUpperCase();
  const isSetting = endsInSecretWord.test(name.replace(/(?<=[a-z])(?=Key|Base)|-/g, '_')) && !yamlReference.test(before);
  const yamlValues = /[{[,]/.test(before.slice(before.lastIndexOf('\n') + 1)) ? [yamlFlowValue] : [yamlFlowValue, yamlBlockValue];
  return [
    ...(isVariable ? [unquoted] : isSetting && !isElixir(path) ? [assigned] : []),
    ...(isSetting && /\.ya?ml(?:\.\w+)?$/i.test(path) && yamlKeyStart.test(before) ? yamlValues : []),
  ];
}

function valuesAfter(text: string, path: string, name: string, start: number): readonly Range[] {
  const end = start + name.length;
  const matchAtEnd = (pattern: RegExp) => Object.assign(pattern, { lastIndex: end }).exec(text);
  const before = text.slice(Math.max(0, start - 60), start);
  const rest = matchAtEnd(restOfStatement)?.[0] ?? '';
  const [, quote] = /(["'])[\w.-]*$/.exec(before) ?? [];
  const keys = [...capturedBy(matchAtEnd(unquotedKey)), ...[...rest.matchAll(laterString)].flatMap((match) => capturedBy(match, end))];
  return [
    ...[quoted, heredoc, sigil].flatMap((pattern) => capturedBy(matchAtEnd(pattern))),
    ...(/@\w*$/.test(before)
      ? capturedBy(matchAtEnd(endsInSecretWord.test(name) && !messageAttribute.test(before) ? attributeWithSpaces : attribute))
      : []),
    ...(/^cookie$/i.test(name) ? capturedBy(matchAtEnd(atom)) : []),
    ...unquotedPatterns(name, before, path).flatMap((pattern) => capturedBy(matchAtEnd(pattern))),
    ...(quote ? capturedBy(matchAtEnd(quote === '"' ? inDoubleQuotes : inSingleQuotes)) : []),
    ...(/(?:-set|\s--|\bENV \w*)$/.test(before) ? capturedBy(matchAtEnd(argument)) : []),
    ...keys.filter((range) => looksLikeKey(text.slice(range.start, range.end))),
  ];
}

/** The ranges may overlap. */
function secretRangesIn(text: string, path: string): readonly Range[] {
  const named = [...text.matchAll(namePattern)].flatMap(({ 0: name, index }) =>
    isHarmlessName(name) ? [] : valuesAfter(text, path, name, index).filter((range) => !isReference(text, path, range, name)),
  );
  const formed = [...text.matchAll(byForm)].flatMap((match) => capturedBy(match));
  return [...named, ...formed.filter((range) => !isReference(text, path, range))];
}

/** Returns each secret as it is written in the file at `path`. One of several lines is returned line by line. */
export function secretsWrittenIn(text: string, path: string): readonly string[] {
  return secretRangesIn(text, path).flatMap(({ start, end }) => text.slice(start, end).match(/\S(?:.*\S)?/g) ?? []);
}

/** A password such as `postgres` also occurs in text that has nothing to do with it. */
const isCommonWord = (secret: string): boolean => secret.length < 6 || /^[A-Za-z][a-z_ -]{0,10}$/.test(secret);

/** Finds these secrets in order, also where an edit has parted one from its name. A common word counts only beside such a name. */
export function occurrencesOf(secrets: Iterable<string>, text: string, path: string): readonly Range[] {
  let named: readonly Range[] | undefined;
  const found: Range[] = [];
  for (const secret of new Set(secrets))
    for (let start = text.indexOf(secret); start >= 0; start = text.indexOf(secret, start + secret.length)) {
      const range = { start, end: start + secret.length };
      if (isCommonWord(secret)) named ??= secretRangesIn(text, path);
      if (!isCommonWord(secret) || named?.some((one) => contains(one, range))) found.push(range);
    }
  return found.sort((x, y) => x.start - y.start || y.end - x.end);
}

/** Replaces each character of a secret with `*`, so that every offset and line stays as it is. */
export function withSecretsHidden(text: string, path: string, secrets = secretRangesIn(text, path)): string {
  let [hidden, copied] = ['', 0];
  for (const { start, end } of secrets.toSorted((x, y) => x.start - y.start)) {
    if (end <= copied) continue;
    const from = Math.max(start, copied);
    hidden += text.slice(copied, from) + text.slice(from, end).replace(/[^\r\n]/g, '*');
    copied = end;
  }
  return hidden + text.slice(copied);
}
