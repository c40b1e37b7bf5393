/**
 * The registry of questions and searches, through which all cross-file reads go. They are named so that a later run can repeat them on a
 * changed file and check its cached results.
 */

import type { Question, Search } from './source-file';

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
