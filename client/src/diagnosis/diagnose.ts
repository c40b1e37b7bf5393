/** The Doctor commands: ask for a log or another source, and show the diagnosis. */
import { type CancellationToken, commands, Disposable, type TextEditor, Uri, ViewColumn, window, workspace } from 'vscode';
import type { BaseLanguageClient } from 'vscode-languageclient';
import type { Diagnosis } from '../../../doctor/diagnosis';
import { createDoctor, type Doctor, diagnoseProject, doctorRules, type KnownProject } from '../../../doctor/doctor';
import { investigateDiagnosis } from '../../../doctor/investigation';
import { showOutcome } from '../ui/outcome';
import { askOne, type PickItem, separator } from '../ui/quick-input';
import { chooseProject } from '../workspace/projects';
import { createClipboard, fileInput, fileNameOf, type LogInput, type StreamFile, selectionInput } from './input';
import type { DiagnosisPanel } from './panel';
import { copyProbe } from './probe';
import { type ProgressReporter, withProgress } from './progress';
import { type Project, readProject } from './project';

const sourceNames = ['selection', 'clipboard', 'file', 'project', 'probe', 'symptom'] as const;

type Source = (typeof sourceNames)[number] | readonly Uri[];

/**
 * The argument of `netsplit.diagnose` is a log's URI, or `{ from }` with one of `sourceNames`. The Explorer passes all selected files as a
 * second argument.
 */
export function registerDiagnose(client: BaseLanguageClient, panel: DiagnosisPanel, streamFile: StreamFile | undefined): Disposable {
  const clipboard = createClipboard();

  async function inputsOf(source: Source, editor: TextEditor | undefined): Promise<readonly LogInput[]> {
    if (source === 'clipboard') return [await clipboard.input()];
    if (source === 'selection' && editor) return [selectionInput(editor)];
    return typeof source === 'string' ? [] : Promise.all(source.map((file) => fileInput(file, streamFile)));
  }

  async function diagnose(argument?: unknown, selected?: unknown): Promise<void> {
    const editor = window.activeTextEditor;
    const several = Array.isArray(selected) ? selected.filter((one) => one instanceof Uri) : [];
    const given =
      argument instanceof Uri ? (several.length > 1 ? several : [argument]) : sourceNames.find((from) => from === Object(argument).from);
    const chosen = given ?? (await askSource());
    const source = chosen === 'file' ? await askFiles() : chosen;
    if (source === undefined) return;
    if (source === 'symptom') return commands.executeCommand('netsplit.investigate');
    if (source === 'selection' && !editor) return showOutcome({ done: false, text: 'Select some lines of a log first.' });
    const folder = await chooseProject();
    if (folder === 'cancelled') return;
    if (source === 'probe') {
      const project = await withProgress('Reading the project', (_progress, token) => readProject(client, folder, [], token));
      return project === undefined ? undefined : copyProbe(typeof project === 'string' ? undefined : project.names.my_app);
    }
    const shown = await withProgress('Diagnosing the cluster', async (progress, token) => {
      const inputs = await inputsOf(source, editor);
      const doctor = inputs.length > 0 ? await readLogs(inputs, progress, token) : undefined;
      if (token.isCancellationRequested) return undefined;
      progress.report({ message: 'checking the project' });
      // If the project cannot be read, the log alone still gives a useful diagnosis.
      const answer = await readProject(client, folder, doctor?.rules() ?? doctorRules(), token).catch(
        () => 'The project’s files could not be checked. For details, choose “Show Log” in “Netsplit: Troubleshoot the Extension”.',
      );
      const project = typeof answer === 'string' ? undefined : answer;
      return {
        investigation: investigateDiagnosis(
          diagnosisOf(doctor, answer),
          inputs.map(({ name }) => name).join(', ') || undefined,
          project ?? {},
        ),
        ...(project && { root: project.root }),
        logs: Object.fromEntries(inputs.flatMap(({ name, uri }) => (uri ? [[inputs.length > 1 ? name : '', uri.toString()]] : []))),
      };
    });
    if (shown) panel.show(shown, source === 'selection' ? ViewColumn.Beside : ViewColumn.Active);
  }

  return Disposable.from(
    clipboard,
    commands.registerCommand('netsplit.diagnose', diagnose),
    commands.registerCommand('netsplit.diagnoseFile', diagnose),
    commands.registerCommand('netsplit.diagnoseSelection', () => diagnose({ from: 'selection' })),
  );
}

