/** What the editor asks the language server, because it reads a project's Elixir. No answer depends on an earlier one. */
import type { ChangeOutlook, ReleaseSetup } from '../../core/libraries/release-setup';
import { snippetOffers } from '../code/snippet-needs';
import type { KnownNames } from '../code/snippets';
import type { CodeFile, ProjectFacts } from '../code/types';
import { decide } from '../decide/decide';
import type { Situation } from '../decide/types';
import { codeForSelection } from './report';
import { planSaveOne } from './saved';

export const planner = {
  code: (situation: Situation, project: ProjectFacts) => codeForSelection(decide(situation), project),
  save: planSaveOne,
  offers: snippetOffers,
};

/** The server adds these functions, which read the Mix project in the folder `uri`. */
export type Planner = typeof planner & {
  /** `unsaved` has the documents with unsaved changes, by URI. The server does not have those of other languages. */
  project(uri: string, unsaved: ReadonlyMap<string, string>): Promise<ProjectFacts>;
  /** `open` has the paths of the open documents, whose modules come first, from the last one. */
  names(uri: string | undefined, document: string, project: ProjectFacts | undefined, open: readonly string[]): Promise<KnownNames>;
  /** The deployment, as it would be with these files. */
  setup(uri: string, files: readonly CodeFile[]): Promise<ReleaseSetup | undefined>;
  outlook(uri: string, files: readonly CodeFile[]): Promise<ChangeOutlook | undefined>;
};
