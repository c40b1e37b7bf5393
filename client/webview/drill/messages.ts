/** Messages between the drill page and the extension. */
import type { Picture } from '../../../core/picture/types';
import { isOpenPlace, type OpenPlace, type ResultOrigin } from '../messages';

export type { Picture };

/** The drill page's data. Persisted across window reloads. */
export interface ShownDrill extends ResultOrigin {
  readonly format: typeof pageStateVersion;
  readonly picture: Picture;
}

/** Increment when `ShownDrill` changes. A page persisted in another format is closed instead of restored. */
export const pageStateVersion = 2;

export type DrillRequest =
  | OpenPlace
  | { readonly type: 'fix-cause'; readonly rule: string; readonly path: string; readonly line: number }
  | { readonly type: 'run-drill' | 'explore' | 'verify-fix' }
  | { readonly type: 'explain-drill'; readonly rule: string };

export function isDrillRequest(value: unknown): value is DrillRequest {
  const { type, rule } = Object(value) as Readonly<Record<string, unknown>>;
  if (type === 'fix-cause') return typeof rule === 'string' && isOpenPlace({ ...Object(value), type: 'open-place' });
  return (
    isOpenPlace(value) ||
    type === 'run-drill' ||
    type === 'explore' ||
    type === 'verify-fix' ||
    (type === 'explain-drill' && typeof rule === 'string')
  );
}

export function isShownDrill(value: unknown): value is ShownDrill {
  const { format, picture } = Object(value) as Partial<ShownDrill>;
  return format === pageStateVersion && Array.isArray(picture?.scenes);
}
