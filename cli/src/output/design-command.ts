/** Builds the `netsplit decide` command for a finding: the equivalent of the editor's *Design this…* action. */
import { designKindOf } from '../../../core/workspace/design';
import type { KindId } from '../../../design/decide/ids';
import { shellQuote } from '../terminal/text';
import type { ReportedFinding } from './report';

export interface DesignCommand {
  readonly kind: KindId;
  readonly name?: string;
  /** The project's path relative to the working directory; absent if they are the same. */
  readonly project?: string;
  /** The command line, quoted for a POSIX shell, to run in the working directory. */
  readonly command: string;
}

export function designCommandOf(finding: ReportedFinding): DesignCommand | undefined {
  const kind = designKindOf(finding);
  if (kind === undefined) return undefined;
  const { name, project = '.' } = finding.designSubject ?? {};
  const flags = { kind, ...(name && { name }), ...(project !== '.' && { project }) };
  // A value that begins with a dash would be read as the next flag.
  const words = Object.entries(flags).map(([flag, value]) => `--${flag}${value.startsWith('-') ? '=' : ' '}${shellQuote(value)}`);
  return { ...flags, command: `netsplit decide ${words.join(' ')}` };
}
