/** Messages between the diagnosis page and the extension. */
import type { Investigation } from '../../../doctor/investigation';
import { isLineNumber, isOpenPlace, type OpenPlace } from '../messages';

/** The diagnosis page's data: an investigation and its link targets. Persisted across window reloads. */
export interface ShownInvestigation {
  readonly format: typeof pageStateVersion;
  readonly investigation: Investigation;
  /** The URI of the folder that the investigation's paths are relative to. */
  readonly root?: string;
  /** Maps each path to its URI. Used instead of `root` if there is no project. */
  readonly files?: Readonly<Record<string, string>>;
  /** The URIs of the logs, keyed by the `file` name in the evidence. A single log has the key ''. */
  readonly logs?: Readonly<Record<string, string>>;
  /** When the project's files were read. */
  readonly readAt?: number;
  /** Why it no longer belongs to those files. The page sets it. */
  readonly outdated?: string | undefined;
}

/** Increment when `ShownInvestigation` changes. A page persisted in another format is closed instead of restored. */
export const pageStateVersion = 1;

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
  if (type === 'open-log') return isLineNumber(line) && typeof file === 'string';
  if (type === 'explain') return typeof rule === 'string';
  if (type === 'copy-probe') return typeof way === 'string';
  return ['save-investigation', 'open-markdown', 'diagnose', 'diagnose-clipboard', 'investigate'].some((one) => one === type);
}

export function isShownInvestigation(value: unknown): value is ShownInvestigation {
  const { format, investigation } = Object(value) as Partial<ShownInvestigation>;
  return format === pageStateVersion && Array.isArray(investigation?.diagnosis?.causes);
}
