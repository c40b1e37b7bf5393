/** Changes the via tuples, also in types and documentation, and removes the registry's child. */

import { type FileFacts, textOf } from '../../../../elixir/facts';
import { type Expr, tagOf } from '../../../../elixir/ir';
import { proseRangesIn } from '../../../../elixir/tokens';
import { withCommentsAbove } from '../../../../lint/edits/code';
import { removeItem } from '../../../../lint/edits/lists';
import { type At, Obstacle } from './obstacle';
import { type RegistryUses, wordOf } from './registry-uses';
import { plainRewrite, type Rewrite, rewriteText } from './rewrite';

export const nameRewrites = (uses: RegistryUses): readonly Rewrite[] => [
  ...uses.names.map(({ file, e }) => rewriteText(file, (e.items[1] as Expr).range, ':global')),
  ...uses.files.flatMap((file) => describedNamesIn(file, uses)),
  ...uses.children.map(removeChild),
];

function removeChild(child: At): Rewrite {
  const { file, e } = child;
  const edit = removeItem(file.text, withCommentsAbove(file, e.range));
  if (!edit) throw new Obstacle(child, 'The edit cannot remove this child.');
  return plainRewrite(file, edit);
}

/** A type such as `{:via, Registry, {module, term}}` is about this registry if the file builds no other via tuple. */
function describedNamesIn(file: FileFacts, { registry, names }: RegistryUses): readonly Rewrite[] {
  const own = names.filter((name) => name.file === file).length;
  const isOnly = own > 0 && own === file.exprs.filter((e) => tagOf(e) === 'via').length;
  const types = file.declarations.filter(({ keyword }) => /^@(?:spec|typep?|opaque|callback)$/.test(keyword));
  return [...types.map(({ range }) => range), ...proseRangesIn(file.text)].flatMap((range) => {
    const text = textOf(file, range);
    const isOurs = (name = '') => wordOf(name) === wordOf(registry) || (isOnly && !/^[A-Z:]/.test(name));
    const example = [...text.matchAll(/(?:iex|\.\.\.)>.*\bRegistry\.\w+\(([\w.:]+)/g)].find(([, name]) => isOurs(name));
    if (example) {
      const start = range.start + example.index;
      throw new Obstacle({ path: file.path, range: { start, end: start } }, 'This doctest calls the registry.');
    }
    return [...text.matchAll(/(?<=\{\s{0,40}:via,\s{0,40})Registry(?=,\s*\{?\s*([\w.:@]*))/g)].flatMap(({ 0: word, 1: name, index }) =>
      isOurs(name) ? rewriteText(file, { start: range.start + index, end: range.start + index + word.length }, ':global') : [],
    );
  });
}
