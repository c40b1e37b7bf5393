/** The shell commands that run the probe. They read the script from the variable `PROBE`. */
import type { Platform } from '../core/project/formation/model';

export interface ProbeCommand {
  readonly label: string;
  readonly command: string;
}

/** Returns one command per platform. Uses the placeholder `APP` if the release name is unknown or not safe in a shell. */
export function probeCommands(release: string | undefined): readonly ProbeCommand[] {
  const script = `bin/${release !== undefined && /^\w+$/.test(release) ? release : 'APP'}`;
  return [
    { label: 'On the host', command: `${script} rpc "$PROBE"` },
    { label: 'Kubernetes', command: `kubectl exec POD -- ${script} rpc "$PROBE"` },
    { label: 'Docker', command: `docker exec CONTAINER ${script} rpc "$PROBE"` },
    { label: 'Fly.io', command: `fly ssh console -C "/app/${script} rpc '$PROBE'"` },
  ];
}

/**
 * Prefixes the command with the assignment of `PROBE`, for pasting into a POSIX shell. The command comes last, where its placeholders are
 * easy to edit.
 */
export function withProbeScript(command: string, script: string): string {
  return `PROBE='${script.replaceAll("'", "'\\''")}'\n${command}`;
}

const labelByPlatform: Readonly<Partial<Record<Platform, string>>> = { kubernetes: 'Kubernetes', compose: 'Docker', fly: 'Fly.io' };

/** Returns the platform's command, or else the one for the host. */
export function probeCommandOn(release: string | undefined, platform: Platform | undefined): string {
  const commands = probeCommands(release);
  const chosen = commands.find(({ label }) => platform && label === labelByPlatform[platform]) ?? commands[0];
  return chosen?.command ?? '';
}
