/** All that one file can learn of the others is an answer to one of these. They have names, so that a later run can ask a changed file again. */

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
