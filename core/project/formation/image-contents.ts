/** Which of a project's files the Dockerfile copies into its build. */
import type { ImageContents } from '../../libraries/release-setup';
import { compileGlob } from '../../text/glob-pattern';
import { lineAt, lineStarts } from '../../text/positions';
import { resolvePath } from '../platforms/workload';
import type { ProjectFacts } from '../project';
import type { Node } from './node';

/** Undefined if no image builds or runs the project, or if the Dockerfile does not show where the project's `mix.exs` comes from. */
export function imageContentsOf(
  { root, apps }: ProjectFacts,
  { image, mixStart }: Node,
  relative: (path: string) => string,
): ImageContents | undefined {
  if (!image?.facts.copies || !(image.facts.release || mixStart)) return undefined;
  const { copies } = image.facts;
  // The build context is the project, or a folder above it.
  const folders = root.split('/');
  const prefixes = ['', ...folders.map((_, index) => folders.slice(-index - 1).join('/'))];
  for (const prefix of prefixes) {
    const mix = resolvePath(prefix, 'mix.exs');
    const copy = copies.find(({ sources, isFromStage }) => !isFromStage && sources.some((source) => compileGlob(source)(mix)));
    if (!copy) continue;
    return {
      path: relative(image.path),
      line: lineAt(lineStarts(image.text), copy.range.end) + 1,
      prefix,
      folder: apps.find((app) => relative(resolvePath(app.root, 'mix.exs')) === 'mix.exs')?.root ?? '',
      sources: copies.flatMap(({ sources, isFromStage }) => sources.map((source) => (isFromStage ? resolvePath(prefix, source) : source))),
      flags: copy.flags,
      destination: copy.destination.replace(/(?:^|\/)mix\.exs$|\/$/, '') || '.',
      mentioned: [...new Set(image.text.replace(/^[ \t]*#.*/gm, '').match(/\bconfig\/[\w./-]+/g))],
    };
  }
  return undefined;
}
