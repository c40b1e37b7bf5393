/**
 * The registry of `FileQuestion`s (queries on one file) and `FileSearch`es (filters over files). They are named so that a later run can
 * repeat them on a changed file, to check whether its cached results are still valid.
 */

import type { Derive, FileQuestion, FileSearch } from './source-file';

const questions = new Map<string, FileQuestion>();
const searches = new Map<string, FileSearch<readonly unknown[]>>();

function registerUnique<Kind extends { readonly name: string }>(table: Map<string, Kind>, kind: Kind): void {
  if (table.has(kind.name)) throw new Error(`\`${kind.name}\` is defined twice.`);
  table.set(kind.name, kind);
}

export function defineQuestion(name: string, ask: FileQuestion['ask']): FileQuestion {
  registerUnique(questions, { name, ask });
  return { name, ask };
}

export function defineSearch<Arguments extends readonly unknown[]>(
  name: string,
  testFor: FileSearch<Arguments>['testFor'],
): FileSearch<Arguments> {
  registerUnique<FileSearch<readonly unknown[]>>(searches, { name, testFor });
  return { name, testFor };
}

const derives: Derive<unknown>[] = [];

/**
 * Lets a later run repeat `derive` on a changed file before any rule has used it. Otherwise the results that read it count as stale. Worth
 * it for a function that a query runs on a large part of a project.
 */
export const registerDerive = (derive: Derive<unknown>): void => void derives.push(derive);

export const registeredDerives = (): readonly Derive<unknown>[] => derives;

export const questionNamed = (name: string): FileQuestion | undefined => questions.get(name);

export const searchNamed = (name: string): FileSearch<readonly unknown[]> | undefined => searches.get(name);

export const wholeTextQuestion = defineQuestion('text', ({ text }) => text);
