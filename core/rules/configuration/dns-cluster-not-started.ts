import { variableReadBy } from '../../analysis/values/evaluation/value';
import { supervisor } from '../../libraries/libcluster';
import { addChildren } from '../../lint/edits/children';
import { suggestionOf } from '../../lint/edits/lists';
import type { Rule } from '../../lint/rule';
import { isInProduction } from '../../project/environment';
import { launchesIn } from '../../project/formation/formation';
import { type ConfigEntry, isRequired, type ProjectFacts } from '../../project/project';

export default {
  id: 'dns-cluster-not-started',
  summary: 'A `dns_cluster` query is configured, but `DNSCluster` is never started.',
  category: 'availability',
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,
  triggers: { words: ['dns_cluster_query'] },

  *check(file, { project }) {
    if (!project || !isRequired(project, 'dns_cluster')) return;
    const query = project.config.find(
      (entry) => entry.path === file.path && entry.keys.at(-1) === 'dns_cluster_query' && isInProduction(entry),
    );
    if (!query || project.code.names('DNSCluster') || project.code.names(supervisor)) return;
    // A module of the project's own may read the query.
    const calls = project.code.filesWith(['dns_cluster_query']).flatMap(({ functions }) => functions.flatMap(({ steps }) => steps));
    if (calls.some(({ calls, args }) => calls.startsWith('Application.') && args[1]?.constant === ':dns_cluster_query')) return;
    const [outer] = query.keys.slice(0, -1);
    const read =
      outer === undefined
        ? `Application.get_env(:${query.app}, :dns_cluster_query)`
        : `Application.get_env(:${query.app}, ${/^[A-Z]/.test(outer) ? '' : ':'}${outer})[:dns_cluster_query]`;
    // A child that is commented out was removed on purpose.
    const isRemoved = project.code.filesWith([/#[^\n]{0,80}\{DNSCluster\b/]).length > 0;
    const child =
      isRemoved || query.keys.length > 2 ? undefined : addChildren(project, query.app, () => [`{DNSCluster, query: ${read} || :ignore}`]);
    yield {
      range: query.keyRange,
      message:
        "`DNSCluster` is never started: this query is unused and the nodes never connect. Add `{DNSCluster, query: …}` to the application's children.",
      suggestions: () => (isLeftOver(project, query) ? [] : suggestionOf('Start DNSCluster with the application', [child])),
    };
  },
} satisfies Rule;

/** The repository has a deployment, and nothing in it sets the variable of the query: the child would do nothing. */
function isLeftOver(project: ProjectFacts, query: ConfigEntry): boolean {
  const variable = variableReadBy(query.evaluated);
  if (variable === undefined || project.deploymentFiles.some(({ text }) => text.includes(variable))) return false;
  return launchesIn(project).some(({ container }) => container);
}
