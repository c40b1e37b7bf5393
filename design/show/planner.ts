/** What the editor asks the language server, because it reads a project's Elixir. No answer depends on an earlier one. */
import { knownNamesIn } from '../code/known-names';
import { snippetOffers } from '../code/snippet-needs';
import type { ProjectFacts } from '../code/types';
import { decide } from '../decide/decide';
import type { Situation } from '../decide/types';
import { codeForSelection } from './report';
import { planSaveOne } from './saved';

export const planner = {
  code: (situation: Situation, project: ProjectFacts) => codeForSelection(decide(situation), project),
  save: planSaveOne,
  offers: snippetOffers,
  names: knownNamesIn,
};

export interface ProjectQuery {
  readonly uri: string;
  /** `whole` reads the deployment and all modules too. The others are quick enough to run while the user types. */
  readonly scope: 'whole' | 'migrations' | 'settings';
  /** The documents with unsaved changes, by URI. The server does not have those of other languages. */
  readonly unsaved: ReadonlyMap<string, string>;
}

export type Planner = typeof planner & { project(query: ProjectQuery): Promise<ProjectFacts> };
