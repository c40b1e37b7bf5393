/** Places of files and folders: absolute, with `/`, on a disk (`/home/ann/shop`, `c:/shop`) or elsewhere (`vscode-vfs://github/ann/shop`). */

/** Above it there is nothing. */
const top = /^(?:[a-z][\w+.-]+:\/\/[^/]*|\/\/[^/]+\/[^/]+|[a-z]:)?\//i;

/** The folder that holds a place; undefined at the top. */
export function folderOf(place: string): string | undefined {
  const { length } = top.exec(place)?.[0] ?? '';
  return place.length > length ? place.slice(0, Math.max(length, place.lastIndexOf('/'))) : undefined;
}

/** The place at a path below a folder, or above it if the path starts with `../`. */
export function placeIn(folder: string, path: string): string {
  if (path.startsWith('../')) return placeIn(folderOf(folder) ?? folder, path.slice('../'.length));
  return path === '' ? folder : below(folder) + path;
}

/** The path that leads from a folder down to a place, empty for the folder itself; undefined for a place elsewhere. */
export function pathWithin(folder: string, place: string): string | undefined {
  if (place === folder) return '';
  return place.startsWith(below(folder)) ? place.slice(below(folder).length) : undefined;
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

/** The place that a user's relative path leads to. It may have `.` and `..` anywhere. */
export function resolvePlace(folder: string, path: string): string {
  const steps = path.split('/').filter((step) => step !== '.');
  return steps.reduce((place, step) => placeIn(place, step === '..' ? '../' : step), folder);
}

/** What the places below a folder begin with. */
function below(folder: string): string {
  return folder.endsWith('/') ? folder : `${folder}/`;
}

export function nameOf(place: string): string {
  return place.slice(place.lastIndexOf('/') + 1);
}
