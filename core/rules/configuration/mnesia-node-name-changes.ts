import { formationRule } from './edits/formation-findings';

export default formationRule({
  id: 'mnesia-node-name-changes',
  summary: 'Mnesia keeps its data on a volume, but the node name changes with each deploy.',
  whyNoEdit: 'A stable name needs a migration of the stored schema, and often another kind of workload.',
  triggers: { words: ['mnesia'], manifestWords: ['mnesia'] },
});
