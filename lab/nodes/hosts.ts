/** Parses the values of `--allow-host` and `--ignore-host`. */
import { isIPv6 } from 'node:net';
import { LabError } from '../error';

/** A lower-case name, an address, or a Unix socket's path. Without a port, it covers every port. */
export interface HostPattern {
  readonly host: string;
  readonly port: number | null;
}

export function parseHost(flag: string, value: string): HostPattern {
  if (/^[/@]./.test(value) || isIPv6(value)) return { host: value, port: null };
  const [, name, address = '', port] = /^(?:(\w[\w.-]*?)\.?|\[(.+)\])(?::(\d{1,5}))?$/.exec(value) ?? [];
  if ((name === undefined && !isIPv6(address)) || Number(port) < 1 || Number(port) > 65_535)
    throw new LabError(
      `\`${flag}\` must be HOST, HOST:PORT or the absolute path of a Unix socket, such as localhost:6379; got \`${value}\`.`,
    );
  return { host: name?.toLowerCase() ?? address, port: port === undefined ? null : Number(port) };
}
