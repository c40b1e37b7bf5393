/** What the diagnosis page and the extension say to each other. */
import type { Investigation } from '../../../doctor/investigation';
import { isLine, isOpenPlace, type OpenPlace } from '../messages';

/** An investigation, and where its links lead. The page keeps it over a reload of the window. */
export interface ShownInvestigation {
  readonly format: typeof shownFormat;
  readonly investigation: Investigation;
  /** URI of the folder that its paths are relative to. */
  readonly root?: string;
  /** Without a project: the URI of each path. */
  readonly files?: Readonly<Record<string, string>>;
  /** URIs of the documents that were read, by the `file` of their evidence. A single one has the empty name. */
  readonly logs?: Readonly<Record<string, string>>;
}

/** Raise it when `ShownInvestigation` changes: a page that was kept in another format is closed. */
export const shownFormat = 1;

export type DiagnosisRequest =
  | OpenPlace
  | { readonly type: 'open-log'; readonly file: string; readonly line: number }
  | { readonly type: 'explain'; readonly rule: string }
  /** `way` is the label of a command that runs the probe, or empty for the script alone. */
  | { readonly type: 'copy-probe'; readonly way: string }
  | { readonly type: 'save-investigation' | 'open-markdown' | 'diagnose' | 'diagnose-clipboard' | 'investigate' };

export function isDiagnosisRequest(value: unknown): value is DiagnosisRequest {
  const { type, file, line, rule, way } = Object(value) as Readonly<Record<string, unknown>>;
  if (isOpenPlace(value)) return true;
  if (type === 'open-log') return isLine(line) && typeof file === 'string';
  if (type === 'explain') return typeof rule === 'string';
  if (type === 'copy-probe') return typeof way === 'string';
  return ['save-investigation', 'open-markdown', 'diagnose', 'diagnose-clipboard', 'investigate'].some((one) => one === type);
}

export function isShownInvestigation(value: unknown): value is ShownInvestigation {
  const { format, investigation } = Object(value) as Partial<ShownInvestigation>;
  return format === shownFormat && Array.isArray(investigation?.diagnosis?.causes);
}
