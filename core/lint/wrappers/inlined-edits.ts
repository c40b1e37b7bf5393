/**
 * Edits for a finding behind a wrapper. Edit builders read and write text, so they are given a text in which the wrappers are written out,
 * and their edits are mapped back. This costs a parse, and happens only when edits are asked for.
 */

import { operationsIn } from '../../analysis/solver/operations';
import type { Sources } from '../../analysis/sources/source-file';
import type { Code } from '../../analysis/summaries/project-code';
import type { Wrapper } from '../../analysis/summaries/wrappers';
import { type FileFacts, findFunction, findModule } from '../../elixir/facts';
import { splitName } from '../../libraries/functions';
import type { Range } from '../../text/positions';
import type { SuggestedEdit, Suggestion } from '../rule';
import { callSiteOf, type Helper } from './call-site';
import { mapEdits } from './map-edits';
import { inlineText, type SourceMap, toInlined } from './source-map';

/** Each level writes out the outermost calls. */
const maxLevels = 4;

export interface InlinedFile {
  readonly text: string;
  placeOf(written: Range): Range | undefined;
  /** Returns the suggestion for the written text, or an empty list if it cannot be made there. */
  mapBack(suggestion: Suggestion): readonly Suggestion[];
}

/** The definition of a wrapper that `file` calls. */
export function helperOf({ name: fullName, parameters }: Wrapper, file: FileFacts, code: Code | undefined): Helper | undefined {
  const { module, name } = splitName(fullName);
  const path = findModule(file, module) ? undefined : code?.functionsNamed(fullName)[0]?.path;
  const home = path === undefined ? file : code?.factsAt(path);
  const owner = home && findModule(home, module);
  const def = owner && findFunction(owner, name, parameters.length);
  return def && { home, def };
}

/** Undefined if no call can be written out. */
export function inlinedFileOf(written: FileFacts, code: Code | undefined, sources: Pick<Sources, 'of'>): InlinedFile | undefined {
  const parse = (text: string): FileFacts => sources.of(written.path, text).facts();
  const maps: SourceMap[] = [];
  let file = written;
  while (maps.length < maxLevels && !file.broken) {
    const sites = operationsIn(file, code).expansions.flatMap(({ call, path: [wrapper] }) => {
      const helper = wrapper && helperOf(wrapper, file, code);
      return (helper && callSiteOf(file, call, helper)) ?? [];
    });
    const map = inlineText(file, sites);
    if (map.mappings.length === 0) break;
    maps.push(map);
    file = parse(map.text);
  }
  if (maps.length === 0 || file.broken) return undefined;
  return {
    text: file.text,
    placeOf: (range) => maps.reduce<Range | undefined>((at, map) => at && toInlined(map, at), range),
    mapBack(suggestion) {
      const edits = maps.reduceRight<readonly SuggestedEdit[] | undefined>(
        (all, map) => all && mapEdits(map, all, parse),
        suggestion.edits,
      );
      return edits ? [{ ...suggestion, edits }] : [];
    },
  };
}
