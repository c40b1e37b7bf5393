/** *Investigate with the assistant*, and the command that copies the same prompt. Neither sends or runs anything. */
import {
  CodeAction,
  CodeActionKind,
  commands,
  type Diagnostic,
  DiagnosticSeverity,
  Disposable,
  env,
  languages,
  type Uri,
  window,
} from 'vscode';
import { editorPromptOf } from '../../../design/assistant/method';
import { hasChat, offerPrompt, watchChat } from './availability';
import { investigationFacts } from './prompt';
import { offerRunTools } from './run-consent';
import { type InvestigationSubject, ruleOf, subjectOfDiagnostic } from './subjects';
import { workspaceFiles } from './workspace-files';

export const investigateCommand = '_netsplit.investigateInChat';

/** Each open panel registers a callback here, which returns its failures while it is the active panel. */
export const panelSubjectProviders = new Set<() => readonly InvestigationSubject[]>();

const withoutRuns = 'I have not allowed runs. Run nothing: write the race or drill file, and I will run it from the Testing view.';

/** `hasLab` says whether this host can run races and drills at all. */
export function registerChat(hasLab: () => boolean): Disposable {
  async function investigate(subjects: readonly InvestigationSubject[]): Promise<void> {
    const mayRun = hasLab() && (await offerRunTools());
    if (mayRun === undefined) return;
    const facts = await investigationFacts(subjects, workspaceFiles);
    await offerPrompt('investigate', mayRun ? facts : `${facts}\n\n${withoutRuns}`);
  }
  return Disposable.from(
    watchChat(),
    commands.registerCommand(investigateCommand, investigate),
    commands.registerCommand('netsplit.copyPrompt', copyPrompt),
  );
}

const isFinding = ({ source, code }: Diagnostic): boolean => source?.split(' ')[0] === 'netsplit' && code !== undefined;

/**
 * Returns one code action for Netsplit's errors and warnings among `diagnostics`, except those about suppression comments. Returns none if
 * there are none, or if the editor has no chat.
 */
export function investigateActions(uri: Uri, diagnostics: readonly Diagnostic[]): readonly CodeAction[] {
  const findings = diagnostics.filter(
    (each) => isFinding(each) && each.severity <= DiagnosticSeverity.Warning && !ruleOf(each).endsWith('-suppression'),
  );
  if (findings.length === 0 || !hasChat()) return [];
  const action = new CodeAction('Investigate with the assistant', CodeActionKind.QuickFix);
  action.diagnostics = findings;
  action.command = {
    title: action.title,
    command: investigateCommand,
    arguments: [findings.map((each) => subjectOfDiagnostic(uri, each))],
  };
  return [action];
}

async function copyPrompt(): Promise<void> {
  const onPage = [...panelSubjectProviders].flatMap((subjectsOf) => subjectsOf());
  const subjects = onPage.length > 0 ? onPage : subjectsAtCursor();
  await env.clipboard.writeText(editorPromptOf('investigate', await investigationFacts(subjects, workspaceFiles), false));
  void window.showInformationMessage(
    subjects[0]
      ? `Copied the prompt for ${subjects[0].rule}.`
      : 'Copied the prompt without a finding. Paste it into your assistant, and add the symptom.',
  );
}

function subjectsAtCursor(): readonly InvestigationSubject[] {
  if (!window.activeTextEditor) return [];
  const { document, selection } = window.activeTextEditor;
  return languages
    .getDiagnostics(document.uri)
    .filter((each) => isFinding(each) && each.range.start.line <= selection.end.line && each.range.end.line >= selection.start.line)
    .sort((a, b) => a.severity - b.severity)
    .map((each) => subjectOfDiagnostic(document.uri, each));
}
