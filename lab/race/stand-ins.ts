/** Replaces the known secrets in a race file, which is meant to be committed, with stand-ins. */
import { maskValues } from '../../core/text/mask';
import { isShortSecret, secretPattern, secretValues, spellingsOf } from '../../core/text/mask-values';

const notice = '# Values such as "standin1…" and "facade…1" replace secrets.';

/**
 * Keeps the length and what a parser needs, such as hex digits or the padding of Base64, and nothing else of the secret. So the file is the
 * same for everyone who saves it.
 */
function standInFor(secret: string, number: number): string {
  const isHex = /^[\da-f-]+$/i.test(secret);
  const replaced = isHex ? /[^-]/g : /[^=:\n]/g;
  const length = secret.match(replaced)?.length ?? 0;
  const name = `${'standin'.slice(0, length - `${number}`.length)}${number}`;
  const characters = [...(isHex ? `${number}`.padStart(length, 'facade0') : name.padEnd(length, 'x'))];
  const standIn = secret.replace(replaced, () => characters.shift() ?? 'x');
  return isHex && /[A-F]/.test(secret) ? standIn.toUpperCase() : standIn;
}

/** A value as source or SQL can have it, also inside JSON, and as the bytes of a binary column. */
function formsOf(value: string): readonly string[] {
  const quoted = spellingsOf(value).flatMap((text) => [
    text,
    text.replaceAll("'", "''"),
    text.replaceAll('\\', '\\\\').replaceAll("'", "''"),
  ]);
  const bytes = Buffer.from(value);
  return [...quoted, bytes.toString('hex'), bytes.toString('hex').toUpperCase(), bytes.toString('base64')];
}

/** Whether the text has the secret, however its special characters are escaped. */
function hasTraceOf(secret: string, text: string): boolean {
  const words = secret.match(/[A-Za-z\d]+/g) ?? [];
  const gap = String.raw`(?:[^A-Za-z\d]|[nrt]|[Uux][\dA-Fa-f]{2,8}){1,16}`;
  if (words.length === 1 && isShortSecret(secret)) return false;
  return words.join('').length >= 8 && words.every((word) => text.includes(word)) && new RegExp(words.join(gap)).test(text);
}

/** Returns the text itself if it has no secret, and undefined if one is written in a way that cannot be replaced. */
export function withStandIns(text: string): string | undefined {
  const secrets = secretValues();
  // The longest go first, since one secret may contain another. The numbers follow the text, so that they do not depend on the values.
  const firstAt = (secret: string) =>
    Math.min(
      ...formsOf(secret)
        .map((form) => text.search(secretPattern(form)))
        .filter((at) => at >= 0),
    );
  const present = secrets.filter((secret) => Number.isFinite(firstAt(secret)));
  const inOrder = present.toSorted((x, y) => firstAt(x) - firstAt(y));
  let replaced = text;
  for (const secret of present) {
    const standIns = formsOf(standInFor(secret, inOrder.indexOf(secret) + 1));
    for (const [index, form] of formsOf(secret).entries()) replaced = replaced.replace(secretPattern(form), () => standIns[index] ?? '');
  }
  if (maskValues(replaced) !== replaced || secrets.some((secret) => hasTraceOf(secret, replaced))) return undefined;
  return replaced === text ? text : replaced.replace('\n\n', `\n\n${notice}\n`);
}
