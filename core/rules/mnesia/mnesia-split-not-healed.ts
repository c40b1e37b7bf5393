import { tablesIn } from '../../analysis/stores/mnesia-tables';
import { callsTo, type FileFacts } from '../../elixir/facts';
import { isAtom } from '../../elixir/ir';
import type { Rule } from '../../lint/rule';
import { isApplication } from '../../project/evidence';
import { healsPartitions, isOptionEnabled } from './analysis/mnesia';

export default {
  id: 'mnesia-split-not-healed',
  summary: 'Mnesia tables require a majority, but nothing rejoins the minority after a partition.',
  category: 'partition-tolerance',
  severity: 'info',
  onlyInCluster: true,
  whyNoEdit: "Recovery discards one side's tables, and whether to automate that is your decision.",
  triggers: { words: ['majority', 'change_table_majority'] },

  *check(file, { project }) {
    const [own] = majorityRequirementIn(file);
    if (!project || !own || !isApplication(project) || healsPartitions(project)) return;
    if (project.code.gather([/:mnesia|Memento/, /majority/], majorityRequirementIn).some(({ path }) => path < file.path)) return;
    yield {
      range: own.range,
      message:
        'Mnesia stays split after a partition: the minority serves stale reads and refuses writes until it restarts. Handle `:inconsistent_database`.',
    };
  },
} satisfies Rule;

/** Returns one place in the file that makes a table require a majority, preferring a table creation. Empty if there is none. */
function majorityRequirementIn(file: FileFacts) {
  const created = tablesIn(file).find((table) => isOptionEnabled(file, table, 'majority'))?.created;
  const call = created ?? callsTo(file, [':mnesia.change_table_majority/2']).find(({ args }) => isAtom(args[1], 'true'));
  return call ? [{ path: file.path, range: call.callee }] : [];
}
