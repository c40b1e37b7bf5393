/** The parts of the MCP tool `decide`'s answer that concern generated code and missing services. */

import { codeSpan, fencedCodeLines, languageOf, numberedList } from '../../../core/text/markdown';
import { conflictText } from '../../../design/code/changes';
import { childrenToStartText } from '../../../design/code/code';
import { isUnedited } from '../../../design/code/deployment/stamp';
import { dependencyText } from '../../../design/code/mix-file';
import { nextSteps } from '../../../design/code/steps';
import type { GeneratedCode } from '../../../design/code/types';
import { optionFor, useCaseOf } from '../../../design/decide/decide';
import type { OptionId } from '../../../design/decide/ids';
import { kinds } from '../../../design/decide/kinds/index';
import { minFitScore, needsNewService } from '../../../design/decide/rank';
import type { ConsideredOption } from '../../../design/decide/types';
import { manualEditLines } from '../../../design/show/code';
import { checklistLines, checklistOf, checklistTitle } from '../../../design/show/deployment';
import type { Report } from '../../../design/show/report';

/** If the selected option needs a service that the user does not run, names the best option that needs none. */
export function newServiceLines({ decision, selected }: Report): readonly string[] {
  const use = useCaseOf(decision.situation);
  if (!use) return [];
  const addsService = ({ option }: ConsideredOption) =>
    needsNewService(optionFor(kinds[use.kind], option as OptionId, use.answers), use.answers);
  if (!addsService(selected)) return [];
  const best = [decision.recommended ?? [], decision.others].flat().find((each) => each.score >= minFitScore && !addsService(each));
  return [best ? `Best without a new service: \`${best.option}\`.` : 'Nothing fits without a new service.'];
}

/** Lists the new files and what to add to existing ones. Edited files are not quoted, because a configuration can hold secrets. */
export function codeMarkdown(code: GeneratedCode): string {
  if (code.refused) return code.refused;
  const list = checklistLines(checklistOf(code));
  const requirements = list.length > 0 ? [`${checklistTitle}:`, ...list] : [];
  const steps = numberedList([childrenToStartText(code) ?? [], nextSteps(code, 'answer `platform`, and generate the code again')].flat());
  if (code.files.length === 0 && !code.manual && !code.proposals)
    return [`No files were generated. ${code.none ?? ''}`.trimEnd(), ...steps, ...requirements].join('\n').trimEnd();
  const block = (title: string, path: string, text: string) => [`${title} ${codeSpan(path)}:`, ...fencedCodeLines(languageOf(path), text)];
  const settingsPaths = code.configuration.map(({ path }) => path);
  return [
    'Nothing was written.',
    ...code.files.flatMap(({ path, text, edit }) => (edit || settingsPaths.includes(path) ? [] : block('Create', path, text))),
    ...code.files.flatMap(({ path, text, edit }) => (edit && isUnedited(text) ? block('Replace', path, text) : [])),
    ...code.configuration.flatMap(({ path, text }) => block('Add to', path, text)),
    ...(code.dependencies.length > 0 ? block('Add to `deps` in', 'mix.exs', code.dependencies.map(dependencyText).join(',\n')) : []),
    ...manualEditLines(code),
    ...(code.conflicts ?? []).map((conflict) => `Conflict at ${conflictText(conflict)}`),
    ...steps,
    ...requirements,
  ].join('\n');
}
