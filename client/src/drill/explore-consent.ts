/** An exploring drill makes calls that the user did not write, so the user must confirm each function, once per project. */
import { type CancellationToken, type Memento, window, workspace } from 'vscode';
import type { Invocation, LabCli } from '../lab/cli';
import { describeUnconfirmedFunctions } from './survey';

/** `invocation` is the run that would explore. Returns whether it may start, or why its functions could not be listed. */
export type ConfirmCalls = (invocation: Invocation, token: CancellationToken) => Promise<boolean | { readonly error: string }>;

export function createExploreConsent(state: Memento, cli: LabCli): ConfirmCalls {
  return async (invocation, token) => {
    const survey = await cli.survey(invocation, token);
    if (token.isCancellationRequested) return false;
    if ('error' in survey) return survey;
    const key = `explore.confirmed:${invocation.cwd}`;
    const confirmed = state.get<readonly string[]>(key, []);
    const listing = describeUnconfirmedFunctions(survey, confirmed);
    if (!listing) return true;
    const detail = [
      listing.brief,
      'A fence stops new connections, programs and writes outside the project’s copy, but not a NIF, or a connection or file that is open. To remove a function, add it to the setting netsplit.drill.exploreWithout.',
      `You are asked once for each function in ${invocation.cwd}.`,
    ].join('\n\n');
    const choices = ['Explore', ...(listing.brief === listing.whole ? [] : ['Cancel and List All'])];
    const choice = await window.showWarningMessage('Call these functions of your application?', { modal: true, detail }, ...choices);
    if (choice === 'Explore') await state.update(key, [...new Set([...confirmed, ...survey.functions])]);
    else if (choice) await window.showTextDocument(await workspace.openTextDocument({ content: listing.whole, language: 'plaintext' }));
    return choice === 'Explore' && !token.isCancellationRequested;
  };
}
