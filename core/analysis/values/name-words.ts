/** Names as evidence: the words that they are made of, and the function in which something stands. */

import { type FileFacts, functionClauseOf } from '../../elixir/facts';
import { descendants, type Expr } from '../../elixir/ir';
import { step } from '../../elixir/step-budget';

/** The words of every name in an expression, in lower case: `Enum.count(state.granted_votes)` → count, state, granted, votes. */
export const wordsOf = (...exprs: readonly Expr[]): ReadonlySet<string> =>
  new Set(exprs.flatMap((root) => [...descendants(root)].flatMap(namesIn)).flatMap(wordsIn));

function namesIn(e: Expr): readonly string[] {
  step();
  if (e.kind === 'call') return /^(?:Kernel|Enum|Map|MapSet|List|Keyword)$/.test(e.module ?? '') ? [e.name] : [e.name, e.module ?? ''];
  return e.kind === 'atom' ? [e.value] : 'name' in e && /^(?:variable|field|attribute|alias|capture)$/.test(e.kind) ? [e.name] : [];
}

/** The words of the function in which an expression stands. */
export const functionWords = (file: FileFacts, e: Expr): ReadonlySet<string> => new Set(wordsIn(functionClauseOf(file, e)?.def.name ?? ''));

/** The words of a name, in lower case: `grantedVotes`, `granted_votes?` → granted, votes. */
export function wordsIn(name: string): readonly string[] {
  return name.split(/[^A-Za-z0-9]+|(?<=[a-z0-9])(?=[A-Z])/).flatMap((word) => (word === '' ? [] : word.toLowerCase()));
}

/** Whether a word of the name matches. */
export const hasWord = (name: string, word: RegExp): boolean => wordsIn(name).some((each) => word.test(each));

/** `read_repo` of `ReadRepo`. */
export const snakeCaseOf = (name: string): string => name.replace(/(?<=[a-z\d])(?=[A-Z])/g, '_').toLowerCase();

/** `with_lock`, `lock_account`: a function that takes a lock in a way of its own. */
export const namesLock = (name: string): boolean => hasWord(name, /^(?:lock(?:s|ed)?|mutex)$/);

/** What only one may hold at a time. */
export const namesLease = (name: string): boolean => hasWord(name, /^(?:leases?|leader(?:ship)?|lock|mutex)$/);

/** A process or a reference: what is kept or registered under it is nobody else's. */
export const namesProcess = (name: string): boolean => /(?:^|_)(?:pid|ref|parent|caller)$/.test(name);
