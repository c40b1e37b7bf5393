/** Effects on what is not a part of the cluster: other services, the database, shared files, mail. */

import type { FileFacts } from '../elixir/facts';
import { type Call, descendants, type Expr, keywordValue } from '../elixir/ir';
import { clients, doesAny, libraryModuleOf, splitName, wordsFor } from '../libraries/functions';
import { libraryOf, searchFor } from './linking';
import type { Step } from './summary';
import { calledFunction } from './values';

export interface Effect {
  /** The function that has it, as Elixir writes it: `Req.post!`. */
  readonly name: string;
  /** The call in the code that was asked about: the effect itself, or the function of the module that has it. */
  readonly at: Call;
}

const effects: readonly (readonly [module: RegExp, name: RegExp])[] = [
  [/(?:^|\.)Mailer$/, /^deliver(?:_now|_later|_many)?!?$/],
  [/^File$/, /^(?:write|rm|rename|cp)!?$/],
  [/^System$/, /^(?:cmd|shell)$/],
];

/** The effect that a call has, itself or through the functions of the module that it calls directly. */
export function effectOf(file: FileFacts, e: Expr): Effect | undefined {
  if (e.kind !== 'call') return undefined;
  if (hasEffect(e)) return { name: nameOf(e), at: e };
  for (const { clause } of calledFunction(file, e)?.clauses ?? []) {
    for (const inside of descendants(clause.body)) if (inside.kind === 'call' && hasEffect(inside)) return { name: nameOf(inside), at: e };
  }
  return undefined;
}

const nameOf = (call: Call): string => `${call.module}.${call.name}`;

/** A row that is inserted with `on_conflict` may come twice. */
const hasEffect = ({ module, name, args }: Call): boolean =>
  module !== undefined && !keywordValue(args.at(-1), 'on_conflict') && isEffect(module, name);

const isEffect = (module: string, name: string): boolean =>
  doesAny({ module, name }, 'asks another system') ||
  (libraryModuleOf(module) === 'Ecto.Repo' && doesAny({ module, name }, 'inserts rows', 'changes rows')) ||
  effects.some(([of, names]) => of.test(module) && names.test(name));

/** Whether the call does something that others notice each time: a row more, a mail more, a request more. */
export function addsUp({ calls, args }: Step): boolean {
  const { module, name } = splitName(calls);
  if (/^(?:File|System)$/.test(module) || /^(?:update|delete|put|patch)/.test(name)) return false;
  return isEffect(module, name) && !('on_conflict' in (args.at(-1)?.options ?? {}));
}

/** Matches the text of a file that names a client of another service, or one of the words. */
export const clientOr = (...words: string[]): RegExp => new RegExp([...wordsFor(clients), ...words].join('|'));

/** Calls for which the caller waits until another system answers. */
export const requests = searchFor(clientOr(), (code, step) => libraryOf(code, step)?.does === 'asks another system');
