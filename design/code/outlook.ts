/** Words what `check` and doctor would say about the project after a change. */
import type { ChangeOutlook } from '../../core/libraries/release-setup';
import type { GeneratedCode } from './types';

const maxFindings = 10;

/** An edit moves the line that a contradiction cites. */
const withoutPlace = (note: string): string => note.replace(/^`[^`]+:\d+`/, '');

/** Adds the outlook to the notes. Without one, says that the check did not run. */
export function withOutlook<Code extends Pick<GeneratedCode, 'notes' | 'needsMesh' | 'manual'>>(
  code: Code,
  outlook: ChangeOutlook | undefined,
): Code {
  if (!outlook)
    return { ...code, notes: [...code.notes, 'The project could not be checked with this change. Run `netsplit check` afterwards.'] };
  const { findings, obstacles } = outlook;
  const notes = [
    ...obstacles.flatMap(({ text, isNew }) =>
      isNew || (code.needsMesh && !code.manual) ? `Doctor reports this until you change it by hand. ${text}` : [],
    ),
    // Doctor's older advice is for the setup that the manual steps replace.
    ...(code.manual && obstacles.length > 0
      ? ['After the manual steps, run `netsplit doctor`. It finds a contradiction without them.']
      : []),
    ...findings.slice(0, maxFindings).map((text) => `After this change, \`check\` reports ${text}`),
    ...(findings.length > maxFindings ? [`Run \`netsplit check\` afterwards for the rest of the ${findings.length} new findings.`] : []),
  ];
  const unrepeated = code.notes.filter((own) => !notes.some((note) => note.endsWith(withoutPlace(own))));
  return { ...code, notes: [...unrepeated, ...notes] };
}
