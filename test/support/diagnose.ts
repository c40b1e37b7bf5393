/** Runs the doctor on a log given as a string. */
import type { Diagnosis } from '../../doctor/diagnosis';
import { createDoctor, type KnownProject } from '../../doctor/doctor';

export function diagnoseText(text: string, project?: KnownProject): Diagnosis {
  const doctor = createDoctor();
  doctor.push(text);
  return doctor.finish(project);
}
