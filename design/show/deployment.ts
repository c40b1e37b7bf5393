/** Renders a design's requirements of the deployment, and the steps that remain, as Markdown and as plain text. */
import { backtickedName, codeSpan, fencedCodeLines, languageOf, proseMarkdown } from '../../core/text/markdown';
import type { RequirementResult } from '../code/requirements/types';
import { indented } from '../code/source';
import type { GeneratedCode } from '../code/types';

export const requirementsTitle = 'What the deployment must do';

const labels: Readonly<Record<RequirementResult['status'], string>> = { 'not-met': 'Not met', unknown: 'Unknown', met: 'Met' };

const placeText = ({ place }: RequirementResult): string => (place ? ` (${backtickedName(`${place.path}:${place.line}`)})` : '');

/** The result in one line. Only a met requirement has its reason in it. */
export function headlineOf(result: RequirementResult): string {
  const { status, requirement, reason } = result;
  return `${labels[status]}: ${requirement.slice(0, -1)}${placeText(result)}.${status === 'met' ? ` ${reason}` : ''}`;
}

/** The sentences between a headline and its examples. */
export function detailsOf({ status, reason, check, advice }: RequirementResult): readonly string[] {
  if (status === 'met') return [];
  return [
    reason,
    ...(check ? [`Run \`${check.command}\`. ${check.expect}`] : []),
    ...(advice ? [check ? `If not: ${advice}` : advice] : []),
  ];
}

export const exampleTitleOf = (path: string | undefined): string =>
  path ? `In ${backtickedName(path)}:` : 'In the deployment’s settings:';

export function requirementsText({ requirements = [] }: GeneratedCode): string {
  return requirements
    .flatMap((result) => [
      `* ${headlineOf(result)}`,
      ...detailsOf(result).map((text) => `  ${text}`),
      ...(result.examples ?? []).flatMap(({ path, text }) => [`  ${exampleTitleOf(path)}`, indented(text.trimEnd(), '    ')]),
    ])
    .join('\n');
}

export function requirementLines({ requirements = [] }: GeneratedCode): readonly string[] {
  const lines = requirements.flatMap((result) => [
    `- ${proseMarkdown([headlineOf(result), ...detailsOf(result)].join(' ')).replace(/^[\w ]+/, '**$&**')}`,
    ...(result.examples ?? [])
      .flatMap(({ path, text }) => [
        '',
        path ? `In ${codeSpan(path)}:` : exampleTitleOf(path),
        '',
        ...fencedCodeLines(languageOf(path ?? ''), text),
      ])
      .map((line) => indented(line.trimEnd())),
  ]);
  return lines.length > 0 ? [...lines, ''] : [];
}

/** For a summary: one line for each requirement. */
export const requirementHeadlines = ({ requirements = [] }: GeneratedCode): readonly string[] => requirements.map(headlineOf);

/** For the shortest answer: the ids of the requirements, by result. */
export function requirementIdLines({ requirements = [] }: GeneratedCode): readonly string[] {
  return Object.entries(labels).flatMap(([status, label]) => {
    const ids = requirements.flatMap((one) => (one.status === status ? one.id : []));
    return ids.length > 0 ? `Deployment requirements, ${label.toLowerCase()}: ${ids.join(', ')}.` : [];
  });
}
