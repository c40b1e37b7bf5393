/** The script that `netsplit doctor --probe` prints. */
import script from './probe.exs';

/** A checkout on Windows may have given it CRLF. */
export const probeScript: string = script.replaceAll('\r\n', '\n');
