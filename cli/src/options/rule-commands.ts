/** Which command reports a rule. */
import { labRule } from '../../../core/lint/lab-rules';
import { causeIds } from './known-names';

/** The kinds of run, by which baseline entries are grouped. Each rule belongs to exactly one. */
export const runKinds = ['check', 'doctor', 'race', 'drill', 'drill --from-tests'] as const;

export type RunKind = (typeof runKinds)[number];

export type ReportingCommand = Exclude<RunKind, 'drill --from-tests'>;

export const runKindOfRule = (id: string): RunKind =>
  ['drill-state-on-one-node', 'drill-state-lost-at-deploy', 'drill-crash-on-two-nodes'].includes(id)
    ? 'drill --from-tests'
    : commandOfRule(id);

/** Unknown ids belong to `check`. */
export function commandOfRule(id: string): ReportingCommand {
  if (labRule(id)) return id.startsWith('race-') ? 'race' : 'drill';
  return causeIds.includes(id) ? 'doctor' : 'check';
}
