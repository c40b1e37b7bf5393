/** Names as evidence: the words that they are made of, and the function in which something stands. */

import { type FileFacts, functionClauseOf } from '../../elixir/facts';
import { descendants, type Expr } from '../../elixir/ir';
import { step } from '../../elixir/step-budget';

/** The words of every name in an expression, in lower case: `Enum.count(state.granted_votes)` → count, state, granted, votes. */
export function wordsOf(...exprs: readonly Expr[]): ReadonlySet<string> {
  const words = new Set<string>();
  for (const root of exprs) {
    for (const e of descendants(root)) {
      step();
      if (e.kind === 'variable' || e.kind === 'field' || e.kind === 'attribute' || e.kind === 'alias' || e.kind === 'capture') {
        addWords(words, e.name);
      } else if (e.kind === 'call') {
        addWords(words, e.name);
        if (e.module !== undefined && !/^(?:Kernel|Enum|Map|MapSet|List|Keyword)$/.test(e.module)) addWords(words, e.module);
      } else if (e.kind === 'atom') addWords(words, e.value);
    }
  }
  return words;
}

/** The words of the function in which an expression stands. */
export const functionWords = (file: FileFacts, e: Expr): ReadonlySet<string> => new Set(wordsIn(functionClauseOf(file, e)?.def.name ?? ''));

function addWords(words: Set<string>, name: string): void {
  for (const word of wordsIn(name)) words.add(word);
}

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
