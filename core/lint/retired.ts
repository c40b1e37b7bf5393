/** Rules that a release had and that no longer exist. Their ids stay valid in configuration, flags, comments and baselines. */
import { onceFor } from '../elixir/facts';
import { joinLines } from '../text/markdown';
import type { RuleFacts } from './evidence';
import type { Rule } from './rule';

export interface RetiredRule {
  readonly id: string;
  readonly summary: string;
  readonly category: Rule['category'];
  /** Why it was retired, and what replaces it. */
  readonly reason: string;
  /** An explanation of the defect and advice on it, both still valid. */
  readonly rationale: string;
  /** The id of the rule that now reports this rule's findings, with `formerRule` set. */
  readonly mergedInto?: string;
}

export const retiredRules: readonly RetiredRule[] = [
  {
    id: 'atomics-read-modify-write',
    summary: 'An atomic counter is read, changed and written back in two steps.',
    category: 'consistency',
    reason:
      'It was merged into `kv-get-then-put`. Settings, comments and baselines with the old id still apply to the findings about `:atomics` and `:counters`.',
    rationale: 'Updates that other processes make between `get` and `put` are lost. Use `add`, `sub` or `:atomics.compare_exchange/4`.',
    mergedInto: 'kv-get-then-put',
  },
  {
    id: 'crdt-lww-not-last-writer',
    summary: 'Several nodes write the current state of something to one key of a delta CRDT.',
    category: 'consistency',
    reason: 'It guessed from names and reported false positives. No rule replaces it; `crdt-read-modify-write` still reports lost updates.',
    rationale:
      'The last-writer-wins map of `delta_crdt` orders concurrent writes by the monotonic time of each node, so an older write can win. Use one key per writer, or keep the value in a Raft group or a database.',
  },
  {
    id: 'erpc-retry-not-idempotent',
    summary: 'A remote call is retried after a timeout, although it may have run.',
    category: 'consistency',
    reason:
      'The calling code does not show whether a function is idempotent, so it reported false positives. No rule replaces it; `ra-timeout-as-failure` still checks timeouts of Raft commands.',
    rationale:
      'A timeout means that no reply arrived. The function may still have run, so a retry can apply it twice. Send an idempotency key with the request.',
  },
  {
    id: 'job-inserted-at-every-boot',
    summary: 'Every node inserts the same background job at startup.',
    category: 'consistency',
    reason:
      'None of its findings in real projects needed a change, and its advice could drop a job that each start needs. No rule replaces it.',
    rationale:
      'All nodes share one queue, so a job that is inserted during startup runs once for each start of a node. That is often intended. Make it `unique:` only if no start depends on its own run.',
  },
  {
    id: 'node-list-random-empty',
    summary: 'A node is picked from `Node.list/0`, which may be empty.',
    category: 'availability',
    reason: 'Its findings in real projects were false positives. No rule replaces it.',
    rationale:
      '`Node.list/0` is empty on a node that is alone, so `Enum.random/1` and `hd/1` raise. Handle the empty list, or pick from `[node() | Node.list()]`.',
  },
  {
    id: 'pubsub-broadcast-as-guarantee',
    summary: 'The only copy of an event is deleted because a broadcast returned `:ok`.',
    category: 'consistency',
    reason: 'It guessed from names and reported false positives. No rule replaces it.',
    rationale:
      'A PubSub broadcast does not confirm delivery, and a disconnected node never gets the message. Keep the event until the receiver acknowledges it.',
  },
];

export function retiredRule(id: string): RetiredRule | undefined {
  return retiredRules.find((rule) => rule.id === id);
}

/** Returns a copy of the rule for each retired id that was merged into it, so that the settings of those ids can be looked up. */
export const formerRulesOf = onceFor((rule: Rule): readonly Rule[] =>
  retiredRules.filter(({ mergedInto }) => mergedInto === rule.id).map(({ id }) => ({ ...rule, id })),
);

export function retirementNoticeOf({ id, reason }: RetiredRule): string {
  return `The rule \`${id}\` is retired. ${reason}`;
}

/** The page of a retired rule, as Markdown. */
export function explainRetired(rule: RetiredRule): string {
  const accepted = 'The id is still accepted in `.netsplit.json`, editor settings, `--rule`, suppression comments and baselines.';
  return joinLines([
    `# ${rule.id}`,
    '',
    retirementNoticeOf(rule),
    '',
    accepted,
    '',
    '## What it reported',
    '',
    rule.summary,
    '',
    rule.rationale,
  ]);
}

export function factsOfRetired(rule: RetiredRule): RuleFacts {
  const { id, summary, category, rationale } = rule;
  return { id, summary, category, rationale, references: [], examples: [], retired: retirementNoticeOf(rule) };
}
