/** What the text of a file with a lost update holds: most files that call some `put` or `update` need not be parsed. */

import { nounOfRead, nounOfWrite, privateModules, writeVerbs } from '../../../analysis/stores/operations';
import { groupBy } from '../../../elixir/facts';
import { overwriting } from './stores';

/** A write to a library's store, or as a message, a remote call or a Redis command. */
const writesKnownStore = new RegExp(
  [
    String.raw`[{,]\s*:(?:${writeVerbs})(?:_\w+)?!?,\s*[^:\s]|\{:(?:${writeVerbs}), :|Agent\.(?:update|cast)|"(?:H?SET|SETEX|h?set|setex)"|~w.(?:H?SET|h?set)`,
    ...overwriting.map((name) => name.split('.').slice(-2).join('\\.')),
  ].join('|'),
);

const others = [...privateModules, 'Repo', 'Multi', 'Conn', 'Changeset'].filter((name) => /^\w+$/.test(name));
const write = String.raw`(?:${writeVerbs})(?:_\w+)?!?\(`;

/** The same, or a write to a module that may be a store, to a function of the file, or of a sum. */
export const writesStore = new RegExp(
  String.raw`${writesKnownStore.source}|\.(?=${write})(?<!\b(?:${others.join('|')})\.)|\bdefp? ${write}| ${write}.{0,200} [-+] `,
);

/** Calls and definitions, each with the last word before its dot. */
const calls = /(?:(\b\w+|\))\.|(?<![\w.]))([a-z_]\w*)!?\(/g;

/** Whether one module is called for a write and for something that may be the read of it. */
export function mayLoseUpdate(text: string): boolean {
  if (writesKnownStore.test(text)) return true;
  const hasSum = / [-+] |\.(?:[-+]|add|sub)/.test(text);
  const found = [...text.matchAll(calls)].map(([, module = '', name = '']) => ({ module, name }));
  return [...groupBy(found, ({ module }) => module)].some(([module, each]) => {
    if (others.includes(module)) return false;
    const names = [...new Set(each.map(({ name }) => name))];
    const reads = names.filter((name) => nounOfWrite(name) === undefined);
    return names.some((name) => {
      const noun = name.startsWith('update') && !hasSum ? undefined : nounOfWrite(name);
      if (noun === undefined || /_in$/.test(name)) return false;
      return reads.some((read) => (nounOfRead(read) ?? read) === noun || (hasSum && (noun === '' || nounOfRead(read) === '')));
    });
  });
}
