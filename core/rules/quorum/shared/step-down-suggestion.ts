/** Makes a leader step down when it loses its majority, where the role is a field of the state and the module handles `:nodedown`. */

import { fieldWrites } from '../../../analysis/field-writes';
import { namesTag } from '../../../analysis/patterns';
import { type FileFacts, findFunction, moduleOf, textOf } from '../../../elixir/facts';
import type { Clause, Expr } from '../../../elixir/ir';
import { elixir } from '../../../lint/edits/code';
import { freshName } from '../../../lint/edits/names';
import { claimedField } from './claims';
import { variableOf } from './takeover-fallback';

export interface StepDown {
  /** The statement that each clause for `:nodedown` has to begin with. */
  readonly statements: ReadonlyMap<Clause, string>;
  readonly definition: string;
}

/** `hasQuorum` is a condition that reads no variable but `state`. */
export function stepDownOf(file: FileFacts, claim: Expr, hasQuorum: string): StepDown | undefined {
  const [field, module] = [claimedField(file, claim), moduleOf(file, claim)];
  const handlers = (module && findFunction(module, 'handle_info', 2))?.clauses.map(({ clause }) => clause) ?? [];
  // Only a clause that takes every node in every state sees each loss.
  const clauses = handlers.filter(({ patterns: [message, state], guard }) => {
    const node = message?.kind === 'tuple' && namesTag(message, 'nodedown') ? message.items[1] : undefined;
    return node?.kind === 'variable' && state?.kind === 'variable' && variableOf(state) && !guard;
  });
  if (!field || clauses.length === 0) return undefined;
  const { key, value } = field;
  const leading = textOf(file, value.range);
  const other = fieldWrites(file, claim, key).find((write) => write.kind === 'atom' && textOf(file, write.range) !== leading);
  const following = leading === 'true' ? 'false' : value.kind !== 'atom' ? 'nil' : other ? textOf(file, other.range) : ':follower';
  const leads = leading === 'true' ? `state.${key}` : `state.${key} == ${value.kind === 'variable' ? 'node()' : leading}`;
  const name = freshName(file, claim, 'step_down_without_quorum');
  const statementFor = ({ patterns }: Clause): string => `${variableOf(patterns[1])} = ${name}(${variableOf(patterns[1])})`;
  return {
    statements: new Map(clauses.map((clause) => [clause, statementFor(clause)])),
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
