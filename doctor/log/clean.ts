/** Removes what terminals, collectors and JSON add to a log line. */

export interface CleanLine {
  /** The cleaned text. Escaped newlines have become real ones. */
  readonly text: string;
  /** The pod, container or machine named in the line's prefix. */
  readonly source: string | undefined;
}

/** Escapes of JSON at any depth of nesting, of Elixir strings, and of rsyslog. */
const escapeSequencePattern = /\\+(?:u[0-9a-fA-F]{4}|x1[bB]|033|[nrte"'/])?|#0(?:33|12|11|15)/g;

const escapes: Readonly<Record<string, string>> = {
  n: '\n',
  r: '',
  t: ' ',
  e: '\x1b',
  x1b: '\x1b',
  x1B: '\x1b',
  '033': '\x1b',
  '012': '\n',
  '011': ' ',
  '015': '',
};

function unescaped(sequence: string): string {
  const code = sequence.replace(/^[\\#]+/, '');
  return escapes[code] ?? (code.startsWith('u') ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : code);
}

/** ANSI sequences, colours whose escape character was lost or replaced when they were pasted, and other control characters. */
const controlCodePattern =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what it removes
  /\x1b\[[0-?]{0,32}[@-~]|\x1b\][^\x07\x1b]{0,512}|(?:\^\[|ESC|[\u241b\ufffd])?\[[\d;]{1,16}m|[\x00-\x08\x0b-\x1f\x7f-\x9f\u200b-\u200f\u202a-\u202e\u2066-\u2069\ufeff]/g;

const timestamp = String.raw`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d[\d.,]{0,10}(?:Z|[+-]\d\d:?\d\d)?`;

/** Patterns for log collector prefixes. Each captures at most the source. They can nest, as in `kubectl logs --prefix --timestamps`. */
const collectorPrefixPatterns: readonly string[] = [
  // A quotation in Markdown
  '>',
  // Fly, Heroku
  String.raw`(?:${timestamp} {1,4})?app\[([\w.-]{1,64})\](?::| {1,4}[a-z]{3} {1,4}\[\w{1,8}\])`,
  // journald, syslog
  String.raw`(?:[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d[\d.]{0,7}|${timestamp}) ([\w.-]{1,255} [\w.@-]{1,64})\[\d{1,10}\]:`,
  // CRI, `--timestamps`
  `${timestamp}(?: std(?:out|err) [FP](?= |$))?`,
  // kubectl
  String.raw`\[(pod/[\w./-]{1,320})\]`,
  // Compose, foreman
  String.raw`([\w.-]{1,128}) {1,64}\|(?!>)`,
  // stern: the pod of a Deployment or a StatefulSet, and its container
  String.raw`([a-z][a-z\d-]{0,62}-(?:[a-z\d]{8,10}-[a-z\d]{5}|\d{1,3})) [a-z][a-z\d-]{0,62}(?= )`,
  // The json-file driver of Docker
  String.raw`\{"log":"`,
];

const anyCollectorPrefix = new RegExp(`(?:${collectorPrefixPatterns.join('|')})[ \\t]{0,255}`, 'y');
const dockerSuffix = '","stream":"std';

export function cleanLine(line: string): CleanLine {
  let text = line.includes('\\') || line.includes('#0') ? line.replace(escapeSequencePattern, unescaped) : line;
  text = text.replace(controlCodePattern, '').replace(/[\u2018\u2019\u201c\u201d]/g, (quote) => ('‘’'.includes(quote) ? "'" : '"'));
  if (text.startsWith('{"log":"') && text.includes(dockerSuffix)) text = text.slice(0, text.lastIndexOf(dockerSuffix));
  text = text.trim();
  let source: string | undefined;
  let start = 0;
  for (let depth = 0; depth < 4; depth++) {
    anyCollectorPrefix.lastIndex = start;
    const match = anyCollectorPrefix.exec(text);
    if (!match) break;
    source ??= match.find((group, index) => index > 0 && group !== undefined);
    start = anyCollectorPrefix.lastIndex;
  }
  return { text: text.slice(start), source };
}
