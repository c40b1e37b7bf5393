/** What the user lets through the fence, and how a run announces that. */
import { joinWithAnd } from '../../core/text/words';
import { type HostPattern, parseHost } from './hosts';

export interface FenceFlags {
  /** `--allow-host`: what the application may connect to. */
  readonly allowHosts?: readonly string[] | undefined;
  /** `--ignore-host`: what stays blocked without changing a verdict. */
  readonly ignoreHosts?: readonly string[] | undefined;
  /** `--allow-program`: the file names or absolute paths of the programs that the application may start. */
  readonly allowPrograms?: readonly string[] | undefined;
  /** `--allow-write`: the absolute paths outside the project at or below which the application may write. */
  readonly allowWrites?: readonly string[] | undefined;
  /** `--offline`: the nodes are also behind the strict fence. */
  readonly offline?: boolean | undefined;
}

export interface Permissions {
  readonly allowed: readonly HostPattern[];
  readonly ignored: readonly HostPattern[];
  readonly programs: readonly string[];
  readonly folders: readonly string[];
}

export const permissionsOf = ({ allowHosts = [], ignoreHosts = [], allowPrograms = [], allowWrites = [] }: FenceFlags): Permissions => ({
  allowed: allowHosts.map((value) => parseHost('--allow-host', value)),
  ignored: ignoreHosts.map((value) => parseHost('--ignore-host', value)),
  programs: allowPrograms,
  folders: allowWrites,
});

export function describeFence({ offline, allowHosts = [], allowPrograms = [], allowWrites = [] }: FenceFlags, mixEnv: string): string {
  const allowed = [...allowHosts, ...allowPrograms, ...allowWrites];
  const except = allowed.length > 0 ? `, except ${joinWithAnd(allowed)}` : '';
  const sentences = [
    `The fence blocks other ${mixEnv === 'test' ? '' : 'services and '}machines, programs, and writes outside the project${except}.`,
    mixEnv === 'test' && "This machine's services are real.",
    offline && 'After its boot, a node opens no connection and starts no program.',
    `NIFs, compilation${allowPrograms.length > 0 ? ', allowed programs' : ''} and development tools are not fenced.`,
  ];
  return sentences.filter(Boolean).join(' ');
}
