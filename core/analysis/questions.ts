/** All that one file can learn of the others is an answer to one of these. They have names, so that a later run can ask a changed file again. */

import type { Derive, SourceFile, Sources } from './sources';

/** Something that is asked of one file. Its answer is plain data, and depends only on that file and on what its `use`s bring. */
export interface Question {
  readonly name: string;
  ask(source: SourceFile, argument: string): unknown;
}

/** A test that all files are put to. Its arguments are JSON. */
export interface Search<Arguments extends readonly unknown[]> {
  readonly name: string;
  testFor(...given: Arguments): (source: SourceFile) => boolean;
}

const questions = new Map<string, Question>();
const searches = new Map<string, Search<readonly unknown[]>>();

function defined<Kind extends { readonly name: string }>(table: Map<string, Kind>, kind: Kind): void {
  if (table.has(kind.name)) throw new Error(`\`${kind.name}\` is defined twice.`);
  table.set(kind.name, kind);
}

export function defineQuestion(name: string, ask: Question['ask']): Question {
  defined(questions, { name, ask });
  return { name, ask };
}

export function defineSearch<Arguments extends readonly unknown[]>(name: string, testFor: Search<Arguments>['testFor']): Search<Arguments> {
  defined<Search<readonly unknown[]>>(searches, { name, testFor });
  return { name, testFor };
}

export const questionNamed = (name: string): Question | undefined => questions.get(name);

export const searchNamed = (name: string): Search<readonly unknown[]> | undefined => searches.get(name);

export const wholeText = defineQuestion('text', ({ text }) => text);

/** What the files of one project tell a cache, and what they ask of it. */
export interface Recorder {
  /** Says what the project consists of, before anything is asked of it. A cache serves one state of a project: a second call ends its use. */
  attach(sources: Sources, texts: ReadonlyMap<string, string>): void;
  /** Notes that the file at this path, or its absence, was asked a question. */
  note(path: string, question: Question, argument: string): void;
  /** Notes a search. `find` is given the files that have to be tested, where an earlier run knows the others. */
  search(name: string, argument: string, find: (among?: readonly SourceFile[]) => readonly SourceFile[]): readonly SourceFile[];
  /** Notes that the result of `derive` was read. */
  noteDerived(source: SourceFile, derive: Derive<unknown>): void;
  /** What an earlier run derived from the same text, or else what `make` returns. */
  derived(source: SourceFile, derive: Derive<unknown>, make: () => unknown): unknown;
}
