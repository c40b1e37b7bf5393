/** The CAP Design Wizard: holds the answers, and renders the questions and the decision again after every change. */

import type { VscodeButton } from '@vscode-elements/elements/dist/vscode-button/vscode-button.js';
import type { VscodeTextfield } from '@vscode-elements/elements/dist/vscode-textfield/vscode-textfield.js';
import { html, render, type TemplateResult } from 'lit';
import type { ProjectFacts } from '../../../design/code/types';
import { readAnswers } from '../../../design/decide/answers';
import { isOtherKind, withKind } from '../../../design/decide/change-of-kind';
import { decide, isUndecided, nextQuestionToAsk, selectedOptionOf, useCaseOf } from '../../../design/decide/decide';
import { inferredAnswerSourcesOf, inProjectTerms, situationFromProject, withProjectNote } from '../../../design/decide/project';
import { riskyQuestionsOf } from '../../../design/decide/risks';
import { readSituation } from '../../../design/decide/situation';
import type { Question, Situation } from '../../../design/decide/types';
import { reportOf, titleOf } from '../../../design/show/report';
import { connectToExtension } from '../host';
import { isRecord } from '../messages';
import { prose } from '../prose';
import { answerView } from './answer';
import { answersView, assumptionsView } from './answers';
import { capSwitch } from './cap-switch';
import type { Page, ViewState } from './model';
import { nothingFitsView } from './nothing-fits';
import { PlannedCode } from './planned-code';
import { openQuestionView } from './questions';
import { startView } from './start';
import { type Trial, trialSubjectOf } from './trial-state';

