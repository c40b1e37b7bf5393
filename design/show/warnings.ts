/** What a user must know of a design before relying on its code. The terminal, the page, the preview and assistants all show these. */
import { bullets, proseMarkdown } from '../../core/text/markdown';
import { remainderOf } from '../decide/code-marks';
import { subjectOf } from '../evaluate/evaluate';
import type { Report } from './report';

/** The items are sentences with code in backticks. */
export interface WarningGroup {
  readonly title: string;
  readonly items: readonly string[];
  /** Set if a page may fold it, so that the losses, the limit and the assumptions stay in sight. */
  readonly canWait?: true;
}

export const warningsTitle = 'What you give up';
export const lossesTitle = 'What can be lost';
export const leftToYouTitle = 'Left to you';

/** Leaves out the steps that the code carries out, or that the list “Before you deploy” has, and the sentences that the losses have. */
export function warningsOf(report: Report): readonly WarningGroup[] {
  const { decision, selected, code, evaluation, inferences } = report;
  const { losses, limit } = evaluation;
  const { steps } = subjectOf(decision, code).option;
  const open = code.files.length > 0 ? steps.map((step) => remainderOf(step, code.isSupervised === true)) : [];
  const said = losses.flatMap(sentencesOf);
  const withoutRepeats = (texts: readonly string[]) =>
    texts
      .map((text) =>
        sentencesOf(text)
          .filter((one) => !said.includes(one))
          .join(' '),
      )
      .filter(Boolean);
  const groups: readonly WarningGroup[] = [
    { title: lossesTitle, items: losses },
    { title: 'Limit', items: limit ? [limit] : [] },
    { title: 'Assumed', items: [...inferences, assumptionsText(report)].filter(Boolean) },
    { title: 'What goes wrong', items: withoutRepeats(selected.watch), canWait: true },
    { title: leftToYouTitle, items: withoutRepeats(open), canWait: true },
  ];
  return groups.filter(({ items }) => items.length > 0);
}

const sentencesOf = (text: string): readonly string[] => text.split(/(?<=\.) /);

/** States every assumption, the weightiest first. The first `explained` also say what another answer changes. */
export function assumptionsText({ decision }: Report, explained = 1): string {
  return decision.assumed.map(({ text, otherwise }, index) => (index < explained ? `${text} ${otherwise}` : text)).join(' ');
}

/** Adds what the page and the terminal show beside the decision, for a place that has only the code. */
export function standaloneWarningsOf(report: Report): readonly WarningGroup[] {
  const { chosen, recommended, nothingFits } = report.decision;
  const instead = chosen && recommended && `${recommended.name}, ${recommended.score} of 10 against ${chosen.score}. ${recommended.why}`;
  return [
    ...(instead && !nothingFits ? [{ title: 'Recommended instead', items: [instead] }] : []),
    { title: 'Cost in a partition', items: [report.selected.guarantee.partitionCost], canWait: true },
    ...warningsOf(report),
  ];
}

export function warningLines(groups: readonly WarningGroup[]): readonly string[] {
  return groups.flatMap(({ title, items }) =>
    items.length === 1
      ? [`**${title}**: ${proseMarkdown(items.join(''))}`, '']
      : [`**${title}**`, '', ...bullets(items.map(proseMarkdown))],
  );
}
