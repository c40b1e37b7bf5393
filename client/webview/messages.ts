/** Messages between the webviews and the extension. They are plain data, validated by the receiver. */
import type { Place } from '../../core/picture/types';
import type { GeneratedCode, ProjectFacts } from '../../design/code/types';
import type { Trial } from './design/trial-state';
import type { NextStepText } from './next-step';

/** A message from a page to the extension. `answers` is parsed like an answers file. */
export type ToExtension =
  | { readonly type: 'ready' }
  /** The user has changed an answer. */
  | { readonly type: 'answered' }
  /** The decision's name, for the tab title. Empty until a use case or name is given. */
  | { readonly type: 'name'; readonly text: string }
  | { readonly type: 'copy'; readonly text: string }
  /** `text` is the path of the drill file. */
  | { readonly type: 'start-trial' | 'cancel-trial'; readonly text: string }
  | { readonly type: 'take-trial-step'; readonly text: string; readonly button: string }
  /** `text` is the id of the drill's item in the Testing view. */
  | { readonly type: 'show-drill'; readonly text: string }
  | { readonly type: 'show-output' }
  | { readonly type: 'create-files' | 'simulate' | 'open'; readonly answers: unknown }
  /** Asks for the code that fits the project. The answer repeats `id`. */
  | { readonly type: 'plan'; readonly answers: unknown; readonly id: string }
  | { readonly type: 'save'; readonly answers: unknown; readonly origin?: string };

/** What a design page knows of the saved decision that it was opened from. */
export interface Reopened {
  readonly notice?: string | undefined;
  readonly saved?: string | undefined;
  readonly origin?: string | undefined;
}

/** `ProjectFacts` in serialisable form: the `files` map becomes a list of entries. */
export type SerializedProjectFacts = Omit<ProjectFacts, 'files'> & { readonly files: readonly (readonly [path: string, text: string])[] };

/** A message from the extension to a page. */
export type ToPage =
  | { readonly type: 'project'; readonly project: SerializedProjectFacts }
  | { readonly type: 'code'; readonly id: string; readonly code: GeneratedCode }
  | { readonly type: 'trials'; readonly trials: readonly Trial[] }
  /** Replaces the page's answers. `root` is the project's URI, which the page persists across window reloads. */
  | ({ readonly type: 'answers'; readonly answers: unknown; readonly root?: string } & Reopened)
  /** The page has saved the decision that it was opened from. */
  | { readonly type: 'origin'; readonly origin: string }
  /** *Create the files* has opened its preview, or has said why not. */
  | { readonly type: 'prepared' }
  /** Loads a scenario, in its JSON file format, into the simulator. */
  | { readonly type: 'simulation'; readonly scenario: unknown }
  | { readonly type: ResultType; readonly shown: unknown }
  /** Without `run`, the page removes the status that it shows. */
  | { readonly type: 'run-status'; readonly run?: RunStatus; readonly hasChat?: boolean; readonly step?: NextStepText | undefined }
  /** Why the page's result, and the ended run above it, no longer belong to the user's files. */
  | { readonly type: 'outdated'; readonly result?: string | undefined; readonly run?: string | undefined };

export const reloadedText = 'It ran before the window was reloaded, and the code may have changed since.';

/** A race or drill that is running, or that has ended without a result for its page. */
export interface RunStatus {
  readonly title: string;
  readonly text: string;
  readonly state: 'running' | 'cancelling' | 'ended';
  readonly verification?: Verification;
  readonly early?: readonly EarlyLine[];
}

/** The result of a scenario, or advice, while a drill goes on. */
export interface EarlyLine {
  readonly text: string;
  readonly isFailure?: boolean;
}

/** The result of *Verify my fix*. */
export interface Verification {
  readonly verdict: 'fixed' | 'not-fixed' | 'worse' | 'not-reproduced';
  readonly conclusion: string;
  readonly reasons: readonly (Partial<Place> & { readonly message: string })[];
  /** The label of the base commit, such as `HEAD (abc1234)`. */
  readonly against: string;
  readonly checks: readonly Readonly<Record<'name' | 'before' | 'after', string>>[];
}

/**
 * Messages from a verification's links and button. `open-reason` is separate from `open-place`, because the result shown below may be from
 * another project.
 */
export type VerdictRequest = { readonly type: 'verify-against' | 'verify-again' } | ({ readonly type: 'open-reason' } & Place);

export function isVerdictRequest(value: unknown): value is VerdictRequest {
  if (!isRecord(value)) return false;
  if (value.type === 'verify-against' || value.type === 'verify-again') return true;
  return value.type === 'open-reason' && isOpenPlace({ ...value, type: 'open-place' });
}

export type RunRequest =
  | { readonly type: 'cancel-run' | 'show-output' | 'ask-assistant' }
  | { readonly type: 'take-step'; readonly button: string }
  | VerdictRequest;

/** Tags a message's `shown` as a `ShownInvestigation`, a `ShownRace` or a `ShownDrill`. */
export type ResultType = 'investigation' | 'race' | 'drill';

/** A request to open a source location. */
export type OpenPlace = { readonly type: 'open-place' } & Place;

export function isOpenPlace(value: unknown): value is OpenPlace {
  return isRecord(value) && value.type === 'open-place' && typeof value.path === 'string' && isLineNumber(value.line);
}

export function isLineNumber(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= 1;
}

const requiredFieldByType: Readonly<Record<ToExtension['type'], 'text' | 'answers' | undefined>> = {
  ready: undefined,
  answered: undefined,
  name: 'text',
  copy: 'text',
  'start-trial': 'text',
  'cancel-trial': 'text',
  'take-trial-step': 'text',
  'show-drill': 'text',
  'show-output': undefined,
  'create-files': 'answers',
  plan: 'answers',
  save: 'answers',
  simulate: 'answers',
  open: 'answers',
};

export function isToExtension(value: unknown): value is ToExtension {
  if (!isRecord(value) || typeof value.type !== 'string' || !Object.hasOwn(requiredFieldByType, value.type)) return false;
  const needed = requiredFieldByType[value.type as ToExtension['type']];
  return needed === undefined || (needed === 'text' ? typeof value.text === 'string' : isRecord(value.answers));
}

/** Validates an incoming message. Other scripts also post messages to the window. */
export function isToPage(value: unknown): value is ToPage {
  if (!isRecord(value)) return false;
  if (value.type === 'trials') return Array.isArray(value.trials) && value.trials.every(isRecord);
  if (value.type === 'prepared' || value.type === 'outdated') return true;
  if (value.type === 'origin') return typeof value.origin === 'string';
  if (value.type === 'run-status') return value.run === undefined || isRecord(value.run);
  const needed = {
    project: 'project',
    code: 'code',
    answers: 'answers',
    simulation: 'scenario',
    investigation: 'shown',
    race: 'shown',
    drill: 'shown',
  }[String(value.type)];
  return needed !== undefined && isRecord(value[needed]);
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** The project and test item that a result belongs to. */
export interface ResultOrigin {
  /** URI of the project's folder. */
  readonly root: string;
  /** The id of the result's item in the Testing view. Empty for a saved history without a drill file. */
  readonly item: string;
  /** When the run started, in milliseconds since 1970. */
  readonly ranAt?: number;
  /** Set if the page shows an older result. Explains why the latest run did not replace it. */
  readonly outdated?: string;
}
