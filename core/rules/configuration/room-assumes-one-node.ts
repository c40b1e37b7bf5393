import { clusterRegistriesOf } from '../../analysis/nodes/cluster-registry';
import { type Code, codeAround, onceForName } from '../../analysis/summaries/project-code';
import { withSeparateBudget } from '../../elixir/step-budget';
import type { Rule } from '../../lint/rule';
import { globalChildrenTies } from './analysis/rooms/global-children';
import { roomsOf } from './analysis/rooms/rooms';
import type { Tie } from './analysis/rooms/tie';
import { tiesOf } from './analysis/rooms/ties';
import { cureTie } from './edits/cluster-registry/cure-tie';

export default {
  id: 'room-assumes-one-node',
  summary: 'Code relies on a process being on its own node, although a cluster registry lets it run on any.',
  category: 'correctness',
  severity: 'warning',
  onlyInCluster: true,
  hasSuggestions: true,
  whyNoEdit: 'Only you can tell whether this is meant for one node, and where its state should be kept if not.',
  readsSummaries: true,
  triggers: {
    words: ['which_children'],
    when: (_, { code }) => clusterRegistriesOf(code).length === 0 && code.mentions(':global'),
    everyFileIf: ({ code }) => clusterRegistriesOf(code).length > 0,
  },

  *check(file, { project }) {
    if (!project) return;
    const code = codeAround(file, project);
    const ties = tiesIn(code);
    for (const tie of [...ties, ...globalChildrenTies(code, file)]) {
      if (tie.path !== file.path) continue;
      const related = (tie.alike ?? []).map(({ path, range }) => ({ path, range, message: 'The same applies here.' }));
      yield {
        range: tie.range,
        message: tie.message,
        related,
        ...(tie.isUncertain && { severity: 'info' }),
        suggestions: () => cureTie(project, tie, ties),
      };
    }
  },
} satisfies Rule;

const tiesMemo = onceForName<readonly Tie[]>();

const tiesIn = (code: Code): readonly Tie[] =>
  tiesMemo(code, '', () =>
    clusterRegistriesOf(code).length > 0 ? tiesOf(withSeparateBudget(() => roomsOf(code, ({ name }) => name.isShared === true))) : [],
  );
