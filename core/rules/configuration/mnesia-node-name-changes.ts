import type { Rule } from '../../lint/rule';
import { formationFindings } from './edits/formation-findings';

const id = 'mnesia-node-name-changes';

export default {
  id,
  summary: 'Mnesia keeps its data on a volume, but the node name changes with each deploy.',
  category: 'availability',
  severity: 'warning',
  hasSuggestions: true,
  triggers: { words: ['mnesia'], manifestWords: ['mnesia'] },

  check: (file, { project }) => formationFindings(id, project, file),
  checkProject: (project) => formationFindings(id, project),
} satisfies Rule;
