import { codeAround } from '../../analysis/summaries/project-code';
import { nodeListFunctions } from '../../libraries/functions';
import type { Rule } from '../../lint/rule';
import { bootstrapsIn } from './analysis/cluster-bootstrap';
import { guardOfStep } from './analysis/guards';

export default {
  id: 'bootstrap-by-sleep',
  summary: 'A node bootstraps a new cluster when it sees no other nodes.',
  category: 'consistency',
  severity: 'info',
  onlyInCluster: true,
  whyNoEdit: 'Which nodes found the cluster, and what the others do meanwhile, is a matter of design.',
  triggers: { calls: nodeListFunctions },

  *check(file, { project }) {
    for (const { asked, forms, waits } of bootstrapsIn(file)) {
      yield {
        about: `${asked.id}`,
        silencedBy: guardOfStep({ file, code: codeAround(file, project), except: ['quorum check', 'consensus request'] }, forms),
        range: asked.range,
        message:
          'Cluster bootstrap race: two nodes that start together can both see no peers and form separate clusters. Bootstrap from a configured member list.',
        related: [
          ...(waits ? [{ message: 'The node waits for peers here.', range: waits.range }] : []),
          { message: 'The cluster is formed here.', range: forms.callee },
        ],
      };
    }
  },
} satisfies Rule;
