/** The first line of a generated start script or manifest. Its checksum tells the wizard's own output from a file that a user has edited. */
import type { Platform } from '../../decide/questions';
import { checksum } from '../defined';

export function stamped(text: string, platform: Platform): string {
  return `# Written by Netsplit for ${platform} (${(checksum(text) >>> 0).toString(36)}). Once you edit it, Netsplit leaves it alone.\n${text}`;
}

export function stampedPlatformOf(text: string): Platform | undefined {
  return /^# Written by Netsplit for (kubernetes|fly|hosts) /m.exec(text)?.[1] as Platform | undefined;
}

export function isUnedited(written: string): boolean {
  const text = written.replaceAll('\r\n', '\n');
  const platform = stampedPlatformOf(text);
  return platform !== undefined && text === stamped(text.slice(text.indexOf('\n') + 1), platform);
}
