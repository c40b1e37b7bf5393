/** Edits that replace a nonexistent `delta_crdt` type, function or operation with its real equivalent. */

import { isResultUsed, statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { type FileFacts, isInCapture, parentOf, textOf } from '../../../elixir/facts';
import { type Call, type Expr, isAtom } from '../../../elixir/ir';
import { withBlankComments } from '../../../elixir/tokens';
import { sharedKeyCaveat } from '../../../libraries/delta-crdt';
import { insertAt, replace } from '../../../lint/edits/basic';
import {
  argumentCodeOf,
  codeOf,
  modulePrefixOf,
  removeWithSpaceAfter,
  replaceCode,
  suggestFix,
  writtenModuleOf,
} from '../../../lint/edits/code';
import type { Fix, Suggestion } from '../../../lint/rule';
import type { Range, TextEdit } from '../../../text/positions';

const mapType = 'DeltaCrdt.AWLWWMap';

const callLabel = (name: string) => ({
  title: `Call DeltaCrdt.${name}`,
  caveat: /^(?:get|to_map)$/.test(name) ? undefined : sharedKeyCaveat,
});

export function mapTypeSuggestions(file: FileFacts, type: Range): readonly Suggestion[] {
  const name = textOf(file, type);
  const layout = /Counter/.test(name)
    ? 'A counter is one key per replica.'
    : /Set|SWOT/.test(name)
      ? 'A set is one key per element.'
      : undefined;
  const caveat = layout ? `${layout} ${sharedKeyCaveat}` : sharedKeyCaveat;
  return [{ class: 'fix', title: `Use ${mapType}`, caveat, edits: [replace(type, mapType), ...removeAlias(file, name)] }];
}

/** Removes the `alias` line for `name` if the code being replaced is its only use. */
function removeAlias(file: FileFacts, name: string): readonly TextEdit[] {
  const alias = file.declarations.find(({ keyword, subject }) => keyword === 'alias' && subject === `DeltaCrdt.${name}`);
  // Type specs can use the alias too, and have no expressions.
  const mentions = withBlankComments(file.text)
    .split(/\W+/)
    .filter((word) => word === name);
  return alias && mentions.length === 2 ? [removeWithSpaceAfter(file, alias.range)] : [];
}

export function addTypeSuggestions(options: Expr): readonly Suggestion[] {
  const first = options.kind === 'list' ? options.items[0] : undefined;
  return first
    ? [
        {
          class: 'fix',
          title: `Pass crdt: ${mapType}`,
          caveat: sharedKeyCaveat,
          edits: [insertAt(first.range.start, `crdt: ${mapType}, `)],
        },
      ]
    : [];
}

/** Suggests the `DeltaCrdt` function to use instead of a call on the type module: `DeltaCrdt.put/3` for `DeltaCrdt.AWLWWMap.put/3`. */
export function typeCallSuggestions(file: FileFacts, call: Call): readonly Suggestion[] {
  if (call.local || call.applied) return [];
  const written = writtenModuleOf(file, call);
  const isMap = call.module === mapType;
  const args = call.args.map((arg) => codeOf(file, arg.range));
  if (/^(?:start|start_link)$/.test(call.name) && args.length < 2) {
    const start = replaceCode(file, call.range, `DeltaCrdt.start_link(${[isMap ? written : mapType, ...args].join(', ')})`);
    return suggestFix(
      { title: 'Start a replica with DeltaCrdt.start_link/2', caveat: sharedKeyCaveat },
      start,
      ...(isMap ? [] : removeAlias(file, written)),
    );
  }
  const name = `${call.name}/${args.length}` === 'value/1' && isMap ? 'to_map' : call.name;
  if (!['put/3', 'get/2', 'delete/2', 'merge/2', 'to_map/1'].includes(`${name}/${args.length}`)) return [];
  return suggestFix(callLabel(name), replace(call.callee, `DeltaCrdt.${name}`), ...removeAlias(file, written));
}

/** Suggests `put`, `delete` or `drop` in place of `mutate(crdt, operation, arguments)` or `mutate(crdt, operation)`. */
export function mutateSuggestions(file: FileFacts, call: Call): readonly Suggestion[] {
  const [crdt, op, list] = call.args;
  const given = !list ? (op?.kind === 'tuple' ? op.items.slice(1) : []) : list.kind === 'list' && !list.tail ? list.items : undefined;
  const tag = op?.kind === 'tuple' && !list ? op.items[0] : op;
  if (!crdt || tag?.kind !== 'atom' || !given || call.applied) return [];
  const [target, ...args] = [crdt, ...given, ...call.args.slice(3)].map((arg) => argumentCodeOf(file, arg));
  const equivalents: readonly (readonly [RegExp, string, readonly string[]])[] = [
    [/^(?:add|put|set|insert|write)\/2$/, 'put', args],
    [/^(?:add|insert)\/1$/, 'put', [args[0] ?? '', 'true', ...args.slice(1)]],
    [/^(?:remove|delete)\/1$/, 'delete', args],
    [/^(?:clear|reset)\/0$/, 'drop', [`Map.keys(DeltaCrdt.to_map(${target}))`, ...args]],
  ];
  const [, name, rest = []] = equivalents.find(([operation]) => operation.test(`${tag.value}/${given.length}`)) ?? [];
  return name ? suggestFix(callLabel(name), replaceKeepingOk(file, call, `DeltaCrdt.${name}(${[target, ...rest].join(', ')})`)) : [];
}

/** Replaces a call that is expected to return `:ok` with `code`, which returns the CRDT. Adds an explicit `:ok` where needed. */
function replaceKeepingOk(file: FileFacts, call: Call, code: string): TextEdit | undefined {
  const parent = parentOf(file, call);
  const replaced = parent?.kind === 'match' && isAtom(parent.pattern, 'ok') ? parent : call;
  if (statementOf(file, replaced) === replaced) {
    return replaceCode(file, replaced.range, isInCapture(file, call) || statementsAfter(file, replaced).length > 0 ? code : `${code}\n:ok`);
  }
  if (parent?.kind !== 'tuple' || statementOf(file, parent) !== parent) return undefined;
  return replaceCode(file, parent.range, `${code}\n${codeOf(file, parent.range, [replace(call.range, ':ok')])}`);
}

/** Suggests removing the match on `:ok`. The call exits on failure, so there is nothing to check. */
export function dropOkSuggestions(file: FileFacts, call: Call, ok: Expr): readonly Suggestion[] {
  const holder = parentOf(file, ok);
  const branch = holder?.kind === 'clause' ? parentOf(file, holder) : undefined;
  const code = codeOf(file, call.range);
  let edit: TextEdit | undefined;
  if (holder?.kind === 'arrow') edit = replace(ok.range, '_crdt');
  else if (holder?.kind === 'match' && holder.value === call) edit = replaceKeepingOk(file, call, code);
  else if (holder?.kind === 'clause' && branch?.kind === 'case' && branch.subject === call && statementOf(file, branch) === branch)
    edit = replaceCode(file, branch.range, `${code}\n${codeOf(file, holder.body.range).trim()}`);
  return suggestFix({ title: 'Remove the match on :ok', caveat: 'The call exits on failure.' }, edit);
}

/** Replaces `mutate` with `put` or `delete`, but only if the result is unused: they return the CRDT, while `mutate` returns `:ok`. */
export function modernCallFix(file: FileFacts, call: Call, name: string, args: readonly Expr[]): Fix | undefined {
  if (call.piped || call.applied || !call.parens || isResultUsed(file, call)) return undefined;
  const edits = [replace(call.range, `${modulePrefixOf(file, call)}${name}(${args.map((arg) => textOf(file, arg.range)).join(', ')})`)];
  return { title: `Call DeltaCrdt.${name}`, edits };
}
