import { protectionOf } from '../../analysis/processes/mutual-exclusion';
import { branchesAround } from '../../analysis/values/data-flow';
import { statementOf, statementsAfter } from '../../analysis/values/result-branches';
import { type FileFacts, moduleOf, parentOf } from '../../elixir/facts';
import { type Call, type Expr, statementsOf } from '../../elixir/ir';
import { nodeLists } from '../../libraries/functions';
import { codeOf, elixir, replaceCode, suggest } from '../../lint/edits/code';
import { requireLogger } from '../../lint/edits/definitions';
import { appAtomOf } from '../../lint/edits/settings';
import type { Rule, Suggestion } from '../../lint/rule';
import { tabStop } from '../../lint/suggestion';
import type { ProjectFacts } from '../../project/project';
import { bootstrapsIn } from './analysis/cluster-bootstrap';

export default {
  id: 'bootstrap-by-sleep',
  summary: 'A node bootstraps a new cluster when it sees no other nodes.',
  category: 'consistency',
  severity: 'info',
  onlyInCluster: true,
  hasSuggestions: true,
  triggers: { calls: nodeLists },

  *check(file, { project }) {
    const reported = new Set<number>();
    for (const { asked, forms, waits } of bootstrapsIn(file)) {
      if (reported.has(asked.id) || protectionOf(file, forms)?.kind === 'lock') continue;
      reported.add(asked.id);
      yield {
        range: asked.range,
        message:
          'Cluster bootstrap race: two nodes that start together can both see no peers and form separate clusters. Bootstrap from a configured member list.',
        related: [
          ...(waits ? [{ message: 'The node waits for peers here.', range: waits.range }] : []),
          { message: 'The cluster is formed here.', range: forms.callee },
        ],
        suggestions: () => seedSuggestions(file, asked, forms, project),
      };
    }
  },
} satisfies Rule;

/** Wraps the branch that forms the cluster, so that what follows the call there is skipped with it. */
function seedSuggestions(file: FileFacts, asked: Expr, forms: Call, project: ProjectFacts | undefined): readonly Suggestion[] {
  const { branch, within } = [...branchesAround(file, forms)].find((around) => around.branch === parentOf(file, asked)) ?? {};
  if (!branch || !within) return [];
  const body = within.kind === 'clause' ? within.body : within;
  const statements = statementsOf(body);
  const range = { start: (statements[0] ?? body).range.start, end: (statements.at(-1) ?? body).range.end };
  const isReturned = statementsAfter(file, statementOf(file, branch)).length === 0;
  const code = elixir`
    if node() == Application.fetch_env!(${appAtomOf(file, project)}, ${tabStop(':seed_node')}) do
      ${codeOf(file, range)}
    else
      # Retry until the seed node is visible, then join it.
      ${tabStop(isReturned ? '{:error, :seed_not_visible}' : 'Logger.warning("The seed node is not visible yet")')}
    end`;
  return suggest(
    'Let only a seed node form the cluster (set :seed_node in config)',
    replaceCode(file, range, code),
    ...(isReturned ? [] : requireLogger(file, moduleOf(file, forms))),
  );
}
