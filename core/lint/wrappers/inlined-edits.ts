/**
 * Builds edits for a finding that involves a wrapper. Edits work on source text, so the rule is given a text with the wrappers inlined, and
 * its edits are mapped back. This needs extra parsing, so it happens only when edits are requested.
 */

import { inlineWrappersIn } from '../../analysis/solver/operations';
import type { Sources } from '../../analysis/sources/source-file';
import type { Code } from '../../analysis/summaries/project-code';
import type { Wrapper } from '../../analysis/summaries/wrappers';
import { type FileFacts, findFunction, findModule } from '../../elixir/facts';
import { splitName } from '../../libraries/functions';
import type { Range } from '../../text/positions';
import type { NoEditReason, SuggestedEdit, Suggestion } from '../rule';
import { callSiteOf, type WrapperDefinition } from './call-site';
import { mapEdits } from './map-edits';
import { inlineText, type SourceMap, toInlined, toOriginalPlace } from './source-map';

/** The maximum number of inlining passes. Each pass inlines the outermost wrapper calls. */
const maxInliningPasses = 4;

export interface InlinedSourceText {
  readonly text: string;
  placeOf(written: Range): Range | undefined;
  /** Maps the place of a conflict or a reason back to the original source. */
  placeBack<Remark extends NoEditReason>(remark: Remark): Remark;
  /** Maps a suggestion back to the original source. Returns an empty list if that is impossible. */
  mapBack(suggestion: Suggestion): readonly Suggestion[];
}

/** The definition of a wrapper that `file` calls. */
export function wrapperDefinitionOf(
  { name: fullName, parameters }: Wrapper,
  file: FileFacts,
  code: Code | undefined,
): WrapperDefinition | undefined {
  const { module, name } = splitName(fullName);
  const path = findModule(file, module) ? undefined : code?.functionsNamed(fullName)[0]?.path;
  const home = path === undefined ? file : code?.factsAt(path);
  const owner = home && findModule(home, module);
  const def = owner && findFunction(owner, name, parameters.length);
  return def && { home, def };
}

/** Inlines the file's wrapper calls as text. Returns undefined if none can be inlined. */
export function inlinedSourceTextOf(
  written: FileFacts,
  code: Code | undefined,
  sources: Pick<Sources, 'of'>,
): InlinedSourceText | undefined {
  const parse = (text: string): FileFacts => sources.of(written.path, text).facts();
  const maps: SourceMap[] = [];
  let file = written;
  while (maps.length < maxInliningPasses && !file.broken) {
    const sites = inlineWrappersIn(file, code).expansions.flatMap(({ call, path: [wrapper] }) => {
      const helper = wrapper && wrapperDefinitionOf(wrapper, file, code);
      return (helper && callSiteOf(file, call, helper)) ?? [];
    });
    const map = inlineText(file, sites);
    if (map.mappings.length === 0) break;
    maps.push(map);
    file = parse(map.text);
  }
  if (maps.length === 0 || file.broken) return undefined;
  const placeBack = <Remark extends NoEditReason>(remark: Remark): Remark =>
    remark.range && (remark.path ?? written.path) === written.path
      ? { ...remark, range: maps.reduceRight((range, map) => toOriginalPlace(map, range), remark.range) }
      : remark;
  return {
    text: file.text,
    placeOf: (range) => maps.reduce<Range | undefined>((at, map) => at && toInlined(map, at), range),
    placeBack,
    mapBack(suggestion) {
      const edits = maps.reduceRight<readonly SuggestedEdit[] | undefined>(
        (all, map) => all && mapEdits(map, all, parse),
        suggestion.edits,
      );
      const conflicts = suggestion.conflicts?.map(placeBack);
      return edits ? [{ ...suggestion, edits, ...(conflicts && { conflicts }) }] : [];
    },
  };
}
