/**
 * Returns a 32-bit FNV-1a hash of the text's code points, as eight hexadecimal digits. It must stay stable, because knowledge bases store
 * it.
 */
export function checksum(text: string): string {
  let hash = 0x811c9dc5;
  for (const char of text) hash = Math.imul(hash ^ (char.codePointAt(0) ?? 0), 0x01000193) >>> 0;
  return hash.toString(16).padStart(8, '0');
}
