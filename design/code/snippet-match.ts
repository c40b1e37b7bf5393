/**
 * Finds the snippets that a document contains, and the names in their tab stops. The editor reports neither, so this compares lines. A
 * line weighs less the more snippets have it, and part of a snippet may have been edited.
 */

import { countsOf, getOrCreate } from '../../core/text/collections';
import { withSampleNames } from './snippet-names';
import type { Snippet } from './snippets';
import { factsIn } from './syntax';

export interface SnippetMatch {
  readonly snippet: Snippet;
  /** The zero-based line on which it starts. An estimate, if lines were added or removed. */
  readonly line: number;
  /** The text of each tab stop, by its sample name. `withOwnModule` adds the snippet's module. */
  readonly names: ReadonlyMap<string, string>;
  /** The offset of a line of its first module. */
  readonly anchor: number;
}

/** The share of a snippet's weight that must be unchanged. */
const minShare = 0.6;

/** Shorter lines, such as `end`, identify nothing. */
const minLineLength = 10;

interface Line {
  readonly index: number;
  /** With the sample names, and indented. */
  readonly text: string;
  /** The text around the tab stops. */
  readonly literals: readonly string[];
  /** The sample name of each tab stop. */
  readonly stops: readonly string[];
}

interface WeightedLine extends Line {
  readonly weight: number;
  /** Comments and documentation count for a match, but not against it. */
  readonly isProse: boolean;
}

/** The sample name of the module that a snippet defines, or is inserted into. */
export const ownModuleOf = ({ setup }: Snippet): string => setup?.module ?? 'MyApp.Thing';

/** The snippet's code with the sample names. */
export function sampleOf(snippet: Snippet): string {
  return linesOf(snippet)
    .map(({ text }) => text)
    .join('\n');
}

const normalized = (line: string): string => line.trim().replace(/,$/, '');

function linesOf(snippet: Snippet): readonly Line[] {
  const samples = new Map<string, string>();
  const body = withSampleNames(snippet.body.join('\n')).replace(/\$\{RELATIVE_FILEPATH.*?\/g\}/g, ownModuleOf(snippet));
  return body.split('\n').map((source, index) => {
    const stops: string[] = [];
    const marked = source.replace(
      /\\(.)|\$0|\$\{(\d+)(?::([^}]{0,500})|\|([^,|}]{0,100})[,|][^}]{0,500})?\}/g,
      (_all, escaped = '', stop, sample, choice) => {
        if (stop === undefined) return escaped;
        if (!samples.has(stop)) samples.set(stop, sample ?? choice);
        stops.push(samples.get(stop) ?? '');
        return '\0';
      },
    );
    const text = marked
      .split('\0')
      .map((literal, at) => literal + (stops[at] ?? ''))
      .join('');
    return { index, text, literals: normalized(marked).split('\0'), stops };
  });
}

const weighed = new WeakMap<readonly Snippet[], ReadonlyMap<Snippet, readonly WeightedLine[]>>();

