/** Says which line a Dockerfile or its ignore file needs, so that the image has the files of a change. */
import type { ImageContents, ReleaseNode } from '../../core/libraries/release-setup';
import { compileGlob } from '../../core/text/glob-pattern';
import { backtickedName } from '../../core/text/markdown';
import { joinWithAnd } from '../../core/text/words';
import { localConfigName, runtimeConfigOf } from './release-config';
import type { ProjectFacts } from './types';

/** In the order in which Docker looks for them. None if the build context may be a folder above the project. */
export function ignorePathsOf({ image }: Pick<ReleaseNode, 'image'>, root: string): readonly string[] {
  return image?.prefix === '' && !image.path.startsWith(`${root}../`) ? [`${image.path}.dockerignore`, `${root}.dockerignore`] : [];
}

/** `paths` are the files that the change writes, or whose settings it relies on. */
export function notesForImages(paths: readonly string[], project: ProjectFacts): readonly string[] {
  const { root = '', nodes = [] } = project.deployment ?? {};
  const isForProduction = (path: string) =>
    path === runtimeConfigOf(project) ||
    (/^(?:\.\.\/)*(?:lib|priv|config|rel)\//.test(path) &&
      !['dev.exs', 'test.exs', localConfigName].some((name) => path.endsWith(`/${name}`)));
  const needed = [...new Set(paths.filter(isForProduction))];
  const images = new Map(nodes.flatMap(({ image }) => (image ? [[image.path, image] as const] : [])));
  return [...images.values()].flatMap((image) => {
    const inProject = (path: string) => (root && path.startsWith(root) ? path.slice(root.length) : join(image.folder, path));
    const sources = image.sources.map(compileGlob);
    const isCopied = (path: string) => sources.some((matches) => matches(join(image.prefix, inProject(path))));
    // In an umbrella, this image may be for other applications.
    if (!isCopied('mix.exs')) return [];
    const ignorePath = ignorePathsOf({ image }, root).find((path) => project.files.has(path));
    const isIgnored = ignoreMatcher(project.files.get(ignorePath ?? '') ?? '');
    const ignored = needed.map(inProject).filter(isIgnored);
    const missing = needed.filter((path) => !isCopied(path));
    const hasOlderSettings = missing.some((path) => path.endsWith('.exs') && project.files.has(path));
    return [
      ...copyNotes(missing.map(inProject), image, hasOlderSettings),
      ...(ignorePath && ignored.length > 0
        ? [`${lacks(ignored)} Add ${named(ignored.map((path) => `!${path}`))} at the end of ${backtickedName(ignorePath)}.`]
        : []),
    ];
  });
}

const join = (...parts: readonly string[]): string => parts.filter((part) => part !== '' && part !== '.').join('/');
const named = (texts: readonly string[]): string => joinWithAnd(texts.map((text) => backtickedName(text)));
const lacks = (paths: readonly string[]): string => `The image would lack ${named(paths)}.`;
const folderOf = (path: string): string => path.slice(0, path.lastIndexOf('/') + 1);

function copyNotes(missing: readonly string[], image: ImageContents, hasOlderSettings: boolean): readonly string[] {
  const { prefix, flags, destination, mentioned, line } = image;
  const dockerfile = backtickedName(image.path);
  // The build puts another file there, which a `COPY` would replace or be replaced by.
  const replaced = missing.filter((path) => mentioned.includes(path));
  const absent = missing.filter((path) => !replaced.includes(path));
  const lines = [...new Set(absent.map(folderOf))].map((folder) => {
    const files = absent.filter((path) => folderOf(path) === folder).map((path) => join(prefix, path));
    return `\`${['COPY', ...flags, ...files, join(destination, folder) || './'].join(' ').replaceAll('`', '')}\``;
  });
  const caution = hasOlderSettings ? ' The image then has the other settings there too, so check that they suit production.' : '';
  return [
    ...(absent.length > 0 ? [`${lacks(absent)} Add ${joinWithAnd(lines)} to ${dockerfile}, after line ${line}.${caution}`] : []),
    ...replaced.map(
      (path) => `${dockerfile} names ${backtickedName(path)}, but does not copy this one. Add the new settings to the file that it uses.`,
    ),
  ];
}

/** The last pattern that matches a path, or a folder above it, decides. */
function ignoreMatcher(text: string): (path: string) => boolean {
  const patterns = text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => !/^(?:#|[!./]*$)/.test(line))
    .map((line) => ({ isException: line.startsWith('!'), matches: compileGlob(line.replace(/^!?\s*\/*/, '')) }))
    .reverse();
  return (path) => patterns.find(({ matches }) => matches(path))?.isException === false;
}
