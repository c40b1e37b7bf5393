/** Projects of files that a test has parsed already. */
import { noSources } from '../../core/analysis/sources/project-sources';
import type { FileFacts } from '../../core/elixir/facts';
import { buildProject } from '../../core/project/build';
import type { ProjectFacts } from '../../core/project/project';

interface Files {
  readonly root?: string;
  /** Those that are not Elixir. */
  readonly texts?: ReadonlyMap<string, string>;
  readonly facts: readonly FileFacts[];
}

export function parsedProject({ root = '', texts = new Map(), facts }: Files): ProjectFacts {
  const byPath = new Map(facts.map((file) => [file.path, file]));
  const sources = noSources((path) => byPath.get(path) as FileFacts).with(new Map(facts.map(({ path, text }) => [path, text])));
  return buildProject({ root, texts, sources });
}
