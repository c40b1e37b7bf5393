/** Replaces `binary_to_term` with the decoder of `plug_crypto`. */

import type { FileFacts } from '../../../elixir/facts';
import { type Call, isAtom } from '../../../elixir/ir';
import { decoder } from '../../../libraries/phoenix';
import { appendArgument, insertAt, replace } from '../../../lint/edits/basic';
import { addDependency, addItems, suggestionOf } from '../../../lint/edits/lists';
import type { Context, Fix, Suggestion } from '../../../lint/rule';
import { isRequired, type ProjectFacts } from '../../../project/project';

/** Where there is no fix: `plug_crypto` is missing, or the call has options of its own. */
export function withSafeDecoder(file: FileFacts, project: ProjectFacts | undefined, call: Call): readonly Suggestion[] {
  const [, options] = call.args;
  if (call.applied || (options && options.kind !== 'list')) return [];
  const isSafe = options?.items.some((item) => isAtom(item, 'safe'));
  const safe = options ? addItems(file.text, options, [':safe']) : appendArgument(file, call, '[:safe]', '')?.edits[0];
  const edits = [replace(call.callee, decoder), ...(isSafe ? [] : [safe])];
  const title = `Decode with ${decoder}`;
  if (['plug_crypto', 'plug', 'phoenix'].some((name) => project && isRequired(project, name))) return suggestionOf(title, edits);
  const dependency = project && addDependency(project, '{:plug_crypto, "~> 2.0"}');
  return dependency
    ? suggestionOf({ title, caveat: 'Run `mix deps.get`.' }, [...edits, dependency], file.path)
    : suggestionOf({ title, caveat: 'Needs `:plug_crypto`.' }, edits);
}

export function decodeSafely({ project }: Context, call: Call, isSafe: boolean): Fix | undefined {
  if (!project || !isRequired(project, 'plug_crypto') || call.applied || !call.parens || (call.args.length > 1 && !isSafe))
    return undefined;
  const [bytes, options] = call.args;
  const safe = bytes && !call.piped ? insertAt(bytes.range.end, ', [:safe]') : insertAt(call.parens.end, '[:safe]');
  const edits = [replace(call.callee, decoder), ...(options ? [] : [safe])];
  return { title: 'Reject new atoms and functions when decoding', edits };
}
