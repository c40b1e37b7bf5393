/** Finds the Elixir compiler errors and warnings that an edit introduces into an example. */
import { readFileSync } from 'node:fs';
import type { Oracle } from './oracle';

/** A stub of `Ecto.Query`, needed to compile examples with queries because those are macros. */
const ectoQuery = /^defmodule Ecto\.Query do$.*?^end$/ms.exec(readFileSync('test/elixir/code/stubs/ecto.ex', 'utf8'))?.[0];

/** Returns the errors and warnings that `after` has and `before` does not. Ignores calls to modules that are not installed. */
export async function newCompilerErrors(oracle: Oracle, before: string, after: string): Promise<readonly string[]> {
  if (before === after) return [];
  // Bare functions may leave out the import of `from`. Elixir 1.14 would stop at their first query, and later versions would report each.
  const lacksImport = /\bfrom\(\w+ in /.test(before) && !/Ecto\.Query|^defmodule /m.test(before);
  const complete = (text: string) => (lacksImport ? `require Ecto.Query\n${text.replace(/(?<![\w.])from\(/g, 'Ecto.Query.from(')}` : text);
  const known = new Set(await messagesOf(oracle, complete(before)));
  return (await messagesOf(oracle, complete(after))).filter(
    (message) => !known.has(message) && !/module \S+ is not available/.test(message),
  );
}

/**
 * Compiles an example and returns the messages. For missing libraries, removes `use`, `import` and `require`, and turns structs into maps.
 */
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
    if (without === source) return messages.map(normalizeMessage);
    source = without;
  }
}

/** Wraps bare functions in a module and a script in a function, so that compiling does not run the example. */
function asModule(example: string): string {
  if (/^defmodule /m.test(example)) return example;
  return /^defp? /m.test(example) ? `defmodule Example do\n${example}\nend` : `defmodule Example do\ndef run do\n${example}\nend\nend`;
}

/**
 * Strips the location from a message. Also normalizes "undefined function", which the compiler words differently as an error and as a
 * warning.
 */
function normalizeMessage(message: string): string {
  const [first = ''] = message.replace(/(?:\*\* \(\w+\) )?\S*\.ex:\d*(?::\d+)?:? /g, '').split('\n');
  return /undefined function \S+/.exec(first)?.[0] ?? first.replace(/line \d+|\.ex:\d+/g, '');
}
