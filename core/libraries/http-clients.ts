/** HTTP client functions whose requests may have side effects. */
import type { LibraryFunctionTable, Packages } from './library';

export const functions: LibraryFunctionTable = [
  ['Req', 'asks another system', 'request post put patch delete'],
  ['HTTPoison', 'asks another system', 'request post put patch delete'],
  ['HTTPotion', 'asks another system', 'request post put patch delete'],
  ['Tesla', 'asks another system', 'request post put patch delete'],
  ['Mojito', 'asks another system', 'request post put patch delete'],
  [':hackney', 'asks another system', 'request post put patch delete'],
  ['Finch', 'asks another system', 'request'],
  [':httpc', 'asks another system', 'request'],
  ['Mint.HTTP', 'asks another system', 'request'],
];

export const packages: Packages = { req: { requirement: '~> 0.5' } };

/** Matches the functions that open a connection for the calling process to keep, or that only such an owner calls. */
export const connectionFunctionPattern =
  /^(?:(?::gen_tcp|:ssl)\.connect|:gun\.open|Mint\.HTTP[12]?\.(?:connect|close)|AMQP\.Connection\.open|(?:Postgrex|MyXQL|Redix)\.start_link)$/;