/** Asks what to diagnose. Does not read the clipboard, which is read only if the user chooses it. */
function askSource(): Promise<Source | undefined> {
  const editor = window.activeTextEditor;
  const items: PickItem<Source>[] = [];
  if (editor && !editor.selection.isEmpty) {
    const { start, end } = editor.selection;
    const last = end.character === 0 ? end.line : end.line + 1;
    const lines = last === start.line + 1 ? `line ${last}` : `lines ${start.line + 1} to ${last}`;
    items.push({ label: '$(selection) The selection', description: `${lines} of ${fileNameOf(editor.document.uri)}`, value: 'selection' });
  }
  if (editor && /^(?:log|plaintext|jsonl)$/.test(editor.document.languageId)) {
    items.push({ label: '$(output) This file', description: fileNameOf(editor.document.uri), value: [editor.document.uri] });
  }
  return askOne<Source>('Start from a log, a symptom or the project', [
    ...items,
    { label: '$(clippy) The clipboard', description: 'lines of a log, or the output of the probe', value: 'clipboard' },
    { label: '$(files) Files…', description: 'the logs of one or more nodes: plain text, JSON lines or gzip', value: 'file' },
    separator<Source>('No log', 'project'),
    { label: '$(search) A symptom…', description: 'such as two leaders, or nodes that disagree', value: 'symptom' },
    { label: '$(folder) Only the project', description: 'how its nodes will meet, and what stands in the way', value: 'project' },
    { label: '$(pulse) Copy the probe…', description: 'a read-only script that you run on the cluster', value: 'probe' },
  ]);
}

async function askFiles(): Promise<readonly Uri[] | undefined> {
  const defaultUri = workspace.workspaceFolders?.[0]?.uri;
  return window.showOpenDialog({
    title: 'Logs to diagnose',
    openLabel: 'Diagnose',
    canSelectMany: true,
    ...(defaultUri && { defaultUri }),
  });
}

async function readLogs(inputs: readonly LogInput[], progress: ProgressReporter, token: CancellationToken): Promise<Doctor> {
  const doctor = createDoctor();
  let hasText = false;
  let increment = 0;
  for (const input of inputs) {
    if (inputs.length > 1) doctor.open(input.name);
    for await (const { text, share } of input.chunks()) {
      if (token.isCancellationRequested) return doctor;
      hasText ||= /\S/.test(text);
      doctor.push(text);
      increment += (90 * share) / inputs.length;
      if (increment < 1) continue;
      progress.report({ message: `reading ${input.name}`, increment });
      increment = 0;
      // Yield to the event loop, so that the Cancel button and other extensions keep working.
      await new Promise((resolve) => setTimeout(resolve));
    }
  }
  if (!hasText) throw new Error(`There is no text in ${inputs.map(({ name }) => name).join(', ')}.`);
  return doctor;
}

/** If no project could be read, `project` is a message that explains why. */
function diagnosisOf(doctor: Doctor | undefined, project: Project | string): Diagnosis {
  if (typeof project === 'string') {
    if (!doctor) throw new Error(project.replaceAll('`', ''));
    const diagnosis = doctor.finish();
    return { ...diagnosis, unknown: [...diagnosis.unknown, project] };
  }
  const known: KnownProject = {
    formation: project.formation,
    names: project.names,
    findings: project.findings.map(({ rule, severity, message, path, line }) => ({ rule: rule.id, severity, message, path, line })),
  };
  return doctor ? doctor.finish(known) : diagnoseProject(known);
}
