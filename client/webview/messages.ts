/** What the pages and the extension say to each other: plain data, which either side checks before it uses it. */
import type { Place } from '../../core/picture/types';
import type { ProjectFacts } from '../../design/code/types';

/** What a page asks of the extension. Answers are read like those of a file. */
export type ToExtension =
  | { readonly type: 'ready' }
  /** The name of the decision, for the tab. It is empty while there is none. */
  | { readonly type: 'name'; readonly text: string }
  | { readonly type: 'copy'; readonly text: string }
  | { readonly type: 'create-files' | 'save' | 'simulate' | 'open'; readonly answers: unknown };

/** What code builds on, as a message can carry it. */
export type ProjectView = Omit<ProjectFacts, 'files'> & { readonly files: readonly (readonly [path: string, text: string])[] };

/** What the extension tells a page. */
export type ToPage =
  | { readonly type: 'project'; readonly project: ProjectView }
  /** Answers take the place of those that are shown. The page keeps `root`, the URI of its project, for the next window. */
  | {
      readonly type: 'answers';
      readonly answers: unknown;
      readonly root?: string;
      readonly notice?: string | undefined;
      readonly saved?: string | undefined;
    }
  /** A scenario in the form of a file for the simulator. */
  | { readonly type: 'simulation'; readonly scenario: unknown }
  | { readonly type: ResultType; readonly shown: unknown }
  /** Without `run`, the page removes the status that it shows. */
  | { readonly type: 'run-status'; readonly run?: RunStatus; readonly hasChat?: boolean };

/** A race or drill that is running, or that has ended without a result for its page. */
export interface RunStatus {
  readonly title: string;
  readonly text: string;
  readonly state: 'running' | 'cancelling' | 'ended';
  readonly verification?: Verification;
}

/** The result of *Verify my fix*. */
export interface Verification {
  readonly verdict: 'fixed' | 'not-fixed' | 'worse' | 'not-reproduced';
  readonly conclusion: string;
  readonly reasons: readonly (Partial<Place> & { readonly message: string })[];
  /** The name of the old version. */
  readonly against: string;
  readonly checks: readonly Readonly<Record<'name' | 'before' | 'after', string>>[];
}

/** A verdict has its own links, because the result below it may be from another project. */
export type VerdictRequest = { readonly type: 'verify-against' } | ({ readonly type: 'open-reason' } & Place);

export function isVerdictRequest(value: unknown): value is VerdictRequest {
  if (!isRecord(value)) return false;
  return value.type === 'verify-against' || (value.type === 'open-reason' && isOpenPlace({ ...value, type: 'open-place' }));
}

export type RunRequest = { readonly type: 'cancel-run' | 'show-output' | 'ask-assistant' } | VerdictRequest;

/** What is shown is a `ShownInvestigation`, a `ShownRace` or a `ShownDrill`. */
export type ResultType = 'investigation' | 'race' | 'drill';

/** What a link to the source asks. */
export type OpenPlace = { readonly type: 'open-place' } & Place;

export function isOpenPlace(value: unknown): value is OpenPlace {
  return isRecord(value) && value.type === 'open-place' && typeof value.path === 'string' && isLine(value.line);
}

export function isLine(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= 1;
}

const toExtension: Readonly<Record<ToExtension['type'], 'text' | 'answers' | undefined>> = {
  ready: undefined,
  name: 'text',
  copy: 'text',
  'create-files': 'answers',
  save: 'answers',
  simulate: 'answers',
  open: 'answers',
};

/** Whether the value is something that a page may ask. */
export function isToExtension(value: unknown): value is ToExtension {
  if (!isRecord(value) || typeof value.type !== 'string' || !Object.hasOwn(toExtension, value.type)) return false;
  const needed = toExtension[value.type as ToExtension['type']];
  return needed === undefined || (needed === 'text' ? typeof value.text === 'string' : isRecord(value.answers));
}

/** Whether the value is something that the extension may tell a page; other scripts send messages, too. */
export function isToPage(value: unknown): value is ToPage {
  if (!isRecord(value)) return false;
  if (value.type === 'run-status') return value.run === undefined || isRecord(value.run);
  const needed = { project: 'project', answers: 'answers', simulation: 'scenario', investigation: 'shown', race: 'shown', drill: 'shown' }[
    String(value.type)
  ];
  return needed !== undefined && isRecord(value[needed]);
}

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
