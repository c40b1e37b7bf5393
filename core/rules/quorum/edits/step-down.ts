/** Makes a leader step down when it loses its majority, where the role is a field of the state and the module handles `:nodedown` or polls. */

import { fieldWrites } from '../../../analysis/summaries/field-writes';
import { exprsRunBy } from '../../../analysis/values/data-flow';
import { namesTag } from '../../../analysis/values/pattern-matching';
import { type FileFacts, type FunctionClause, findFunction, moduleOf, textOf } from '../../../elixir/facts';
import type { Clause, Expr } from '../../../elixir/ir';
import { elixir } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { claimedField } from '../analysis/claims';
import { lossMessageOf, timersFor } from '../analysis/takeovers';
import { variableOf } from './takeover-fallback';

export interface StepDown {
  /** The statement that each clause for `:nodedown`, or else for the timer, has to begin with. */
  readonly statements: ReadonlyMap<Clause, string>;
  readonly definition: string;
}

/** `hasQuorum` is a condition that reads no variable but `state`. */
export function stepDownOf(file: FileFacts, claim: Expr, hasQuorum: string): StepDown | undefined {
  // `become_leader(state)` sets the field in its own body.
  const write = [claim, ...exprsRunBy(file, [claim])].find((e) => claimedField(file, e));
  const [field, module] = [write && claimedField(file, write), moduleOf(file, claim)];
  if (!write || !field || !module) return undefined;
  // Only a clause that matches in every state sees each loss.
  const handlers = (findFunction(module, 'handle_info', 2)?.clauses ?? []).filter(
    ({ clause: { patterns, guard } }) => patterns[1]?.kind === 'variable' && variableOf(patterns[1]) && !guard,
  );
  const onNodedown = handlers.filter(matchesEveryNodedown);
  const clauses = onNodedown.length > 0 ? onNodedown : handlers.filter((handler) => pollsFor(file, handler, claim));
  if (clauses.length === 0) return undefined;
  const { key, value } = field;
  const name = freshName(file, claim, 'step_down_without_quorum');
  const statementFor = ({ patterns }: Clause): string => `${variableOf(patterns[1])} = ${name}(${variableOf(patterns[1])})`;
  const statements = new Map(clauses.map(({ clause }) => [clause, statementFor(clause)]));
  // The field names the leader. A follower that kept it would wait forever for a node that has stepped down.
  if (value.kind !== 'atom') {
    const definition = elixir`
      # Without a majority there is no leader: the other side may have elected one by now.
      defp ${name}(state) do
        if ${hasQuorum}, do: state, else: %{state | ${key}: nil}
      end`;
    return { statements, definition };
  }
  const leading = textOf(file, value.range);
  const other = fieldWrites(file, write, key).find((e) => e.kind === 'atom' && textOf(file, e.range) !== leading);
  const following = leading === 'true' ? 'false' : other ? textOf(file, other.range) : ':follower';
  const leads = leading === 'true' ? `state.${key}` : `state.${key} == ${leading}`;
  return {
    statements,
    definition: elixir`
      # The majority may have elected another leader by now.
      defp ${name}(state) do
        if ${leads} and not ${hasQuorum} do
          %{state | ${key}: ${following}}
        else
          state
        end
      end`,
  };
}

function matchesEveryNodedown({ clause }: FunctionClause): boolean {
  const [message] = clause.patterns;
  return message?.kind === 'tuple' && namesTag(message, 'nodedown') && message.items[1]?.kind === 'variable';
}

/** Whether the clause runs the election on a timer that it restarts in any case, and so also on the leader. */
function pollsFor(file: FileFacts, handler: FunctionClause, claim: Expr): boolean {
  const { patterns, body } = handler.clause;
  if (!patterns[0] || lossMessageOf(file, handler) || body.kind !== 'block') return false;
  const calls = body.body.filter(({ kind }) => kind === 'call');
  const always = exprsRunBy(file, calls);
  return exprsRunBy(file, [body]).includes(claim) && timersFor(file, handler, patterns[0]).some((timer) => always.includes(timer));
}
