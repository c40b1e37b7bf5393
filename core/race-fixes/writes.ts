/** Finds the call that passes a changeset to the Repo, and adds options to that call. */

import { schemaOf } from '../analysis/stores/queries';
import { isRepoCall } from '../analysis/stores/store-calls';
import { definitionOf } from '../analysis/values/data-flow';
import { callsTo } from '../elixir/facts';
import { type Call, type Expr, keywordPair } from '../elixir/ir';
import type { ObservedStep } from '../lab/race-evidence';
import { appendArgument, appendItem } from '../lint/edits/basic';
import { spliceArguments } from '../lint/edits/code';
import type { TextEdit } from '../text/positions';
import type { CallPathLink } from './paths';
import { type Trace, tableOfValue } from './rows';
import { schemaNamed } from './scene';

export interface ChangesetWrite {
  readonly link: CallPathLink;
  /** `Repo.update`, or the `Ecto.Multi.update` that a transaction ran. */
  readonly call: Call;
  /** The index of the changeset among its arguments. */
  readonly index: number;
}

export function writeOf(trace: Trace, step: ObservedStep): ChangesetWrite | undefined {
  const link = trace.pathTo(step).at(-1);
  if (link?.call.kind !== 'call' || !isRepoCall(link.call)) return undefined;
  if (link.call.name.replace('!', '') === step.does) return { link, call: link.call, index: 0 };
  const isOfTable = (changeset: Expr | undefined): boolean => {
    const made = changeset && definitionOf(link.file, changeset);
    if (made?.kind !== 'call') return false;
    const table = schemaNamed(trace.scene, schemaOf(link.file, made))?.table ?? tableOfValue(link, made.args[0]);
    return table === step.tables[0];
  };
  const [call, ...more] = callsTo(link.file, [`Ecto.Multi.${step.does}`], link.clause).filter(({ args }) => isOfTable(args[2]));
  return call && more.length === 0 ? { link, call, index: 2 } : undefined;
}

/** Appends keyword options to the write. Returns undefined if its options are not a literal list, or already have one of the keys. */
export function withOptions({ link: { file }, call, index }: ChangesetWrite, options: readonly string[]): TextEdit | undefined {
  const given = call.args[index + 1];
  const text = options.join(', ');
  if (!given) return appendArgument(file, call, text, '')?.edits[0] ?? spliceArguments(file, call, index + 1, 0, [text]);
  const isTaken = options.some((option) => keywordPair(given, option.slice(0, option.indexOf(':'))));
  return given.kind === 'list' && !isTaken ? appendItem(file, given, text) : undefined;
}
