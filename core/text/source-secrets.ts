/** Finds the secrets that are written out in Elixir source or in a deployment file. A variable or a call that yields one is no secret. */
import { keyForm, secretWord } from './mask';
import type { Range } from './positions';

const namePattern = new RegExp(
  String.raw`(?:${secretWord}|salt|bearer|(?:signing|encryption|license|master)_key|_(?:key|pass|dsn)\b|(?<![a-z])auth\b)[\w-]{0,40}`,
  'gi',
);

/** Names such as `token_url` and `secretName`, which describe a secret. `cache_key` and `foreign_key` are not named like one at all. */
const harmlessName = /^_key$|[_-](?:name|url|uri|path|file|type|ref|id|header|endpoint|env|ttl|field)$/i;
const isHarmlessName = (name: string): boolean => name !== '_KEY' && harmlessName.test(name.replace(/(?<=[a-z])(?=[A-Z])/g, '_'));

/** Each of these patterns starts at the end of a name, and captures a value. */
const quoted =
  /["']?[ \t]{0,8}(?:=>|[=:]|\n[ \t]{0,40}value:)\s{0,40}(?:~[a-z])?(?:"([^\s"](?:[^"\\\n]|\\.){0,4096})"|'([^\s'][^'\n]{0,4096})')/dy;
const atom = /(?::|\((?:[^,\n]{1,80},)?)? {0,8}(?::"([^"\n]{1,255})"|:(\w{1,255})(?![\w.]))/dy;
const unquoted = /["']?(?::-|=|: {1,8}|\r?\n[ \t]{0,40}value: {1,8})([^\s"'`$<{([|>!*&~:][^\s"'}]{0,4096})/dy;
const argument = / {1,8}["']?([^\s"'`$<{(][^\s"']{0,4096})/dy;
const unquotedKey = /["']?(?:[=:] {0,8}| )([\w+/=-]{8,4096})(?![\w.(])/dy;

/** Any string in the rest of the statement, as in `@token "x"` or `System.get_env("TOKEN") || "x"`. */
const laterString = /"([^\s"]{8,4096})"/dg;
const restOfStatement = /.{0,4096}(?:(?<=\|\||,|=)\r?\n.{0,4096})?/y;

/** The password of a URL, a key with a known prefix, and a private key. */
const byForm = new RegExp(
  String.raw`://[^\s"'@/:]{0,256}:([^\s"'@/]{1,1024})@|(${keyForm})|PRIVATE KEY-----\s+([\w+/=\s]{16,16384})`,
  'dg',
);

const looksLikeKey = (value: string): boolean =>
  /^[^\s./][^\s.]*$/.test(value) && (/\d/.test(value) ? /[a-z]/i.test(value) : /^(?=.*[a-z])(?=.*[A-Z]).{20}/.test(value));

/** An interpolation, the name of a variable, a path, or a switch. */
const notLiteral = /[#$]\{|\{\{|<%|^\$|^[A-Z][A-Z\d]*(?:_[A-Z\d]+)+$|^\.{0,2}\/[a-z_.]+\/|^(?:true|false|null|nil|\d{1,6})$/;

function capturedBy(match: RegExpExecArray | null, offset = 0): readonly Range[] {
  const [start, end] = match?.indices?.slice(1).find(Boolean) ?? [];
  return start === undefined || end === undefined ? [] : [{ start: offset + start, end: offset + end }];
}

function valuesAfter(text: string, name: string, start: number): readonly Range[] {
  const end = start + name.length;
  const matchAtEnd = (pattern: RegExp) => Object.assign(pattern, { lastIndex: end }).exec(text);
  const before = text.slice(Math.max(0, start - 60), start);
  const rest = matchAtEnd(restOfStatement)?.[0] ?? '';
  const keys = [...capturedBy(matchAtEnd(unquotedKey)), ...[...rest.matchAll(laterString)].flatMap((match) => capturedBy(match, end))];
  return [
    ...capturedBy(matchAtEnd(quoted)),
    ...(/^cookie$/i.test(name) ? capturedBy(matchAtEnd(atom)) : []),
    ...(name === name.toUpperCase() ? capturedBy(matchAtEnd(unquoted)) : []),
    ...(/(?:-set|\s--|\bENV \w*)$/.test(before) ? capturedBy(matchAtEnd(argument)) : []),
    ...keys.filter((range) => looksLikeKey(text.slice(range.start, range.end))),
  ];
}

/** The ranges may overlap. */
function secretRangesIn(text: string): readonly Range[] {
  const named = [...text.matchAll(namePattern)].flatMap(({ 0: name, index }) =>
    isHarmlessName(name) ? [] : valuesAfter(text, name, index),
  );
  const formed = [...text.matchAll(byForm)].flatMap((match) => capturedBy(match));
  return [...named, ...formed].filter(({ start, end }) => !notLiteral.test(text.slice(start, end)));
}

/** Returns each secret as it is written. One of several lines is returned line by line. */
export function secretsWrittenIn(text: string): readonly string[] {
  return secretRangesIn(text).flatMap(({ start, end }) => text.slice(start, end).match(/\S(?:.*\S)?/g) ?? []);
}

/** Replaces each character of a secret with `*`, so that every offset and line stays as it is. */
export function withSecretsHidden(text: string): string {
  let [hidden, copied] = ['', 0];
  for (const { start, end } of secretRangesIn(text).toSorted((x, y) => x.start - y.start)) {
    if (end <= copied) continue;
    const from = Math.max(start, copied);
    hidden += text.slice(copied, from) + text.slice(from, end).replace(/[^\r\n]/g, '*');
    copied = end;
  }
  return hidden + text.slice(copied);
}
