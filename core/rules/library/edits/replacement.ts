/** Edits that replace a call to a function that its library does not export. */

import { type FileFacts, textOf } from '../../../elixir/facts';
import { containsLabel, isAtom } from '../../../elixir/ir';
import { libraries } from '../../../libraries/index';
import { replace } from '../../../lint/edits/basic';
import { codeOf, renameCall, replaceCode, spliceArguments, suggestFix } from '../../../lint/edits/code';
import { leavesUnusedVariable } from '../../../lint/edits/leftovers';
import type { Fix, Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import { adviceByInventedFunction, intendedFunctionName, type UnknownFunction } from '../analysis/exports';

const replacements = libraries.flatMap((library) => library.replacements ?? []);

export function replacementSuggestions(file: FileFacts, unknown: UnknownFunction): readonly Suggestion[] {
  const { at, module, name, arity, exports } = unknown;
  if (at.kind === 'capture') {
    const meant = intendedFunctionName(unknown);
    const code = textOf(file, at.range).replace(`${name}/`, `${meant}/`);
    return meant && exports.get(meant)?.includes(arity) ? suggestFix(`Capture ${meant}`, replace(at.range, code)) : [];
  }
  const [, template, note] = replacements.find(([invented]) => invented === `${module}.${name}/${arity}`) ?? [];
  if (template) {
    const args = at.args.map((arg) => codeOf(file, arg.range));
    const code = template.replace(/\$(\d)/g, (_, index) => (note && index === '1' ? tabStop(args[0] ?? '') : (args[index - 1] ?? '')));
    const title = `Call ${template.replace(/\(.*/, '')}`;
    return [{ class: note ? 'template' : 'fix', title, caveat: note, edits: [replaceCode(file, at.range, code)] }];
  }
  const last = at.args.at(-1);
  const isTimeout = last && (last.kind === 'integer' || isAtom(last, 'infinity') || containsLabel(last, /timeout/));
  const edit =
    isTimeout && exports.get(name)?.includes(arity - 1) && !leavesUnusedVariable(file, last) && spliceArguments(file, at, arity - 1, 1, []);
  return edit ? [{ class: 'fix', title: 'Remove the last argument', edits: [edit] }] : [];
}

/** Renames the call to the most similar exported function, if that has the same arity. */
export function renameFix(file: FileFacts, unknown: UnknownFunction): Fix | undefined {
  const { at, name, arity, exports } = unknown;
  const meant = exports.has(name) || adviceByInventedFunction[`${unknown.module}.${name}`] ? undefined : intendedFunctionName(unknown);
  if (meant === undefined || at.kind !== 'call' || at.applied || !exports.get(meant)?.includes(arity)) return undefined;
  return textOf(file, at.callee).endsWith(name) ? { title: `Call ${meant}`, edits: [renameCall(at, meant)] } : undefined;
}
