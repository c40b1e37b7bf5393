/** Hides secrets in text that mixes sentences with code and logs, such as a symptom. A sentence may mention a secret without giving it. */
import { mask, secretWord } from './mask';
import { maskCode } from './mask-code';

const upToLastSecretName = new RegExp(String.raw`^.*(?:${secretWord}|salt|_key)\w*`, 'i');
const plainWord = String.raw`(?!(?:do|else|end|if|unless|case|fn|when|in|and|or|not)\b)[a-z][a-z'’]*`;
/** Two words in a row, which Elixir code rarely has. */
const sentence = new RegExp(String.raw`\s${plainWord} ${plainWord}[\s,.:]`, 'i');
/** The words with which a sentence gives a value: "the cookie on a is", "we changed it from … to". */
const givesValue =
  /(?:\b(?:is|are|was|were|be|been|became|equals|ha[sd]|have|us(?:e[sd]?|ing)|set|tried|value|to|from|as|of|now|still|not|and|or|vs)|['’]s|[=:,(|>-])[\s`]*$/i;
const reportsResult = /(?:\b(?:error|exit|badrpc|reason|result|message|status|says?|logs?|returns?)(?: is| was|[:,])?)[\s`]*$/i;
const commonAtom =
  /^:(?:ok|error|exit|badrpc|nodedown|nodeup|noconnection|noproc|timeout|pang|pong|ignored|undefined|nocookie|global|pg|ets|mnesia|e?rpc)$/i;
/** One word that is long, or has a digit. */
const keyLike = /^(?:\S{24,}|(?=\S*\d)\S{8,})$/;
/** Bounds the work for each literal. Beyond it, a literal is masked. */
const maxDistance = 1000;

export function maskProse(text: string): string {
  return mask(maskCode(text.split(/\r\n?|\n/), true, isHarmless).join('\n'));
}

/** `before` is the text of the line between a secret's name and the literal. */
function isHarmless(literal: string, before: string): boolean {
  // A single character is what a syntax error quotes.
  if (commonAtom.test(literal) || /^"."$/u.test(literal)) return true;
  if (before.length > maxDistance) return false;
  const between = before.replace(upToLastSecretName, '').replace(/"[^"]*"/g, '""');
  if (!sentence.test(between)) return false;
  const isNodeName = between.endsWith(' :') && /^"[\w-]+@[\w.-]+"$/.test(literal);
  return isNodeName || (!keyLike.test(literal) && (reportsResult.test(between) || !givesValue.test(between.replace(/(?<= ):$/, ''))));
}
