/** Builds the edits that cure a room's ties. */

import type { Code } from '../../../../analysis/summaries/project-code';
import { exprsAt, type FileFacts, groupBy, parentOf, textOf } from '../../../../elixir/facts';
import type { Call } from '../../../../elixir/ir';
import { assignmentCode, doBlock } from '../../../../lint/edits/code';
import { removeLines } from '../../../../lint/edits/lists';
import { freshName } from '../../../../lint/edits/names';
import { type At, callAt, type Tie } from '../../analysis/rooms/tie';
import { type CodeAt, plainRewrite, type Rewrite, rewrite, rewriteText } from './rewrite';

/** Returns how the file must write the module's name: an alias may hide its first part. */
export function nameIn(file: FileFacts, module: string): string {
  const [first] = module.split('.');
  const aliased = new RegExp(String.raw`(?:\.|as: *|[{,]\s*)${first}\s*(?:[,})]|$)`);
  const isHidden =
    file.declarations.some(({ keyword, range }) => keyword === 'alias' && aliased.test(textOf(file, range))) ||
    file.modules.some(({ name, nameRange }) => name !== textOf(file, nameRange) && textOf(file, nameRange).split('.')[0] === first) ||
    file.modules.some(({ aliases }) => aliases.some(([short]) => short === first));
  return isHidden ? `Elixir.${module}` : module;
}

/** `module` is the cluster registry. Returns undefined if the code has a form that cannot be changed, such as `apply/3`. */
export function cureOf(code: Code, tie: Tie, module: string): Rewrite | undefined {
  const file = code.factsAt(tie.path);
  if (!file || !tie.cure) return undefined;
  const [call, written] = [callAt(code, tie), nameIn(file, module)];
  if (tie.cure === 'accept') return call && acceptWinner(call);
  const nameOf = (name: string): string => `${written}.${name === 'is_process_alive' ? 'alive?' : name}`;
  if (call) return call.e.applied ? undefined : rewriteText(file, call.e.callee, nameOf(call.e.name));
  const [e] = exprsAt(file, tie.range);
  return rewriteText(file, tie.range, e?.kind === 'capture' ? `&${nameOf(e.name)}/${e.arity}` : written);
}

function acceptWinner(opening: At<Call>): Rewrite {
  const { file, e } = opening;
  const accepting = (codeAt: CodeAt): string =>
    doBlock(`case ${codeAt(e)}`, '{:error, {:already_started, pid}} -> {:ok, pid}\nresult -> result');
  const parent = parentOf(file, e);
  if (parent?.kind === 'match') return rewrite({ file, e: parent }, (codeAt) => assignmentCode(codeAt(parent.pattern), accepting(codeAt)));
  if (parent?.kind !== 'case' || parent.subject !== e || e.piped) return rewrite(opening, accepting);
  const started = freshName(file, e, 'started');
  const head = { ...parent, range: { start: parent.range.start, end: e.range.end } };
  if (!textOf(file, head.range).startsWith('case')) return rewrite(opening, accepting);
  return rewrite({ file, e: head }, (codeAt) => `${assignmentCode(started, accepting(codeAt))}\n\ncase ${started}`);
}

/** Removes the imports of the functions whose calls `cures` give a module, since the compiler warns of an unused one. */
export function unusedImportRewrites(cures: readonly Rewrite[]): readonly Rewrite[] {
  return [...groupBy(cures, ({ file }) => file.path).values()].flatMap((own) => {
    const [{ file }] = own;
    const imported = [...file.calls.values()].flat().filter(({ local }) => local);
    const isCured = (call: Call): boolean => own.some(({ range }) => range.start === call.callee.start && range.end === call.callee.end);
    return file.declarations.flatMap(({ keyword, subject, range }) => {
      const calls = keyword === 'import' ? imported.filter(({ module }) => module === subject) : [];
      const unused = calls.filter(({ name }) => calls.every((call) => call.name !== name || isCured(call)));
      if (unused.length === 0) return [];
      const removal = unused.length === calls.length && removeLines(file.text, range);
      if (removal) return plainRewrite(file, removal);
      const isUsed = (item: string): boolean => !unused.some(({ name }) => item.trim().startsWith(`${name}:`));
      return rewriteText(
        file,
        range,
        textOf(file, range).replace(/(?<=only: \[)[^\]]*/, (items) => items.split(',').filter(isUsed).join(',').trim()),
      );
    });
  });
}
