/** Builds the command that shows a finding on real nodes: the equivalent of the editor's *Run this on real nodes*. */
import { shellQuote } from '../terminal/text';

/** The rule whose bug no plain drill meets, so that reports print its command. */
export const secondNodeRule = 'state-on-one-node';

export const drillCommandAt = (path: string, line: number): string =>
  `netsplit drill --finding${path.startsWith('-') ? '=' : ' '}${shellQuote(`${path}:${line}`)}`;
