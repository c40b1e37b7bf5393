/** Helpers for places: absolute, `/`-separated paths (`/home/ann/shop`, `c:/shop`) or URIs (`vscode-vfs://github/ann/shop`). */

/** Matches the root of a place: `/`, a drive, a UNC share, or a URI's scheme and authority. */
const rootPattern = /^(?:[a-z][\w+.-]+:\/\/[^/]*|\/\/[^/]+\/[^/]+|[a-z]:)?\//i;

/** Returns the parent folder, or undefined for a root. */
export function folderOf(place: string): string | undefined {
  const { length } = rootPattern.exec(place)?.[0] ?? '';
  return place.length > length ? place.slice(0, Math.max(length, place.lastIndexOf('/'))) : undefined;
}

/** Joins a folder and a relative path, which may start with `../`. */
export function placeIn(folder: string, path: string): string {
  if (path.startsWith('../')) return placeIn(folderOf(folder) ?? folder, path.slice('../'.length));
  return path === '' ? folder : withTrailingSlash(folder) + path;
}

/** Returns `place` relative to the folder: empty for the folder itself, undefined if it is outside. */
export function pathWithin(folder: string, place: string): string | undefined {
  if (place === folder) return '';
  return place.startsWith(withTrailingSlash(folder)) ? place.slice(withTrailingSlash(folder).length) : undefined;
}

/** The path from a folder to any place, with `../` where needed. A place on another drive stays absolute. */
export function pathFrom(folder: string, place: string): string {
  let up = '';
  for (let from: string | undefined = folder; from !== undefined; from = folderOf(from)) {
    const down = pathWithin(from, place);
    if (down !== undefined) return up + down;
    up += '../';
  }
  return place;
}

/** Resolves a user-supplied relative path, which may contain `.` and `..` anywhere. */
export function resolvePlace(folder: string, path: string): string {
  const steps = path.split('/').filter((step) => step !== '.');
  return steps.reduce((place, step) => placeIn(place, step === '..' ? '../' : step), folder);
}

function withTrailingSlash(folder: string): string {
  return folder.endsWith('/') ? folder : `${folder}/`;
}

export function nameOf(place: string): string {
  return place.slice(place.lastIndexOf('/') + 1);
}
