/** What the drill page and the extension say to each other. */
import type { Picture } from '../../../core/picture/types';
import { isOpenPlace, type OpenPlace } from '../messages';

export type { Picture };

/** The page keeps it over a reload of the window. */
export interface ShownDrill {
  readonly format: typeof shownFormat;
  /** URI of the project's folder. */
  readonly root: string;
  /** The id of its item in the Testing view. Empty for a saved history without a drill file. */
  readonly item: string;
  readonly picture: Picture;
  /** Why this is not the picture of the drill's last run. */
  readonly outdated?: string;
}

/** Raise it when `ShownDrill` changes: a page that was kept in another format is closed. */
export const shownFormat = 2;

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
  return format === shownFormat && Array.isArray(picture?.scenes);
}
