/** Recognises the text of an Elixir module. */

/** Whether the first line that is neither blank nor a comment opens a module. */
export function startsWithModule(text: string): boolean {
  const code = text.split('\n').find((line) => !/^\s*(?:#|$)/.test(line));
  return /^\s*defmodule\s+[A-Z][\w.]*\s+do\b/.test(code ?? '');
}
