/** Text prefilters for lost updates, so that most files that call some `put` or `update` need not be parsed. */

import { nonStoreModules, nounOfRead, nounOfWrite, writeVerbs } from '../../../analysis/stores/operations';
import { groupBy } from '../../../elixir/facts';
import { overwritingFunctions } from './stores';

/** Matches a write to a library's store, or one sent as a message, a remote call or a Redis command. */
const knownStoreWritePattern = new RegExp(
  [
    String.raw`[{,]\s*:(?:${writeVerbs})(?:_\w+)?!?,\s*[^:\s]|\{:(?:${writeVerbs}), :|Agent\.(?:update|cast)|"(?:H?SET|SETEX|h?set|setex)"|~w.(?:H?SET|h?set)`,
    ...overwritingFunctions.map((name) => name.split('.').slice(-2).join('\\.')),
  ].join('|'),
);

const modulesWithoutStore = [...nonStoreModules, 'Repo', 'Multi', 'Conn', 'Changeset'].filter((name) => /^\w+$/.test(name));
/** Matches an infix `+` or `-`, with or without spaces. */
const sumPattern = /[-+](?<=[\w)\]?!] ?.)(?![-+>])/;
const writeCallSource = String.raw`(?:${writeVerbs})(?:_\w+)?!?\(`;

/**
 * Matches `knownStoreWritePattern`, a write call on a module that may be a store, the definition of a write function, or a local write call
 * with a sum.
 */
export const storeWritePattern = new RegExp(
  String.raw`${knownStoreWritePattern.source}|\.(?=${writeCallSource})(?<!\b(?:${modulesWithoutStore.join('|')})\.)|\bdefp? ${writeCallSource}| ${writeCallSource}.{0,200}${sumPattern.source}`,
);

/** Matches calls and definitions. Captures the last module segment, if any, and the function name. */
const callPattern = /(?:(\b\w+|\))\.|(?<![\w.]))([a-z_]\w*)!?\(/g;

/** Whether the text writes to a known store, or calls both a write and a possibly matching read on the same module. */
export function mayLoseUpdate(text: string): boolean {
  if (knownStoreWritePattern.test(text)) return true;
  const hasSum = sumPattern.test(text) || /\.(?:[-+]|add|sub)/.test(text);
  const found = [...text.matchAll(callPattern)].map(([, module = '', name = '']) => ({ module, name }));
  return [...groupBy(found, ({ module }) => module)].some(([module, each]) => {
    if (modulesWithoutStore.includes(module)) return false;
    const names = [...new Set(each.map(({ name }) => name))];
    const reads = names.filter((name) => nounOfWrite(name) === undefined);
    return names.some((name) => {
      const noun = name.startsWith('update') && !hasSum ? undefined : nounOfWrite(name);
      if (noun === undefined || /_in$/.test(name)) return false;
      return reads.some((read) => (nounOfRead(read) ?? read) === noun || (hasSum && (noun === '' || nounOfRead(read) === '')));
    });
  });
}
