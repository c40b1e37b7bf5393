/** Describes where a file's code runs, for an assistant that reviews it: the cluster, the file's supervisors and the deployment files. */
import { isOneOf } from '../text/one-of';
import { lineAt, lineStarts, type Place } from '../text/positions';
import { runsSingleInstance } from './evidence';
import { formationOf } from './formation/formation';
import type { Discovery } from './formation/model';
import { describesContainers } from './platforms/left-out';
import type { ProjectFacts } from './project';
import type { TextFile } from './text-files';

/** A sentence about a project. `path` is relative to its root, and `line` counts from 1. */
export interface ProjectNote {
  readonly text: string;
  readonly at?: { readonly path: string; readonly line: number };
}

export interface Surroundings {
  readonly notes: readonly ProjectNote[];
  readonly deploymentFiles: readonly string[];
}

const maxNotesPerTopic = 3;

export function surroundingsOf(project: ProjectFacts, path: string): Surroundings {
  const library: ProjectNote[] = project.package ? [{ text: 'This is a library, which others may run in a cluster.' }] : [];
  const topics = [library, clusterNotes(project), instanceNotes(project), supervisorNotes(project, path)];
  const files = project.deploymentFiles.filter(configuresNodes);
  return {
    notes: topics.flatMap((notes) => [...new Map(notes.map((note) => [note.text, note])).values()].slice(0, maxNotesPerTopic)),
    deploymentFiles: files.map((file) => file.path),
  };
}

/** A hidden YAML file with `services` is for CI, and `rel` may hold the sources of other programs. */
function configuresNodes(file: TextFile): boolean {
  if (file.kind === 'shell') return /\.sh\b/.test(file.path);
  return isOneOf(file.kind, 'image', 'flags', 'other') || (describesContainers(file) && !/(?:^|\/)\.[^/]*$/.test(file.path));
}

function noteAt(project: ProjectFacts, { path, range }: Place, text: string): ProjectNote {
  return { text, at: { path, line: lineAt(lineStarts(project.textOf(path) ?? ''), range.start) + 1 } };
}

function clusterNotes(project: ProjectFacts): readonly ProjectNote[] {
  const discovery = formationOf(project)
    .deployments.flatMap((each) => each.discovery)
    .filter(({ hosts }) => hosts?.length !== 0);
  if (discovery.length > 0) return discovery.map((each) => noteAt(project, each.place, describeDiscovery(each)));
  const [sign] = project.signs;
  if (sign?.path === '.netsplit.json') return [{ text: 'The project declares that it runs as a cluster.' }];
  if (sign) return [noteAt(project, sign, `No known discovery was found, but this suggests connected nodes: ${sign.what}.`)];
  return project.package ? [] : [{ text: 'Nothing shows that the nodes connect. Several instances may still share a database.' }];
}

function describeDiscovery({ strategy, enabled }: Discovery): string {
  if (enabled.kind === 'unknown') return `The nodes find each other with ${strategy}, which may be off: ${enabled.reason}.`;
  return enabled.value ? `The nodes find each other with ${strategy}.` : `Discovery with ${strategy} is off: ${enabled.origin}.`;
}

function instanceNotes(project: ProjectFacts): readonly ProjectNote[] {
  const [largest] = [...project.replicas].sort((a, b) => b.count - a.count);
  if (largest && largest.count > 1) return [noteAt(project, largest, `A deployment asks for ${largest.count} instances.`)];
  return largest && runsSingleInstance(project) ? [noteAt(project, largest, 'The deployment asks for one instance.')] : [];
}

function supervisorNotes(project: ProjectFacts, path: string): readonly ProjectNote[] {
  const modules = project.sources.at(path)?.facts().modules ?? [];
  const notes = modules.flatMap(({ name }) =>
    (project.children.get(name) ?? []).map((child) => noteAt(project, child, `${child.supervisor ?? 'A child list'} starts ${name}.`)),
  );
  return notes.length > 0 ? notes : [{ text: 'No child list that Netsplit found starts a module of this file.' }];
}
