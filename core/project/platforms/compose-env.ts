/** Reads an env file as Docker Compose does: with comments, quotes, escapes and values of several lines. */

import type { Place } from '../../text/positions';
import { type SymbolicText, unreadPart, type Variable, type Variables } from './values';

/** A comment, or a name with a double-quoted, single-quoted, bare or missing value. */
const statement = /#.*|(?:export[ \t]+)?([\w.-]+)[ \t]*(?:[=:][ \t]*(?:"((?:\\[\s\S]|[^"\\])*)"|'((?:\\[\s\S]|[^'\\])*)'|(.*)))?/g;

/** With `format: raw`, the value is the rest of the line. */
const rawStatement = /^[ \t]*([\w.-]+)=(.*)/gm;

const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', $: '$$', '"': '"', '\\': '\\' };

export function readComposeEnvFile(path: string, text: string, isRaw = false): Variables {
  const variables = new Map<string, Variable>();
  for (const match of text.matchAll(isRaw ? rawStatement : statement)) {
    const place = { path, range: { start: match.index, end: match.index + match[0].length } };
    if (match[1]) variables.set(match[1], { value: isRaw ? [match[2] ?? ''] : valueIn(match, place), place });
  }
  return variables;
}

function valueIn([, , doubleQuoted, singleQuoted, bare]: RegExpExecArray, place: Place): SymbolicText {
  if (singleQuoted !== undefined) return [singleQuoted.replaceAll("\\'", "'")];
  const written = doubleQuoted?.replace(/\\(.)/g, (whole, letter) => escapes[letter] ?? whole) ?? bare?.split(' #')[0]?.trimEnd();
  if (written === undefined) return [unreadPart('it comes from the shell that runs Compose', place)];
  // A variable of that shell wins over one that the file sets.
  const hasVariable = /\$[{a-z_]/i.test(written.replaceAll('$$', ''));
  return [hasVariable ? unreadPart('it is computed in an env file', place) : written.split('$$').join('$')];
}