function weigh(snippets: readonly Snippet[]): ReadonlyMap<Snippet, readonly WeightedLine[]> {
  const keyOf = ({ literals }: Line) => literals.join('');
  const all = snippets.map((snippet) => ({ snippet, lines: linesOf(snippet) }));
  const counts = countsOf(all.flatMap(({ lines }) => [...new Set(lines.map(keyOf))]));
  return new Map(
    all.map(({ snippet, lines }) => {
      let isInDoc = false;
      const weighted = lines.map((line) => {
        if (line.text.endsWith('"""')) isInDoc = line.text.endsWith('doc """');
        return { ...line, weight: 1 / (counts.get(keyOf(line)) ?? 1), isProse: isInDoc || /^\s*(?:#|@doc )/.test(line.text) };
      });
      // Lines with tab stops are slow to find, so they come last: by then most snippets are ruled out.
      weighted.sort((a, b) => Math.sign(a.stops.length) - Math.sign(b.stops.length) || b.weight - a.weight);
      return [snippet, weighted.filter((line) => keyOf(line).length >= (line.stops.length > 0 ? minLineLength / 2 : minLineLength))];
    }),
  );
}

/** Returns the text of the line's tab stops, or undefined if `text` is another line. */
function valuesIn(text: string, { literals }: Line): readonly string[] | undefined {
  const [first = '', last = ''] = [literals[0], literals.at(-1)];
  if (!text.startsWith(first) || !text.endsWith(last)) return undefined;
  const values: string[] = [];
  let from = first.length;
  for (const [index, literal] of literals.slice(1).entries()) {
    const at = index === literals.length - 2 ? text.length - last.length : text.indexOf(literal, from);
    if (at < from) return undefined;
    values.push(text.slice(from, at));
    from = at + literal.length;
  }
  return values;
}

/** The lines of a document that no snippet has claimed yet. */
class UnclaimedLines {
  private readonly byText: Map<string, number[]>;
  private readonly texts: readonly string[];

  constructor(lines: readonly string[]) {
    this.byText = Map.groupBy(lines.keys(), (index) => normalized(lines[index] ?? ''));
    this.texts = [...this.byText.keys()];
  }

  placesOf(line: Line): readonly number[] {
    if (line.stops.length === 0) return this.byText.get(line.literals[0] ?? '') ?? [];
    const [first = ''] = line.literals;
    return this.texts.filter((text) => text.startsWith(first) && valuesIn(text, line)).flatMap((text) => this.byText.get(text) ?? []);
  }

  claim(text: string, place: number): void {
    this.byText.set(text, this.byText.get(text)?.filter((other) => other !== place) ?? []);
  }
}

/** The weight that is present less the weight that is missing, or 0 if too much is missing. */
function scoreOf(lines: readonly WeightedLine[], document: UnclaimedLines): number {
  let total = lines.reduce((sum, { weight }) => sum + weight, 0);
  let [present, missing, count, hasCode] = [0, 0, 0, false];
  for (const line of lines) {
    if (document.placesOf(line).length > 0) {
      present += line.weight;
      count++;
      hasCode ||= !line.isProse;
    } else if (line.isProse) total -= line.weight;
    else missing += line.weight;
    if (missing > (1 - minShare) * total) return 0;
  }
  return count > 1 && hasCode ? present - missing : 0;
}

/** The first two `defmodule` lines. */
function headsOf(lines: readonly Line[]): readonly Line[] {
  return lines
    .filter(({ text }) => /^\s*defmodule /.test(text))
    .sort((a, b) => a.index - b.index)
    .slice(0, 2);
}

/** Locates the rarest line of the snippet's first module, and from it the snippet's start. */
function anchorOf(lines: readonly WeightedLine[], document: UnclaimedLines): { readonly anchor: number; readonly start: number } {
  const [head, next] = headsOf(lines);
  const rarest = lines.find((line) => line !== head && line.index < (next?.index ?? Infinity) && document.placesOf(line).length > 0);
  const anchor = rarest ? Math.min(...document.placesOf(rarest)) : 0;
  return { anchor, start: anchor - (rarest?.index ?? 0) };
}

/** Returns the snippets in `text` that pass `accepts`, from top to bottom. A snippet that is part of another is not listed. */
export function snippetsIn(snippets: readonly Snippet[], text: string, accepts: (snippet: Snippet) => boolean): readonly SnippetMatch[] {
  const all = getOrCreate(weighed, snippets, () => weigh(snippets));
  const texts = text.split('\n');
  const document = new UnclaimedLines(texts);
  const matches: SnippetMatch[] = [];
  let candidates = [...all].map(([snippet, lines]) => ({ snippet, lines }));
  for (;;) {
    candidates = candidates
      .map((one) => ({ ...one, score: scoreOf(one.lines, document) }))
      .filter(({ score, snippet }) => score > 0 && accepts(snippet))
      // Some snippets have the same modules in another order.
      .sort((a, b) => Math.round((b.score - a.score) * 1000) || anchorOf(a.lines, document).start - anchorOf(b.lines, document).start);
    const [best] = candidates;
    if (!best) return matches.sort((a, b) => a.line - b.line);
    matches.push(claim(best.snippet, best.lines, document, texts));
  }
}

/** Takes a snippet's lines from the document, and reads its names from them. */
function claim(snippet: Snippet, lines: readonly WeightedLine[], document: UnclaimedLines, texts: readonly string[]): SnippetMatch {
  const { anchor, start } = anchorOf(lines, document);
  const names = new Map<string, string>();
  for (const line of lines) {
    const distance = (place: number) => Math.abs(place - start - line.index);
    const [place] = [...document.placesOf(line)].sort((a, b) => distance(a) - distance(b));
    if (place === undefined) continue;
    const text = normalized(texts[place] ?? '');
    document.claim(text, place);
    const values = line.isProse ? [] : (valuesIn(text, line) ?? []);
    for (const [at, stop] of line.stops.entries()) if (values[at] && !names.has(stop)) names.set(stop, values[at]);
  }
  return { snippet, line: Math.max(0, start), names, anchor: [...texts.slice(0, anchor), ''].join('\n').length };
}

/** Adds the name of the module that the snippet defines, or is in. It is absent while that has no valid name. */
export function withOwnModule(match: SnippetMatch, text: string): SnippetMatch {
  const [own, names] = [ownModuleOf(match.snippet), new Map(match.names)];
  const [head] = headsOf(linesOf(match.snippet));
  const around = factsIn(text).modules.findLast(({ range }) => range.start < match.anchor && match.anchor < range.end)?.name ?? '';
  const suffix = head?.literals.at(-1)?.replace(/ do$/, '') ?? '';
  // A new file without a name gives `Untitled1`.
  const isNamed = /^(?!Untitled\d)[A-Z]\w*(?:\.[A-Z]\w*)*$/.test(around) && around.endsWith(suffix);
  if (isNamed) names.set(own, around.slice(0, around.length - suffix.length));
  else if (head) names.delete(own);
  return { ...match, names };
}
