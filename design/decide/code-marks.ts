/**
 * How a step refers to the generated code, which a design may lack. A phrase that depends on that has both wordings, as in
 * `{the generated|your}`. A function or attribute in backticks without a module belongs to the generated module, as in ExDoc.
 * A step ends in `{setup}` if the generated code carries it out, or the list “Before you deploy” repeats it.
 */
const wordingsPattern = /\{([a-z, ]+)\|([a-z ]*)\}/g;
const setupMark = '{setup}';
const ownNamePattern = /`(?:[a-z_]+[?!]?(?:\/\d|\([a-z_, ]*\))|@\w+)`/g;

export const forGeneratedCode = (step: string): string => step.replace(wordingsPattern, '$1').replace(setupMark, '');

export const forOwnCode = (step: string): string => step.replace(wordingsPattern, '$2').replace(setupMark, '');

export const isSetup = (step: string): boolean => step.endsWith(setupMark);

/** The functions and attributes of the generated module that the texts name, in backticks. */
export const ownNamesIn = (texts: readonly string[]): readonly string[] => [...new Set(texts.join(' ').match(ownNamePattern))];

/** Takes the texts of an option as they are written. */
export function referToCode(texts: readonly string[]): boolean {
  return ownNamesIn(texts).length > 0 || texts.some((text) => text.search(wordingsPattern) >= 0);
}
