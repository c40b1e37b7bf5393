/** Builds project facts from files that a test has already parsed. */
import { emptySources } from '../../core/analysis/sources/project-sources';
import { createExtractor } from '../../core/elixir/extract';
import type { FileFacts } from '../../core/elixir/facts';
import { buildProject } from '../../core/project/build';
import type { ProjectFacts } from '../../core/project/project';

const extract = await createExtractor();

interface Files {
  readonly root?: string;
  /** The texts of other project files, such as manifests, by path. */
  readonly texts?: ReadonlyMap<string, string>;
  readonly facts: readonly FileFacts[];
}

export function parsedProject({ root = '', texts = new Map(), facts }: Files): ProjectFacts {
  const byPath = new Map(facts.map((file) => [file.path, file]));
  const factsOf = (path: string, text: string): FileFacts => {
    const known = byPath.get(path);
    return known?.text === text ? known : extract(path, text);
  };
  const sources = emptySources(factsOf).with(new Map(facts.map(({ path, text }) => [path, text])));
  return buildProject({ root, texts, sources });
}
