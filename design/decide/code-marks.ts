/**
 * How a step refers to the generated code, which a design may lack. A phrase that depends on that has both wordings, as in
 * `{the generated|your}`. A function or attribute in backticks without a module belongs to the generated module, as in ExDoc.
 * A step ends in `{setup}` if the generated code carries it out, or the list “Before you deploy” repeats it.
 * The text before `{tree}` is carried out by starting the children in the supervision tree.
 */
const wordingsPattern = /\{([a-z, ]+)\|([a-z ]*)\}/g;
const setupMark = '{setup}';
const marksPattern = /\{(?:setup|tree)\}/g;
const ownNamePattern = /`(?:[a-z_]+[?!]?(?:\/\d|\([a-z_, ]*\))|@\w+)`/g;

export const forGeneratedCode = (step: string): string => step.replace(wordingsPattern, '$1').replace(marksPattern, '');

export const forOwnCode = (step: string): string => step.replace(wordingsPattern, '$2').replace(marksPattern, '');

/** Returns the part of a step that the generated code leaves to the user, which may be empty. */
export function remainderOf(step: string, isSupervised: boolean): string {
  return step.endsWith(setupMark) ? '' : forGeneratedCode(isSupervised ? step.replace(/^.*\{tree\} ?/, '') : step);
}

/** The functions and attributes of the generated module that the texts name, in backticks. */
export const ownNamesIn = (texts: readonly string[]): readonly string[] => [...new Set(texts.join(' ').match(ownNamePattern))];

/** Takes the texts of an option as they are written. */
export function referToCode(texts: readonly string[]): boolean {
  return ownNamesIn(texts).length > 0 || texts.some((text) => text.search(wordingsPattern) >= 0);
}
