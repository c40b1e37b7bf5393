/** Finds, parses and caches the `.netsplit.json` that applies to a file. */
import { type Configuration, emptyConfiguration, type ParsedConfiguration, parseConfiguration } from '../lint/configuration';
import type { Rule } from '../lint/rule';
import { getOrCreate } from '../text/collections';
import type { AncestorLookup } from './ancestor-lookup';
import { type Baseline, type BrokenBaseline, parseBaseline } from './baseline';
import type { FileSystem } from './files';
import { folderOf, nameOf, pathWithin, placeIn, resolvePlace } from './places';

export const configurationName = '.netsplit.json';

/** A configuration file as last read. */
export interface ConfigurationFile extends ParsedConfiguration {
  readonly file: string;
  readonly text: string;
  /** The reason, if the file could not be read. */
  readonly unreadable?: string;
  /** The configured baseline. A broken one is not among `errors`, because a command must still be able to overwrite it. */
  readonly baseline?: Baseline | BrokenBaseline;
}

export interface Configurations {
  /** Returns the configuration in the folder or its nearest ancestor. */
  nearest(folder: string): Promise<ConfigurationFile | undefined>;
  /** Loads a configuration file that the user specified. */
  named(file: string): Promise<ConfigurationFile>;
  /** Reads the file again; undefined when it is gone. */
  reload(file: string): Promise<ConfigurationFile | undefined>;
  /** The configurations to reload when this file changes: itself, or those whose baseline it is. */
  affectedBy(file: string): readonly string[];
  /** The configurations to reload when this folder changes: those looked for in it, or whose baseline is in it. */
  below(folder: string): readonly string[];
  /** Clears the cache, so that every file is read again on next use. */
  forget(): void;
}

/**
 * Creates the configuration cache. `onRead` is called with every configuration that is read, and with `undefined` when one has been
 * deleted.
 */
export function createConfigurations(
  files: FileSystem,
  around: AncestorLookup,
  rules: readonly Rule[],
  onRead: (file: string, read: ConfigurationFile | undefined) => void = () => {},
): Configurations {
  const known = new Map<string, Promise<ConfigurationFile | undefined>>();
  const lastGood = new Map<string, Configuration>();
  const read = new Set<string>();
  /** Maps each configuration file to the baseline file that it last referred to. */
  const baselines = new Map<string, string>();

  async function load(file: string): Promise<ConfigurationFile | undefined> {
    const source = await files.read(file);
    if (source.kind === 'missing') {
      lastGood.delete(file);
      if (read.delete(file)) onRead(file, undefined);
      return undefined;
    }
    read.add(file);
    const found = source.kind === 'text' ? await withBaseline(parsed(file, source.text)) : unreadable(file, source.reason);
    onRead(file, found);
    return found;
  }

  function parsed(file: string, text: string): ConfigurationFile {
    const { configuration, errors, warnings } = parseConfiguration(text, rules);
    if (errors.length === 0) lastGood.set(file, configuration);
    // Keep the last valid configuration, so that a syntax error during editing does not turn every rule back on.
    return { file, text, configuration: lastGood.get(file) ?? configuration, errors, warnings };
  }

  async function withBaseline(found: ConfigurationFile): Promise<ConfigurationFile> {
    const path = found.configuration.baseline;
    if (path === undefined) return found;
    const file = resolvePlace(folderOf(found.file) ?? found.file, path);
    baselines.set(found.file, file);
    const source = await files.read(file);
    if (source.kind === 'text') return { ...found, baseline: parseBaseline(file, source.text) };
    return { ...found, baseline: { file, problem: 'cannot be read', reason: source.reason } };
  }

  const unreadable = (file: string, reason: string): ConfigurationFile => ({
    file,
    text: '',
    configuration: emptyConfiguration,
    errors: [],
    warnings: [],
    unreadable: reason,
  });

  function at(file: string): Promise<ConfigurationFile | undefined> {
    return getOrCreate(known, file, () => load(file));
  }

  return {
    named: async (file) => (await at(file)) ?? unreadable(file, 'does not exist'),
    async nearest(folder) {
      for (const each of await around(folder)) {
        const found = await at(placeIn(each, configurationName));
        if (found) return found;
      }
      return undefined;
    },
    reload(file) {
      known.delete(file);
      return at(file);
    },
    affectedBy: (file) =>
      nameOf(file) === configurationName ? [file] : [...baselines.keys()].filter((each) => baselines.get(each) === file),
    below: (folder) => [...known.keys()].filter((file) => [file, baselines.get(file) ?? file].some((each) => pathWithin(folder, each))),
    forget: () => known.clear(),
  };
}
