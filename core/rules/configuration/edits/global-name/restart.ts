/** Makes a child `:temporary`. A supervisor that restarts the copy which a heal has killed fails, and takes all its children with it. */

import { moduleWithFile } from '../../../../analysis/calls/callees';
import { serverModules } from '../../../../analysis/servers/servers';
import type { Code } from '../../../../analysis/summaries/project-code';
import { definitionOf, resultsOfFunction } from '../../../../analysis/values/data-flow';
import { constantOf } from '../../../../analysis/values/evaluation/evaluate';
import { type FileFacts, findFunction, type ModuleDef, textOf } from '../../../../elixir/facts';
import { type Expr, keywordValue, pairsOf } from '../../../../elixir/ir';
import { insertAt } from '../../../../lint/edits/basic';
import { addItemAfter } from '../../../../lint/edits/lists';
import { type At, Obstacle } from './obstacle';
import { plainRewrite, type Rewrite, rewriteText } from './rewrite';
import { moduleOfSpec, type Start } from './starts';

const notFound = 'The edit cannot find the `restart` of this child.';

/** Returns nothing if the child is temporary already. */
export function restartRewrites(code: Code, start: Start): readonly Rewrite[] {
  if (start.spec.kind === 'map') return setRestart({ file: start.file, e: start.spec });
  const home = moduleWithFile(code, start.file, start.module);
  if (!home) throw new Obstacle(start, notFound);
  const { file, module } = home;
  const own = findFunction(module, 'child_spec', 1);
  if (!own) return setRestartOfUse(file, module, start);
  return resultsOfFunction(own).flatMap((result) => {
    const e = definitionOf(file, result);
    if (e.kind !== 'map' || moduleOfSpec(file, e) !== start.module) throw new Obstacle({ file, e }, notFound);
    return setRestart({ file, e });
  });
}

/** Whether these rewrites of `restartRewrites` change a permanent child. The only other value that they replace is `:transient`. */
export const wasPermanent = (rewrites: readonly Rewrite[]): boolean =>
  rewrites.some(({ file, range }) => textOf(file, range) !== ':transient');

/** Another `use` may override the `child_spec/1` that `use GenServer` defines. */
function setRestartOfUse(file: FileFacts, { uses, inherited }: ModuleDef, start: Start): readonly Rewrite[] {
  const use = uses.find(({ module }) => serverModules.includes(module));
  const isWritten = use && new RegExp(String.raw`^use[ (]${use.module}\b`).test(textOf(file, use.range));
  if (!use || !isWritten || inherited.some(({ name }) => name === 'child_spec')) throw new Obstacle(start, notFound);
  if (use.options) return setRestart({ file, e: use.options });
  return [plainRewrite(file, insertAt(use.range.start + `use ${use.module}`.length, ', restart: :temporary'))];
}

function setRestart(options: At): readonly Rewrite[] {
  const { file, e } = options;
  const [restart, last] = [keywordValue(e, 'restart'), pairsOf(e).at(-1)];
  if (constantOf(file, restart) === ':temporary') return [];
  if (restart?.kind === 'atom') return [rewriteText(file, restart.range, ':temporary')];
  if (restart || !last || !isKeyword(file, last) || (e.kind === 'list' && keywordValue(e, 'start'))) throw new Obstacle(options, notFound);
  return [plainRewrite(file, addItemAfter(file.text, last.range, 'restart: :temporary'))];
}

const isKeyword = (file: FileFacts, pair: Expr): boolean => /^\w+:\s/.test(textOf(file, pair.range));
