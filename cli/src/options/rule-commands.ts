/** Which command reports a rule. */
import { labRule } from '../../../core/lint/lab-rules';
import { causeIds } from './known-names';

export const reportingCommands = ['check', 'doctor', 'race', 'drill'] as const;

export type ReportingCommand = (typeof reportingCommands)[number];

/** Retired and unknown ids belong to `check`. */
export function commandOfRule(id: string): ReportingCommand {
  if (labRule(id)) return id.startsWith('race-') ? 'race' : 'drill';
  return causeIds.includes(id) ? 'doctor' : 'check';
}
