/** Shows a value from a user's file in an error message. */

const maxLength = 60;

/** The start of a value's JSON. It descends no further than it shows, so a deep or circular value cannot overflow the stack. */
export function previewJson(value: unknown): string {
  let text = '';
  for (const piece of piecesOf(value)) {
    text += piece;
    if (text.length > maxLength) return `${text.slice(0, maxLength)}…`;
  }
  return text;
}

function* piecesOf(value: unknown): Iterable<string> {
  if (typeof value !== 'object' || value === null || value instanceof Date) {
    yield typeof value === 'number' ? String(value) : (JSON.stringify(value) ?? 'nothing');
    return;
  }
  const isList = Array.isArray(value);
  yield isList ? '[' : '{';
  for (const [index, [key, item]] of Object.entries(value).entries()) {
    yield `${index > 0 ? ',' : ''}${isList ? '' : `${JSON.stringify(key)}:`}`;
    yield* piecesOf(item);
  }
  yield isList ? ']' : '}';
}
