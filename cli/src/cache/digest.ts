import { createHash } from 'node:crypto';
import { serialize } from 'node:v8';

export function digestOf(...parts: readonly (string | Uint8Array)[]): string {
  const hash = createHash('sha256');
  for (const part of parts) hash.update(`${part.length} `).update(part);
  return hash.digest('hex').slice(0, digestLength);
}

/** 128 bits. */
export const digestLength = 32;

/** Equal digests mean equal answers. Most answers are so short that they stand for themselves. */
export function digestOfAnswer(answer: unknown): string {
  if (answer === undefined || typeof answer === 'boolean') return String(answer);
  if (typeof answer === 'string') return digestOf(answer);
  if (!Array.isArray(answer) || !answer.every((item) => typeof item === 'string')) return digestOf(serialize(answer));
  const text = JSON.stringify(answer);
  return text.length < digestLength ? text : digestOf(text);
}
