/** The script that `netsplit doctor --probe` prints. */
import script from './probe.exs';

/** Normalizes line endings, since a Windows checkout may have converted them to CRLF. */
export const probeScript: string = script.replaceAll('\r\n', '\n');
