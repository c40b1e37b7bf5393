/** Builds the command that shows a finding on real nodes: the equivalent of the editor's *Run this on real nodes*. */
import { shellQuote } from '../terminal/text';
import { type Report, type ReportedFinding, regionOf } from './report';

/** The rule whose bug no plain drill meets, so that reports print its command. */
export const secondNodeRule = 'state-on-one-node';

export const drillCommandAt = (path: string, line: number): string =>
  `netsplit drill --finding${path.startsWith('-') ? '=' : ' '}${shellQuote(`${path}:${line}`)}`;

export const drillCommandsOf = (report: Report, path: string, { rule, range }: ReportedFinding): readonly string[] =>
  rule.id === secondNodeRule ? [drillCommandAt(path, regionOf(report, path, range).start.line)] : [];
