/** Words the lines because of which the cure of a lost update may let a repeated request count twice. */

import { storeRepeatRisksOf } from '../../analysis/requests/only-write';
import type { RepeatRisk } from '../../analysis/requests/outside-checks';
import type { Code } from '../../analysis/summaries/project-code';
import type { FileFacts } from '../../elixir/facts';
import type { Call, Expr } from '../../elixir/ir';
import { withConflicts } from '../conflicts';
import type { Conflict, Suggestion } from '../rule';

/** What an edit puts the read and the write into. */
type Protection = 'the lock' | 'the atomic update';

const twice = 'or a repeated request counts twice.';

const messages: Readonly<Record<RepeatRisk['kind'], (name: string, protection: Protection) => string>> = {
  limit: (name, protection) =>
    `\`${name}\` is checked before ${protection}. Put this check inside, with a current value and all that it allows, or two requests can both pass it.`,
  'attempt limit': (name) =>
    `Parallel attempts all pass \`${name}\` before one is counted. Count each attempt before it is made, and refuse it if its new count is over the limit.`,
  'old amount': (name, protection) =>
    `\`${name}\` is read before ${protection}, and passed on. Read it inside, or the update still uses the old value.`,
  check: (name, protection) => `\`${name}\` is read before ${protection}. Move this check inside, ${twice}`,
  'old struct': (name, protection) =>
    `\`${name}\` depends on a struct that was loaded before ${protection}. Lock and reload that row inside, and check it there, ${twice}`,
  filter: (name, protection) => `This query picks rows by \`${name}\` before ${protection}. Run it inside, and lock its rows too, ${twice}`,
  'more checks': (name, protection) =>
    `\`${name}\` is read before ${protection}, and further callers have such checks. Move each inside, ${twice}`,
  'possible check': (name, protection) =>
    `\`${name}\` is read before ${protection}. If this check allows the update only once, move it inside, ${twice}`,
  write: (name, protection) => `\`${name}\` may record that the update was made. If so, check that record inside ${protection}, ${twice}`,
  column: (name, protection) => `This also sets \`${name}\`. If that marks the update as done, check it inside ${protection}, ${twice}`,
  'unknown call': (name, protection) =>
    `Netsplit cannot see what \`${name}\` does. If it allows the update only once, check that inside ${protection}, ${twice}`,
  sender: (name, protection) =>
    `\`${name}\` runs for a message or a job. If its sender allows the update only once, check that inside ${protection}, ${twice}`,
  'hidden caller': (name, protection) =>
    `This may call \`${name}\`. If it allows the update only once, check that inside ${protection}, ${twice}`,
  'many callers': (name, protection) =>
    `\`${name}\` has too many callers to read. If one allows the update only once, check that inside ${protection}, ${twice}`,
  'recording gate': (name, protection) =>
    `\`${name}\` uses stored state first. If it admits a request only once, check that inside ${protection}, ${twice}`,
  gate: (name, protection) =>
    `\`${name}\` runs before the update. If it lets a request through only once, check that inside ${protection}, ${twice}`,
  'unknown gate': (name, protection) =>
    `\`${name}\` brings a plug that Netsplit cannot read. If it lets a request through only once, check that inside ${protection}, ${twice}`,
};

export const repeatConflicts = (risks: readonly RepeatRisk[], protection: Protection): readonly Conflict[] =>
  risks.map(({ kind, name, file, range }) => ({ message: messages[kind](name, protection), path: file.path, range }));

/** Adds such conflicts to the edits of a lost update in a key-value store. `own` are the calls that the edits make atomic. */
export const withStoreRepeatConflicts = (
  code: Code,
  file: FileFacts,
  write: Call,
  own: readonly Expr[],
  suggestions: readonly Suggestion[],
): readonly Suggestion[] =>
  suggestions.length === 0
    ? []
    : withConflicts(repeatConflicts(storeRepeatRisksOf(code, file, write, own), 'the atomic update'), suggestions);
