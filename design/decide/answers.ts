/** Parses a design's answers, in either file format, into situations. */
import { migrate } from './format1/migrate';
import { entryOf, type Format1, readFormat1 } from './format1/read';
import { isMapping, type NumberSource, readSituation, type SituationError } from './situation';
import { isBlank, numberIn } from './spelling';
import type { Situation } from './types';

export interface ParsedAnswers {
  /** A single situation for format 2; one per data class for format 1. */
  readonly situations: readonly Situation[];
  /** Set for format 1. */
  readonly design?: Format1;
  readonly errors: readonly SituationError[];
}

/** If `version` is missing, infers the format from the keys. */
export function readAnswers(input: unknown, sourceOf?: NumberSource): ParsedAnswers {
  const mapping = isMapping(input) ? input : {};
  const [key = '', version] = entryOf(mapping, 'version') ?? [];
  const looksOld = !entryOf(mapping, 'kind') && (entryOf(mapping, 'cluster') ?? entryOf(mapping, 'classes')) !== undefined;
  if (isBlank(version) ? looksOld : numberIn(version) === 1) {
    const { design, errors } = readFormat1(mapping, sourceOf);
    return { situations: migrate(design), design, errors };
  }
  // For an unknown version, report only the version: errors about its other keys would be meaningless.
  const isKnown = isBlank(version) || numberIn(version) === 2;
  const { situation, errors } = readSituation(isKnown ? input : { [key]: version }, sourceOf);
  return { situations: [situation], errors };
}
