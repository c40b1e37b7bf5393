/** Whether a node gets a variable that the generated settings read. */
import type { Subject } from './types';

export const isSupplied = ({ node }: Subject, variable: string): boolean => node.variables.some(([name]) => name === variable);

/** What stops the boot counts as missing even if a secret store may have it: an earlier run may have added it a minute ago. */
export const isInNoFile = (subject: Subject, variable: string): boolean =>
  !isSupplied(subject, variable) && (subject.node.isComplete || !subject.mentioned.includes(variable));

/** No secret store has a variable that this change adds, so only a file can supply it. */
export const isIntroduced = (subject: Subject, variable: string): boolean =>
  subject.needs.newVariables.includes(variable) && !isSupplied(subject, variable) && !subject.mentioned.includes(variable);

export const isMissing = (subject: Subject, variable: string): boolean =>
  isIntroduced(subject, variable) || (subject.node.isComplete && !isSupplied(subject, variable));
