/** Words what `check` and doctor would say about the project after a change. */
import type { ChangeOutlook } from '../../core/libraries/release-setup';
import type { GeneratedCode } from './types';

const maxFindings = 10;

const mismatchRule = 'cluster-looks-for-other-names';
const nodeNameRules = [mismatchRule, 'invalid-node-name', 'mnesia-node-name-changes', 'ra-config-durability'];

/** Adds the outlook to the notes. Without one, says that the check did not run. */
export function withOutlook<Code extends Pick<GeneratedCode, 'notes' | 'requirements'>>(
  code: Code,
  outlook: ChangeOutlook | undefined,
  inEditor = false,
): Code {
  const [check, doctor] = inEditor ? ['the command “Netsplit: Check All Files”', 'doctor'] : ['`netsplit check`', '`netsplit doctor`'];
  if (!outlook) return { ...code, notes: [...code.notes, `The project could not be checked with this change. Run ${check} afterwards.`] };
  const { becomesCluster } = outlook;
  // The list already says how to name the nodes.
  const { place } = code.requirements?.find(({ id, status }) => id === 'stable-name' && status === 'not-met') ?? {};
  const isListed = ({ path, line, rule }: ChangeOutlook['origins'][number]) =>
    path === place?.path && line === place.line && nodeNameRules.includes(rule);
  const findings = outlook.origins.flatMap((origin, index) => (isListed(origin) ? [] : (outlook.findings[index] ?? [])));
  const obstacles = outlook.obstacles.filter(({ rule }) => !(place && rule === mismatchRule));
  const notes = [
    ...obstacles
      .filter(({ message, isNew }) => isNew && !code.requirements?.some(({ reason }) => reason === message))
      .map(({ text }) => `After this change, ${doctor} reports ${text}`),
    ...findings.slice(0, maxFindings).map((text) => `After this change, \`check\` reports ${text}`),
    ...(findings.length > maxFindings ? [`Run ${check} afterwards for the rest of the ${findings.length} new findings.`] : []),
    ...(becomesCluster ? [`This change makes the project a cluster, so more rules apply. Run ${check} afterwards.`] : []),
  ];
  return { ...code, notes: [...code.notes, ...notes] };
}
