/** *Doctor: Find the Cause of a Symptom*: shows a symptom's possible causes and the related findings in the diagnosis panel. */
import type { BaseLanguageClient } from 'vscode-languageclient';
import { investigateSymptom } from '../../../doctor/investigation';
import { symptoms } from '../../../doctor/symptoms';
import type { DiagnosisPanel } from '../diagnosis/panel';
import { withProgress } from '../diagnosis/progress';
import { readProject } from '../diagnosis/project';
import { askOne } from '../ui/quick-input';
import { chooseProject } from '../workspace/projects';
import { findEvidence } from './evidence';

/** Asks for the symptom, or takes it from `{ symptom }`. */
export async function investigate(client: BaseLanguageClient, panel: DiagnosisPanel, argument?: unknown): Promise<void> {
  const { symptom: id } = (typeof argument === 'object' && argument !== null ? argument : {}) as { readonly symptom?: unknown };
  const symptom =
    symptoms.find((known) => known.id === id) ??
    (await askOne(
      'Which symptom do you see?',
      symptoms.map((one) => ({ label: one.title, detail: one.looksLike, value: one })),
    ));
  if (!symptom) return;
  const folder = await chooseProject();
  if (folder === 'cancelled') return;
  const rules = [...new Set(symptom.hypotheses.flatMap((hypothesis) => hypothesis.rules))];
  const project = await withProgress('Looking for related findings', (_progress, token) => readProject(client, folder, rules, token));
  if (project === undefined) return;
  if (typeof project !== 'string') return panel.show({ investigation: investigateSymptom(symptom, project), root: project.root });
  // Without a project, the rules still run on each Elixir file.
  const looked = await findEvidence(client, rules);
  if (!looked) return;
  const investigation = investigateSymptom(symptom, { findings: looked.found.map(({ facts }) => facts) });
  const files = Object.fromEntries(looked.found.map(({ facts, uri }) => [facts.path, uri]));
  panel.show({ investigation, files });
}
