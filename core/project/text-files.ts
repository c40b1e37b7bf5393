/** The files of a project that are not Elixir, each read by the parser of its format. */

import { withLazy } from '../incremental/reads';
import { lockError } from './lock-syntax';
import { type ManifestKind, manifestKindOf } from './manifests';
import { type ImageFacts, readDockerfile } from './platforms/dockerfile';
import { type FlyFacts, readFly } from './platforms/fly';
import { readFlags, readShell } from './platforms/release';
import { readYaml, type Workload } from './platforms/yaml';

export interface TextFile {
  readonly path: string;
  readonly text: string;
  readonly kind: ManifestKind;
  readonly facts: TextFacts;
}

export interface TextFacts extends ImageFacts, Pick<FlyFacts, 'strings'> {
  readonly workloads: readonly Workload[];
}

/** Returns a lazily parsed file, or undefined for Elixir and unrecognised files. */
export function textFileOf(path: string, written: string): TextFile | undefined {
  const kind = manifestKindOf(path);
  // A lone CR ends a line in editors, but not in every parser. Offsets stay the same.
  const text = written.replace(/\r(?!\n)/g, '\n');
  if (!kind) return undefined;
  // The facts are not cached on disk, since they have the values of all variables.
  return withLazy({ facts: () => cachedFacts(kind, text, path) }, { path, text, kind });
}

const emptyFacts: TextFacts = { settings: [], workloads: [], versions: [], commands: [] };

const readersByKind: Readonly<Partial<Record<ManifestKind, (text: string, path: string) => Partial<TextFacts>>>> = {
  image: readDockerfile,
  fly: readFly,
  yaml: readYaml,
  flags: (text) => ({ settings: readFlags(text) }),
  shell: (text) => ({ settings: readShell(text) }),
  lock(text) {
    const error = lockError(text);
    return error ? { error } : {};
  },
};

/** Parsed facts, keyed by file content. The project is rebuilt after every edit, and reparsing would dominate that time. */
const factsByText = new Map<string, { readonly kind: ManifestKind; readonly facts: TextFacts }>();
const cacheLimit = 1000;

function cachedFacts(kind: ManifestKind, text: string, path: string): TextFacts {
  const read = readersByKind[kind];
  if (!read) return emptyFacts;
  const known = factsByText.get(text);
  if (known?.kind === kind) return known.facts;
  const facts = { ...emptyFacts, ...read(text, path) };
  if (factsByText.size >= cacheLimit) factsByText.clear();
  factsByText.set(text, { kind, facts });
  return facts;
}
