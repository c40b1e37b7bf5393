/** Saves the edits of a run that stopped early as a patch, so that the work is not lost. */
import { countWithNoun } from '../../../../core/text/words';
import type { Fix } from '../../../../lab/race/proof/edit';
import { unifiedDiff } from '../../check/patch';
import type { PathFormatter } from '../../files/shown-paths';
import type { Host } from '../../terminal/host';
import { keepFullReport } from '../full-report';
import { mergeEditedFiles } from './write';

/** Saves the proven edits and the drafts of `fixes`. Returns a note on where they are and how far they were checked, if there are any. */
export function saveUnapplied(fixes: readonly Fix[], shown: PathFormatter, env: Host['env']): string | undefined {
  const patch = mergeEditedFiles(fixes, true)
    .map(({ path, before, after }) => unifiedDiff({ target: { file: path, shown: shown(path) }, before, after }))
    .join('');
  if (patch === '') return undefined;
  const file = keepFullReport(patch, env, 'patch');
  if (!file) return 'the edits that were not applied could not be saved, because the cache folder cannot be written.';
  const proven = fixes.filter(({ status }) => status === 'proven').length;
  const drafts = fixes.filter((fix) => fix.status === 'unproven' && fix.draft).length;
  return [
    `the edits that were not applied are in ${file}, for \`git apply\`.`,
    ...(proven > 0 ? [`${countWithNoun(proven, 'edit')} passed all checks.`] : []),
    ...(drafts > 0 ? [`${countWithNoun(drafts, 'edit')} passed only a short race, without the other scenarios and your tests.`] : []),
  ].join(' ');
}
