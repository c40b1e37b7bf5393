import { supervisor } from '../../libraries/libcluster';
import type { Rule } from '../../lint/rule';
import { isInProduction } from '../../project/environment';
import { dependsOnPackage } from '../../project/project';

export default {
  id: 'dns-cluster-not-started',
  summary: 'A `dns_cluster` query is configured, but `DNSCluster` is never started.',
  category: 'availability',
  severity: 'warning',
  onlyInCluster: true,
  whyNoEdit: 'The query may be left over from the Phoenix generator, and starting `DNSCluster` would connect nodes that run alone today.',
  triggers: { words: ['dns_cluster_query'] },

  *check(file, { project }) {
    if (!project || !dependsOnPackage(project, 'dns_cluster')) return;
    const query = project.config.find(
      (entry) => entry.path === file.path && entry.keys.at(-1) === 'dns_cluster_query' && isInProduction(entry),
    );
    if (!query || project.code.names('DNSCluster') || project.code.names(supervisor)) return;
    // The project's own code may read the query and do the discovery itself.
    const calls = project.code.filesWith(['dns_cluster_query']).flatMap(({ functions }) => functions.flatMap(({ steps }) => steps));
    if (calls.some(({ calls, args }) => calls.startsWith('Application.') && args[1]?.constant === ':dns_cluster_query')) return;
    yield {
      range: query.keyRange,
      message:
        "`DNSCluster` is never started: this query is unused and the nodes never connect. Add `{DNSCluster, query: …}` to the application's children.",
    };
  },
} satisfies Rule;
