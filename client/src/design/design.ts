/** The command that opens the CAP Design Wizard: asks what it is, and opens the page with the answer. */
import { type ExtensionContext, workspace } from 'vscode';
import { readAnswers } from '../../../design/decide/answers';
import { kindQuestion } from '../../../design/decide/decide';
import { answersOfInterview } from '../../../design/decide/format1/read';
import { generalQuestions, offeredKinds } from '../../../design/decide/kind-search';
import { isMapping } from '../../../design/decide/situation';
import type { Situation } from '../../../design/decide/types';
import { titleOf } from '../../../design/show/report';
import { savedDecisions } from '../../../design/show/saved';
import { openDesignPage } from '../design-page';
import { knowledgeBaseText } from '../knowledge-base';
import { projectNamed } from './project';
import { askBySearch, type Item, separator } from './quick-input';

/**
 * Opens a page for each decision in the argument, which is like an answers file or `{ answers, page, project }`.
 * Without answers it asks what is to be decided, unless `page` is true.
 */
export async function design(context: ExtensionContext, argument?: unknown): Promise<void> {
  const { answers = argument, page, project } = isMapping(argument) ? argument : {};
  const given = readAnswers(answers ?? {}).situations.filter(({ kind }) => kind !== undefined || page === true);
  const situations = given.length > 0 ? given : [await askWhat(context)];
  for (const situation of situations) if (situation) openDesignPage(context, situation, projectNamed(project));
}

async function askWhat(context: ExtensionContext): Promise<Situation | undefined> {
  const unsaved = readAnswers(answersOfInterview(context.workspaceState.get('netsplit.design.interview')) ?? {}).situations;
  const saved = [
    ...itemsOf(await savedSituations()),
    ...itemsOf(unsaved).map((item) => ({ ...item, detail: 'Answers from the step-by-step wizard of an earlier version' })),
  ];
  return askBySearch(`${kindQuestion.text} For example: inventory, offline, singleton, cron, Raft`, (query) => {
    const offered = offeredKinds(query);
    const kinds = offered.map(
      ({ id, text, detail, keywords = [] }): Item<Situation> => ({
        label: text,
        description: keywords.join(', '),
        detail,
        value: { kind: id },
      }),
    );
    const matching = saved.filter(({ value }) =>
      `${value.design ?? ''} ${titleOf(value)}`.toLowerCase().includes(query.trim().toLowerCase()),
    );
    if (matching.length === 0) return kinds;
    return [...(offered.includes(generalQuestions) ? [] : kinds), separator<Situation>('Saved decisions', {}), ...matching];
  });
}

async function savedSituations(): Promise<readonly Situation[]> {
  // A knowledge base that cannot be read is told when it is written.
  const texts = await Promise.all((workspace.workspaceFolders ?? []).map((folder) => knowledgeBaseText(folder).catch(() => undefined)));
  return texts.flatMap((text) => savedDecisions(text ?? '')).flatMap(({ situations }) => situations);
}

function itemsOf(situations: readonly Situation[]): readonly Item<Situation>[] {
  return situations
    .filter(({ kind }) => kind !== undefined)
    .map((value) => ({ label: `$(law) ${titleOf(value)}`, ...(value.design !== undefined && { description: value.design }), value }));
}
