/** What the real compiler says after an edit of an example that it did not say before. */
import { readFileSync } from 'node:fs';
import type { Oracle } from './oracle';

/** Queries are macros, so code with one is compiled with their stub. */
const ectoQuery = /^defmodule Ecto\.Query do$.*?^end$/ms.exec(readFileSync('test/elixir/code/stubs/ecto.ex', 'utf8'))?.[0];

/** Errors and warnings that the edit brings. Calls into modules that are not here cannot be checked, and are left out. */
export async function newCompilerErrors(oracle: Oracle, before: string, after: string): Promise<readonly string[]> {
  if (before === after) return [];
  const known = new Set(await messagesOf(oracle, before));
  return (await messagesOf(oracle, after)).filter((message) => !known.has(message) && !/module \S+ is not available/.test(message));
}

/** Compiles without the libraries that are not here: their directives go, and their structs become maps. */
async function messagesOf(oracle: Oracle, example: string): Promise<readonly string[]> {
  let source = (example.includes('Ecto.Query') ? `${ectoQuery}\n` : '') + asModule(example);
  for (;;) {
    const messages = await oracle.check(source);
    const said = messages.join('\n');
    const missing = /module (\S+) is not loaded/.exec(said)?.[1];
    const struct = /(\w+)\.__struct__\/\d is undefined/.exec(said)?.[1];
    const without = source
      .replace(new RegExp(`^ *(?:use|import|require) ${missing}\\b.*(?:(?<=,)\\n.*)*`, 'gm'), '')
      .replace(new RegExp(`%[\\w.]*\\b${struct}\\{`, 'g'), '%{');
    if (without === source) return messages.map(withoutPlace);
    source = without;
  }
}

/** Nothing of an example is run: functions go into a module, and a script into a function. */
function asModule(example: string): string {
  if (/^defmodule /m.test(example)) return example;
  return /^defp? /m.test(example) ? `defmodule Example do\n${example}\nend` : `defmodule Example do\ndef run do\n${example}\nend\nend`;
}

/** Of several undefined functions one is an error and the others are warnings, in other words. */
function withoutPlace(message: string): string {
  const [first = ''] = message.replace(/(?:\*\* \(\w+\) )?\S*\.ex:\d*(?::\d+)?:? /g, '').split('\n');
  return /undefined function \S+/.exec(first)?.[0] ?? first.replace(/line \d+|\.ex:\d+/g, '');
}
