/** Works out which of a project's releases a container runs. */
import { isOneOf } from '../../text/one-of';
import { directoryOf } from '../../text/paths';
import { nodeAtPath, textAt } from '../platforms/documents';
import { literalOf } from '../platforms/values';
import { type Container, containerHasName, variablesIn } from '../platforms/workload';
import type { ProjectFacts, Release } from '../project';
import type { TextFile } from '../text-files';

/** Returns the releases that the strongest evidence leaves, or all of them if the files do not tell. */
export function releasesRunBy(
  { releases, deploymentFiles }: Pick<ProjectFacts, 'releases' | 'deploymentFiles'>,
  container: Container | undefined,
  image: TextFile | undefined,
): readonly Release[] {
  if (!container || releases.length < 2) return releases;
  const command = (container.command ? [container.command] : (image?.facts.commands ?? [])).flatMap(({ words }) => words).join(' ');
  const words = command.split(/[\s/]/);
  const build = nodeAtPath(container.service, 'build');
  const buildArguments = variablesIn(nodeAtPath(build, 'args'));
  const expand = (whole: string, variable: string): string =>
    textAt(buildArguments.find(({ name }) => name === variable)?.value) ??
    literalOf(container.variables.get(variable)?.value ?? [whole]) ??
    whole;
  const namedIn = (text: string, pattern: RegExp): readonly string[] =>
    [
      ...text
        .replace(/^[ \t]*#.*/gm, '')
        .replace(/\$\{?(\w+)\}?/g, expand)
        .matchAll(pattern),
    ].map(([, name = '']) => name);
  const started = /\bbin\/(\w+)/g;
  const scripts = deploymentFiles.filter(
    ({ kind, path }) => isOneOf(kind, 'script', 'shell') && words.includes(path.slice(path.lastIndexOf('/') + 1)),
  );
  const copied = scripts.filter(({ path }) => image && (image.text.includes(path) || directoryOf(path) === directoryOf(image.path)));
  const ofCommand = namedIn([command, ...(copied.length > 0 ? copied : scripts).map(({ text }) => text)].join('\n'), started);
  // A Dockerfile that the container does not name may be that of another release. With a target, its last stage may be.
  const isOwnImage = image !== undefined && image.path === container.dockerfile;
  const target = textAt(build, 'target');
  const evidence: readonly (readonly (string | undefined)[])[] = [
    container.command ? ofCommand : [],
    container.command ? words : [],
    isOwnImage ? namedIn(image.text, /\brelease(?: +--[\w-]+)* +"?(\w+)/g) : [],
    [target],
    isOwnImage && target === undefined ? ofCommand : [],
    releases.map(({ name }) => name).filter((name) => containerHasName(container, name)),
    target === undefined ? words : [],
  ];
  return evidence.reduce((left, names) => {
    const matching = left.filter(({ name }) => names.includes(name));
    return matching.length > 0 ? matching : left;
  }, releases);
}
