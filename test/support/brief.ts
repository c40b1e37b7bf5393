import assert from 'node:assert/strict';

/** Fails if a command's output is a dump instead of a summary. The bound is generous, so that a new warning fits. */
export function assertBrief(output: string, name = output): void {
  const words = output.split(/\s+/).length;
  assert.ok(words <= 1000, `${words} words: ${name}`);
}
