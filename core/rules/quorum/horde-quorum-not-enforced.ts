import { quorumDefect, quorumStrategy } from '../../libraries/horde';
import { compareVersions } from '../../libraries/versions';
import type { Rule } from '../../lint/rule';
import { versionOf } from '../../project/project';
import { startSitesOfModule } from '../../project/sites';

const { since, until } = quorumDefect;

export default {
  id: 'horde-quorum-not-enforced',
  summary: 'This version of Horde does not stop the children of a node that has lost its quorum.',
  category: 'partition-tolerance',
  severity: 'warning',
  whyNoEdit: 'No option of Horde avoids this, and whether a lease, a lock or consensus guards the work is a matter of design.',
  triggers: { words: ['UniformQuorumDistribution'] },

  *check(file, context) {
    const version = versionOf(context.project, 'horde');
    if (version === undefined || compareVersions(version, since) < 0 || compareVersions(version, until) > 0) return;
    for (const { given } of startSitesOfModule('Horde.DynamicSupervisor', { file, project: context.project })) {
      const { distribution_strategy: strategy, members } = given;
      if (strategy?.path !== file.path || !strategy.constants.includes(quorumStrategy)) continue;
      if (members?.visibleNodes || members?.constants.includes(':auto')) continue;
      yield {
        range: strategy.range,
        message: `Quorum not enforced: Horde ${version} keeps children running on a node without quorum, so they run twice. Use a fenced lease, \`:ra\` or a database lock.`,
      };
    }
  },
} satisfies Rule;
