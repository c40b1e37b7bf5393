/** The list “Before you deploy”, as data for the editor, as plain text and as Markdown. */
import { backtickedName, codeSpan, fencedCodeLines, languageOf, proseMarkdown } from '../../core/text/markdown';
import { joinWithAnd } from '../../core/text/words';
import { correctIt } from '../code/requirements/nodes-connect';
import type { Example, RequirementResult } from '../code/requirements/types';
import { stepsOfKind } from '../code/steps';
import { indented } from '../code/text';
import type { GeneratedCode } from '../code/types';

export const checklistTitle = 'Before you deploy';

/** All texts are sentences with code in backticks. */
export interface ChecklistItem {
  readonly line: string;
  readonly details?: string;
  readonly examples?: readonly Example[] | undefined;
  /** Set if the terminal shows only the line. */
  readonly isFolded?: boolean;
  /** Set if a preview may fold it away. Any other item may stop the boot, or lose data or the majority. */
  readonly canWait?: boolean;
}

export type Checklist = readonly { readonly title: string; readonly items: readonly ChecklistItem[] }[];

function itemOf({ status, need, requirement, place, action, reason, advice = '', check, examples }: RequirementResult): ChecklistItem {
  if (status === 'met') return { line: requirement };
  const where = place ? ` (${backtickedName(`${place.path}:${place.line}`)})` : '';
  if (status === 'not-met' && !need)
    return { line: `Not met: ${requirement.slice(0, -1)}${where}. ${reason}`, details: advice.replace(correctIt, '').trim(), examples };
  // The title of its group gives the reason of what the release needs to boot.
  const parts = [need !== 'boot' && reason, advice.slice(action.length).trim(), check && `Run \`${check.command}\`. ${check.expect}`];
  return { line: action, details: parts.filter(Boolean).join(' '), examples, isFolded: !need };
}

/** Nodes that do not connect show that at the first deploy. The other requirements fail later, and with data. */
const aboutConnecting: readonly RequirementResult['id'][] = ['nodes-connect', 'shared-cookie'];

/** `inEditor` selects the editor's command for the probe. */
export function checklistOf(code: GeneratedCode, inEditor = false): Checklist {
  const { requirements = [], caution, probe, probeFault, unusedPaths = [] } = code;
  const results = (status: RequirementResult['status'], need?: RequirementResult['need']) =>
    requirements
      .filter((one) => one.status === status && one.need === need && !one.cause)
      .map((one) => ({ ...itemOf(one), canWait: status === 'met' || (status === 'unknown' && aboutConnecting.includes(one.id)) }));
  const lines = (...texts: readonly (string | false | undefined)[]) => texts.flatMap((line) => (line ? { line } : []));
  const unused = joinWithAnd(unusedPaths.slice(0, 3).map((path) => backtickedName(path)));
  const probing = inEditor
    ? 'run “Netsplit: Doctor: Diagnose a Cluster Problem”, and choose “Copy the probe”'
    : `\`${probe} | netsplit doctor -\``;
  const running = lines(...stepsOfKind(code, 'running'), probe && `Check the cluster: ${probing}.${probeFault ? ` ${probeFault}` : ''}`);
  return [
    {
      title: 'The release does not boot until you do this',
      items: [...results('not-met', 'boot'), ...lines(...stepsOfKind(code, 'boot'))],
    },
    {
      title: 'What this change needs',
      items: [...lines(caution), ...results('not-met', 'change'), ...lines(...stepsOfKind(code, 'deploy'))],
    },
    { title: 'What your files contradict', items: results('not-met') },
    {
      title: 'What to check',
      items: [
        ...results('unknown'),
        ...lines(unused && `Check these in ${unused}, which Netsplit does not read or could not tie to this release.`),
      ],
    },
    { title: 'Met by the generated files', items: results('met') },
    { title: 'Once it runs', items: running.map((item) => ({ ...item, canWait: true })) },
  ].filter(({ items }) => items.length > 0);
}

export const exampleTitleOf = (path: string | undefined): string =>
  path ? `In ${backtickedName(path)}:` : 'In the deployment’s settings:';

/** Formats the list for a terminal, with the examples before its last group. */
export function checklistText(list: Checklist): string {
  const open = list.flatMap(({ items }) => items.filter(({ isFolded }) => !isFolded));
  // The other examples of a manifest build on the workload that one of them adds.
  const addsWorkload = ({ examples }: ChecklistItem) => Number(examples?.some(({ isNewWorkload }) => isNewWorkload));
  const shown = open.filter(({ examples }) => examples?.length).sort((one, other) => addsWorkload(other) - addsWorkload(one));
  const lineOf = (item: ChecklistItem) =>
    [`- ${item.line}`, open.includes(item) && item.details, shown.includes(item) && `See example ${shown.indexOf(item) + 1}.`]
      .filter(Boolean)
      .join(' ');
  const examples = shown.flatMap(({ examples = [] }, index) => [
    `Example ${index + 1}:`,
    ...examples.flatMap(({ path, text }) => [`  ${exampleTitleOf(path)}`, indented(text.trimEnd(), '    ')]),
  ]);
  const groups = list.map(({ title, items }) => [`${title}:`, ...items.map(lineOf)]);
  return [...groups.slice(0, -1).flat(), ...examples, ...(groups.at(-1) ?? [])].join('\n');
}

export function checklistLines(list: Checklist): readonly string[] {
  const linesOf = ({ line, details = '', examples = [] }: ChecklistItem) => [
    `- ${proseMarkdown(`${line} ${details}`.trimEnd())}`,
    ...examples
      .flatMap(({ path, text }) => [
        '',
        path ? `In ${codeSpan(path)}:` : exampleTitleOf(path),
        '',
        ...fencedCodeLines(languageOf(path ?? ''), text),
      ])
      .map((one) => indented(one.trimEnd())),
  ];
  return list.flatMap(({ title, items }) => [`**${title}**`, '', ...items.flatMap(linesOf), '']);
}

/** For the shortest answer: the ids of the requirements, by result. */
export function requirementIdLines({ requirements = [] }: GeneratedCode): readonly string[] {
  return ['not-met', 'unknown', 'met'].flatMap((status) => {
    const ids = requirements.flatMap((one) => (one.status === status ? one.id : []));
    return ids.length > 0 ? `Deployment requirements, ${status.replace('-', ' ')}: ${ids.join(', ')}.` : [];
  });
}
