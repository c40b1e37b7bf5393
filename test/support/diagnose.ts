/** The diagnosis of a text that is already in memory. */
import type { Diagnosis } from '../../doctor/diagnosis';
import { createDoctor, type KnownProject } from '../../doctor/doctor';

export function diagnoseText(text: string, project?: KnownProject): Diagnosis {
  const doctor = createDoctor();
  doctor.push(text);
  return doctor.finish(project);
}
