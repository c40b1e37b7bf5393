/** Converts a diagnostic, a suspicion, or a race or drill failure shown in a panel, into the input of an investigation prompt. */

import type { Diagnostic, Uri } from 'vscode';
import { callName } from '../../../core/lab/race-calls';
import { errorsFirst } from '../../../core/picture/page';
import type { Place } from '../../../core/picture/types';
import type { StepView } from '../../../core/picture/view';
import type { ShownDrill } from '../../webview/drill/messages';
import type { ShownRace } from '../../webview/race/messages';
import type { Suspicion } from '../suspicions/input';

/** `uri` is that of the file or, with `path`, of the folder that `path` is relative to. `line` counts from 1. */
export interface EvidencePlace {
  readonly uri: string;
  readonly path?: string;
  readonly line: number;
}

/** One line of evidence. */
export interface Evidence {
  readonly text: string;
  readonly place?: EvidencePlace;
}

export interface InvestigationSubject {
  readonly rule: string;
  /** Whether a race or drill reproduced the problem. False for a static finding of `check`. */
  readonly isReproduced: boolean;
  /** The finding itself comes first. */
  readonly evidence: readonly Evidence[];
}

export const ruleOf = ({ code }: Diagnostic): string => String(typeof code === 'object' ? code.value : code);

export function subjectOfDiagnostic(uri: Uri, diagnostic: Diagnostic): InvestigationSubject {
  const { message, range, source, relatedInformation = [] } = diagnostic;
  const rule = ruleOf(diagnostic);
  const evidence = [{ message: `[${rule}] ${message}`, location: { uri, range } }, ...relatedInformation].map(({ message, location }) => ({
    text: message,
    place: { uri: location.uri.toString(), line: location.range.start.line + 1 },
  }));
  return { rule, isReproduced: source !== 'netsplit', evidence };
}

/** Stands for the rule of a subject that an assistant suspects. */
export const suspicionRule = 'suspicion';

export function subjectOfSuspicion(uri: string, { line, title, steps, fix }: Suspicion): InvestigationSubject {
  const evidence = [{ text: title, place: { uri, line } }, { text: `Steps: ${steps}` }, { text: `Suggested fix: ${fix}` }];
  return { rule: suspicionRule, isReproduced: false, evidence };
}

const evidenceFactoryFor =
  (root: string) =>
  (text: string, { path, line = 1 }: Partial<Place> = {}): Evidence =>
    path === undefined ? { text } : { text, place: { uri: root, path, line } };

export function subjectsOfRace({ root, scenario, failure, isTwoNodes }: ShownRace): readonly InvestigationSubject[] {
  if (!failure) return [];
  const at = evidenceFactoryFor(root);
  const { rule, message, calls, steps, isRetry, store, differences, confirms = [], sameCause = [] } = failure;
  const actorOf = ({ node, side = 'a' }: StepView) => (isTwoNodes ? `node ${node}` : callName(side, isRetry));
  const evidence = [
    at(`[${rule}] ${message}`, failure),
    at(`${isTwoNodes ? 'Test on two nodes' : 'Race'}: ${scenario.name}`, scenario),
    ...(isTwoNodes ? [] : (['a', 'b'] as const).map((side) => at(`${callName(side, isRetry)}: ${calls?.[side]}`))),
    ...(store ? [at(`Store: ${store.name}`, store.declared)] : []),
    ...steps.map((step, index) => at(`${index + 1}. ${step.isRestart ? '' : `${actorOf(step)}: `}${step.label}`, step)),
    ...differences.map((text) => at(text)),
    ...confirms.map((finding) => at(`Confirms ${finding.rule}`, finding)),
    ...sameCause.map((place) => at('The same cause fails here', place)),
  ];
  return [{ rule, isReproduced: true, evidence }];
}

export function subjectsOfDrill({ root, picture }: ShownDrill): readonly InvestigationSubject[] {
  const at = evidenceFactoryFor(root);
  const deploy = picture.from === undefined ? '' : `, deployed from ${picture.from}`;
  return errorsFirst(picture).map(({ rule, message, place, scenario, steps, details, possibleCauses = [] }) => ({
    rule,
    isReproduced: true,
    evidence: [
      at(`[${rule}] ${message}`, place),
      at(`Drill: ${picture.name}; scenario ${scenario} on ${picture.nodes} nodes${deploy}`, picture.place),
      ...possibleCauses.map((cause) => at(`Possible cause: [${cause.rule}] ${cause.message}`, cause.place)),
      ...steps.map((step) => at(`${(step.at / 1000).toFixed(1)} s ${step.node ? `${step.node}: ` : ''}${step.text}`, step.place)),
      ...details.map((text) => at(text)),
    ],
  }));
}
