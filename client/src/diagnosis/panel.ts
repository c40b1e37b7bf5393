/** The single panel that shows a diagnosis or an investigation, and the handlers of its links and buttons. */

import { commands, type ExtensionContext, Range, Uri, ViewColumn, window, workspace } from 'vscode';
import { forEditor } from '../../../core/lab/advice';
import { explainCommand } from '../../../core/workspace/protocol';
import { investigationSection } from '../../../doctor/investigation-markdown';
import {
  type DiagnosisRequest,
  isDiagnosisRequest,
  isShownInvestigation,
  pageStateVersion,
  type ShownInvestigation,
} from '../../webview/diagnosis/messages';
import { showOutcome } from '../ui/outcome';
import { openLine } from '../ui/panels';
import { createResultPanel } from '../ui/result-panel';
import { writeSection, writeSectionInChosenFolder } from '../workspace/knowledge-base';
import { copyProbe } from './probe';

export interface DiagnosisPanel {
  /** Replaces the panel's content. If the panel is closed, opens it in `column`. */
  show(result: Omit<ShownInvestigation, 'format'>, column?: ViewColumn): void;
}

export function createDiagnosisPanel(context: ExtensionContext): DiagnosisPanel {
  const panel = createResultPanel<ShownInvestigation>(context, {
    kind: 'diagnosis',
    type: 'investigation',
    titleOf: ({ investigation }) => (investigation.diagnosis.source === 'symptom' ? 'Bug Investigation' : 'Cluster Diagnosis'),
    isShown: isShownInvestigation,
    basisOf: ({ root, readAt = 0 }) => (root === undefined ? undefined : { roots: [Uri.parse(root, true)], at: readAt, kind: 'analysis' }),
    receive: async (message, shown, column) => (isDiagnosisRequest(message) ? handleRequest(message, shown, column) : undefined),
  });
  return {
    show: (result, viewColumn = ViewColumn.Active) =>
      panel.show({ ...result, format: pageStateVersion, readAt: Date.now() }, { viewColumn }),
  };
}

async function handleRequest(request: DiagnosisRequest, shown: ShownInvestigation, viewColumn: ViewColumn): Promise<void> {
  const { root, files, logs, investigation } = shown;
  const openAt = (uri: Uri, line: number) => openLine(uri, line, viewColumn);
  switch (request.type) {
    case 'open-place': {
      const { path, line } = request;
      return openAt(root === undefined ? Uri.parse(files?.[path] ?? '', true) : Uri.joinPath(Uri.parse(root, true), path), line);
    }
    case 'open-log':
      return openAt(Uri.parse(logs?.[request.file] ?? '', true), request.line);
    case 'explain':
      return commands.executeCommand(explainCommand, request.rule);
    case 'diagnose':
      return commands.executeCommand('netsplit.diagnose');
    case 'diagnose-clipboard':
      return commands.executeCommand('netsplit.diagnose', { from: 'clipboard' });
    case 'copy-probe':
      return copyProbe(investigation.release, request.way);
    case 'investigate':
      return commands.executeCommand('netsplit.investigate');
    case 'save-investigation':
      return saveInvestigation(shown, viewColumn);
    case 'open-markdown': {
      const { heading, body } = investigationSection(investigation);
      const document = await workspace.openTextDocument({ language: 'markdown', content: `${heading}\n\n${forEditor(body)}` });
      await window.showTextDocument(document, { viewColumn });
    }
  }
}

/** Saves the investigation to the knowledge base and opens it there, so that the user can fill in the rest. */
async function saveInvestigation({ investigation, root }: ShownInvestigation, viewColumn: ViewColumn): Promise<void> {
  const section = investigationSection(investigation);
  const folder = root === undefined ? undefined : workspace.getWorkspaceFolder(Uri.parse(root, true));
  const outcome = await (folder ? writeSection(section, folder) : writeSectionInChosenFolder(section));
  if (!outcome?.done || !outcome.file) return showOutcome(outcome);
  const document = await workspace.openTextDocument(outcome.file);
  const at = document.positionAt(Math.max(0, document.getText().lastIndexOf(`\n${section.heading}`) + 1));
  await window.showTextDocument(document, { viewColumn, preview: false, selection: new Range(at, at) });
  return showOutcome({ done: true, text: outcome.text });
}
