import type { FileFacts, ModuleDef } from '../../elixir/facts';
import type { Rule } from '../../lint/rule';
import type { ProjectFacts } from '../../project/project';
import { gatesWithoutStepDown, steppingDown } from './analysis/step-downs';
import { stepDownSuggestions } from './edits/takeover';

export default {
  id: 'leader-never-steps-down',
  summary: 'A leader checks for a quorum when it takes over, but keeps leading after it has lost the quorum.',
  category: 'partition-tolerance',
  severity: 'warning',
  hasSuggestions: true,
  triggers: {
    parts: ['lead', 'master', 'primary', 'coordinator', 'standby', 'failover'],
    pattern: /quor(?:um|ate)|majority|Node\.(?:list|ping)|:erlang\.nodes/,
  },

  *check(file, { project }) {
    for (const module of file.modules) {
      const gates = gatesWithoutStepDown(file, module);
      const [first] = gates;
      if (!first || (project && isCheckedElsewhere(project, file, module))) continue;
      yield {
        range: first.check.range,
        message:
          'Leader never steps down: the quorum is checked only at takeover, so a cut-off leader goes on beside the new one. Check it while leading, too.',
        related: [{ message: 'This node makes itself the leader.', range: first.claim.range }],
        suggestions: () => stepDownSuggestions(file, gates, project),
      };
    }
  },
} satisfies Rule;

/** Whether another file that knows of a quorum names this module, or stops something. */
function isCheckedElsewhere({ code }: ProjectFacts, file: FileFacts, module: ModuleDef): boolean {
  const others = ['quorum', 'majority'].flatMap((word) => code.gather([word], actsOnQuorum)).filter(({ path }) => path !== file.path);
  return others.some(({ path, stops }) => stops || code.filesNaming(module.name).some((naming) => naming.path === path));
}

const actsOnQuorum = ({ path, text }: FileFacts) => [
  { path, stops: steppingDown.test(text) || /System\.(?:stop|halt)|:init\.(?:stop|restart)|Application\.stop/.test(text) },
];
