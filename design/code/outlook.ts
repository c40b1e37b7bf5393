/** Words what `check` and doctor would say about the project after a change. */
import type { ChangeOutlook } from '../../core/libraries/release-setup';
import { notesOf } from './draft';
import type { GeneratedCode } from './types';

const maxFindings = 10;

const mismatchRule = 'cluster-looks-for-other-names';
const nodeNameRules = [mismatchRule, 'invalid-node-name', 'mnesia-node-name-changes', 'ra-config-durability'];

export function withOutlook(code: GeneratedCode, outlook: ChangeOutlook | undefined, inEditor = false): GeneratedCode {
  return { ...code, notes: [...code.notes, ...notesOf('code', ...outlookNotes(outlook, inEditor, code.requirements))] };
}

/** Without an outlook, says that the check did not run. */
export function outlookNotes(
  outlook: ChangeOutlook | undefined,
  inEditor: boolean,
  requirements: GeneratedCode['requirements'] = [],
): readonly string[] {
  const [check, doctor] = inEditor ? ['the command “Netsplit: Check All Files”', 'doctor'] : ['`netsplit check`', '`netsplit doctor`'];
  if (!outlook) return [`The project could not be checked with this change. Run ${check} afterwards.`];
  const { becomesCluster } = outlook;
  // The list already says how to name the nodes.
  const { place } = requirements.find(({ id, status }) => id === 'stable-name' && status === 'not-met') ?? {};
  const isListed = ({ path, line, rule }: ChangeOutlook['findings'][number]) =>
    path === place?.path && line === place.line && nodeNameRules.includes(rule);
  const findings = outlook.findings.filter((finding) => !isListed(finding));
  const obstacles = outlook.obstacles.filter(({ rule }) => !(place && rule === mismatchRule));
  return [
    ...obstacles
      .filter(({ message, isNew }) => isNew && !requirements.some(({ reason }) => reason === message))
      .map(({ text }) => `After this change, ${doctor} reports ${text}`),
    ...findings.slice(0, maxFindings).map(({ text }) => `After this change, \`check\` reports ${text}`),
    ...(findings.length > maxFindings ? [`Run ${check} afterwards for the rest of the ${findings.length} new findings.`] : []),
    ...(becomesCluster ? [`This change makes the project a cluster, so more rules apply: run ${check}.`] : []),
  ];
}