export function startDesignPage(root: HTMLElement): void {
  const line = connectToExtension((message) => {
    if (message.type === 'project') {
      project = { ...message.project, files: new Map(message.project.files) };
      fromProject = situationFromProject(project);
      update(situation, { isAtCreate: view.isAtCreate });
    }
    if (message.type === 'code' && planned.receive(message.id, message.code)) show();
    if (message.type === 'origin') update(situation, { origin: message.origin });
    if (message.type === 'prepared') update(situation, { isPreparing: undefined, isAtCreate: view.isAtCreate });
    if (message.type === 'trials') {
      trials = message.trials;
      show();
    }
    if (message.type === 'answers') {
      isLoading = false;
      projectRoot = message.root;
      update(readSituation(message.answers).situation, { notice: message.notice, saved: message.saved, origin: message.origin });
    }
  });
  const planned = new PlannedCode(line.say);
  const state = line.loadState();
  const kept = isRecord(state) ? state : {};
  // A new page gets its answers once the extension has read the project.
  let isLoading = state === undefined;
  // State persisted in answers format 1 may hold several decisions, one per data class. Show the current one, and open a page for each of
  // the others.
  const { situations } = readAnswers(kept.answers ?? {});
  let situation: Situation = situations[Number(kept.current)] ?? situations[0] ?? {};
  const otherClasses = situations.filter((one) => one !== situation);
  let view: ViewState = {
    tab: textOrNothing(kept.tab),
    file: textOrNothing(kept.file),
    notice: textOrNothing(kept.notice),
    saved: textOrNothing(kept.saved),
    origin: textOrNothing(kept.origin),
    carried: Array.isArray(kept.carried) ? kept.carried.map(String) : undefined,
  };
  let project: ProjectFacts = { dependencies: [], files: new Map() };
  // Restore the answers derived from the project, so that a page returning from the background shows the same decision until the project is
  // reread.
  let fromProject: Situation = readSituation(kept.fromProject ?? {}).situation;
  let projectRoot = textOrNothing(kept.root);
  let trials: readonly Trial[] = [];
  let tabName: string | undefined;

  function update(next: Situation, change: ViewState): void {
    view = {
      ...view,
      isAtCreate: undefined,
      ...(next !== situation && { notice: undefined, saved: undefined, creating: undefined }),
      ...change,
    };
    if (JSON.stringify(next) !== JSON.stringify(situation)) line.say({ type: 'answered' });
    situation = next;
    line.saveState({
      answers: situation,
      fromProject,
      root: projectRoot,
      tab: view.tab,
      file: view.file,
      notice: view.notice,
      saved: view.saved,
      origin: view.origin,
      carried: view.carried,
      isAtCreate: view.isAtCreate,
    });
    show();
    nameTab();
  }

  function nameTab(): void {
    const text = situation.kind === undefined && situation.name === undefined ? '' : titleOf(situation);
    if (isLoading || text === tabName) return;
    tabName = text;
    line.say({ type: 'name', text });
  }

  function show(): void {
    const decision = inProjectTerms(decide(situation, fromProject), project);
    const counted = Object.fromEntries(Object.entries(situation).filter(([id]) => !view.carried?.includes(id)));
    const question = view.opened ?? nextQuestionToAsk(decision, counted);
    const { option: _option, ...unpicked } = situation;
    const { partition: _partition, ...withoutChoices } = unpicked;
    const { name: _name, ...unnamed } = situation;
    const platform = project.deployment?.platform;
    const page: Page = {
      decision,
      answers: { ...(platform && { platform }), ...useCaseOf(decision.situation)?.answers },
      sources: inferredAnswerSourcesOf(decision.situation, project),
      view,
      question: question && withProjectNote(question, project),
      setView: (change) => update(situation, change),
      answer(asked, value, stay = false) {
        if (asked.id === 'kind') return chooseKind(String(value));
        const { creating } = view;
        update({ ...situation, [asked.id]: value }, { opened: stay ? asked : undefined, draft: undefined });
        if (creating !== undefined) createFiles(creating);
        else if (!stay) focusQuestion(asked.id);
      },
      createFiles: () => createFiles(),
      chooseSide(partition) {
        const others = partition === decision.capChoice?.answer && !decision.capChoice?.open ? situation : withoutChoices;
        update({ ...others, ...(partition && { partition }) }, {});
      },
      open: openQuestion,
      name: (text) => update(text.trim() === '' ? unnamed : { ...unnamed, name: text.slice(0, 100) }, {}),
      pick: (option) =>
        update(
          option === undefined || (option === decision.recommended?.option && !decision.nothingFits) ? unpicked : { ...unpicked, option },
          { file: undefined },
        ),
      relax: (answers) => update({ ...unpicked, ...answers }, { opened: undefined }),
      focus: (selector) => root.querySelector<HTMLElement>(selector)?.focus(),
      ask: line.say,
    };
    render(
      html`<main class="page">
        <div class="design">${answersView(page)} ${openQuestionView(page)} ${mainView(page, project, planned, trials, isLoading)}</div>
      </main>`,
      root,
    );
  }

  function chooseKind(kind: string): void {
    const next = withKind(situation, kind);
    const reset = isOtherKind(situation, kind) && { carried: Object.keys(next), origin: undefined, file: undefined };
    update(next, { opened: undefined, draft: undefined, ...reset });
  }

  function openQuestion(opened: Question, creating?: string): void {
    update(situation, { opened, draft: undefined, creating });
    focusQuestion(opened.id);
  }

  /** `clickedFor` is the design that was shown at the click. If an answer has changed it since, the user must see the new one first. */
  function createFiles(clickedFor?: string): void {
    const decision = decide(situation, fromProject);
    const design = selectedOptionOf(decision)?.sentence;
    const [risky] = riskyQuestionsOf(decision);
    if (clickedFor !== undefined && clickedFor !== design) root.querySelector<HTMLElement>('h1')?.focus();
    else if (risky) openQuestion(risky, design);
    else {
      update(situation, { isAtCreate: true, isPreparing: true });
      void focusCreateButton();
      line.say({ type: 'create-files', answers: decision.situation });
    }
  }

  async function focusCreateButton(): Promise<void> {
    const button = root.querySelector<VscodeButton>('#create');
    await button?.updateComplete;
    button?.focus();
  }

  /** Focuses the open question, in its field if it has one, or the answer just given if no question is left. */
  function focusQuestion(answered: string): void {
    const field = root.querySelector<VscodeTextfield>('.question vscode-textfield');
    // The field renders its input asynchronously. Selecting the old answer lets typing replace it.
    void field?.updateComplete.then(() => {
      field.focus();
      field.wrappedElement.select();
    });
    const targets = ['.question legend', `.chips > #answer-${answered}`, '.more summary'];
    targets.flatMap((selector) => root.querySelector<HTMLElement>(selector) ?? [])[0]?.focus();
  }

  // The first click of a double click changes the page, so the second would hit something that the user has not seen.
  root.addEventListener('click', ignoreRepeatedClick, { capture: true });
  show();
  if (kept.isAtCreate === true) void focusCreateButton();
  line.say({ type: 'ready' });
  if (otherClasses.length > 0) update(situation, {});
  for (const answers of otherClasses) line.say({ type: 'open', answers });
}

function mainView(page: Page, project: ProjectFacts, planned: PlannedCode, trials: readonly Trial[], isLoading: boolean): TemplateResult {
  const { decision } = page;
  const { recommended } = decision;
  if (!recommended) return startView(page, isLoading);
  const view = isUndecided(decision) ? nothingFitsView : answerView;
  const { code, isPlanning } = planned.for(decision, project);
  const report = reportOf(decision, project, code);
  const subject = trialSubjectOf(decision, report);
  const trial = subject && trials.find(({ path, design }) => path === subject.path && design === subject.design);
  const { verdict, picture, besidePicture, limit, actions, body } = view({ ...page, recommended, trial, isPlanning, ...report });
  // Both views share this template, so that the switch keeps its element and the focus.
  return html`<header class="verdict" aria-live="polite">
      ${verdict} ${report.inferences.map((text) => html`<p class="callout caution">${prose(text)}</p>`)}
    </header>
    <div class="figures">
      <div>${capSwitch(page)} ${picture}</div>
      <div>${besidePicture}</div>
    </div>
    <div class="provisos">${assumptionsView(page)} ${limit}</div>
    ${actions} ${body}`;
}

function ignoreRepeatedClick(event: MouseEvent): void {
  if (event.detail < 2) return;
  event.preventDefault();
  event.stopPropagation();
}

function textOrNothing(value: unknown): string | undefined {
  return typeof value === 'string' ? value : undefined;
}
