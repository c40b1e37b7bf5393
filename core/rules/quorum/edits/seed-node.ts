/** Lets only a configured node form the cluster. */

import { branchesAround } from '../../../analysis/values/data-flow';
import { statementOf, statementsAfter } from '../../../analysis/values/result-branches';
import { type FileFacts, moduleOf, parentOf } from '../../../elixir/facts';
import type { Call, Expr } from '../../../elixir/ir';
import { codeOf, codeRangeOf, elixir, replaceCode, suggest } from '../../../lint/edits/code';
import { requireLogger } from '../../../lint/edits/definitions';
import { appAtomOf, mayFixMembers, type NewSetting, withSetting } from '../../../lint/edits/settings';
import type { Suggestion } from '../../../lint/rule';
import { tabStop } from '../../../lint/suggestion';
import type { ProjectFacts } from '../../../project/project';

const seed: NewSetting = { key: 'seed_node', parse: (text) => `String.to_atom(${text})`, local: 'node()' };

/** Wraps the branch that forms the cluster, so that what follows the call there is skipped with it. */
export function seedSuggestions(file: FileFacts, asked: Expr, forms: Call, project: ProjectFacts | undefined): readonly Suggestion[] {
  const { branch, within } = [...branchesAround(file, forms)].find((around) => around.branch === parentOf(file, asked)) ?? {};
  if (!branch || !within || !mayFixMembers(project)) return [];
  const body = within.kind === 'clause' ? within.body : within;
  const range = codeRangeOf(body);
  const isReturned = statementsAfter(file, statementOf(file, branch)).length === 0;
  const code = elixir`
    if node() == Application.fetch_env!(${appAtomOf(file, project)}, ${tabStop(':seed_node')}) do
      ${codeOf(file, range)}
    else
      # Retry until the seed node is visible, then join it.
      ${tabStop(isReturned ? '{:error, :seed_not_visible}' : 'Logger.warning("The seed node is not visible yet")')}
    end`;
  const edits = [replaceCode(file, range, code), ...(isReturned ? [] : requireLogger(file, moduleOf(file, forms)))];
  return withSetting(file, project, seed, suggest('Let only a seed node form the cluster', ...edits));
}
