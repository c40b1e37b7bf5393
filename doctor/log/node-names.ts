/** The parts of a node name, and what kind of host it has. */

export const nonDistributedName = 'nonode@nohost';

export const baseOf = (node = ''): string => node.split('@')[0] ?? '';

export const hostOf = (node = ''): string | undefined => (node.includes('@') ? node.slice(node.indexOf('@') + 1) : undefined);

export const isIpv4 = (host = ''): boolean => /^\d{1,3}(?:\.\d{1,3}){3}$/.test(host);

export const isIpv6 = (host = ''): boolean => /^[\da-f]{0,4}:[\da-f]{0,4}:[\da-f:.]{0,40}(?:%\w+)?$/i.test(host);

export const isAddress = (host = ''): boolean => isIpv4(host) || isIpv6(host);

/** The names that `bin/app remote` and `rpc`, relx, Distillery and `--remsh` give their own node. */
export const isShell = (node = ''): boolean => /^remsh|^(?:rem|rpc|remote|console|debug)(?:[-_\d]|$)|_(?:remsh|maint)_?/.test(baseOf(node));

export const isLoopback = (host = ''): boolean => host === 'localhost' || host === '::1' || host.startsWith('127.');
