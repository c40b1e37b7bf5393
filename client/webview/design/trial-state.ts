/** The state of *Test it on real nodes*, which the extension keeps and the design page shows. */
import type { Measurement, Status } from '../../../core/picture/types';
import type { Decision } from '../../../design/decide/types';
import type { Report } from '../../../design/show/report';
import type { NextStepText } from '../next-step';

export interface TrialSubject {
  /** The generated drill file, relative to the project. */
  readonly path: string;
  /** Identifies what was generated, because every option of a decision uses the same path. */
  readonly design: string;
}

export interface TrialDrill {
  /** The id of the drill's item in the Testing view. */
  readonly item: string;
  readonly name: string;
  readonly status: Status;
  /** Why it did not pass. */
  readonly reason?: string | undefined;
  readonly consistency?: Measurement | undefined;
}

export interface TrialRun {
  readonly state: 'running' | 'cancelling' | 'cancelled' | 'error' | 'ended';
  /** The progress while it runs, or the error. */
  readonly text: string;
  /** The drills that have finished. */
  readonly drills: readonly TrialDrill[];
  readonly startedAt: number;
  readonly step?: NextStepText;
}

/** A drill file that the wizard created, and its last run from the wizard in this window. */
export interface Trial extends TrialSubject {
  readonly run?: TrialRun | undefined;
  /** Why the run no longer belongs to the project's files. */
  readonly outdated?: string | undefined;
}

/** Undefined if the option's code has no drill file. */
export function trialSubjectOf({ situation }: Decision, { code, selected }: Pick<Report, 'code' | 'selected'>): TrialSubject | undefined {
  const file = code.files.find(({ path }) => path.endsWith('.drill.exs'));
  return file && { path: file.path, design: JSON.stringify([situation.kind, selected.option, selected.guarantee.sides]) };
}

export const isRunning = (run: TrialRun | undefined): boolean => run?.state === 'running' || run?.state === 'cancelling';
