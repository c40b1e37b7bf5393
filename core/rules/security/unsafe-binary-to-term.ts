import { originsOf } from '../../analysis/values/origins';
import { callsTo, collect, type FileFacts, onceFor } from '../../elixir/facts';
import { arrowValuesOf, type Expr, isAtom } from '../../elixir/ir';
import { decoder } from '../../libraries/phoenix';
import type { Rule } from '../../lint/rule';
import { exchangesNodeNames } from './analysis/node-names';
import { type InputSourceKind, untrustedSource } from './analysis/untrusted';

export default {
  id: 'unsafe-binary-to-term',
  summary: 'Unsafe deserialization: untrusted data is decoded with `binary_to_term`, which can create atoms and functions.',
  category: 'security',
  severity: 'error',
  reportsAtOrigin: true,
  whyNoEdit: 'Safe decoding rejects functions and unknown atoms, so senders and stored data may have to change first.',
  triggers: { calls: [':erlang.binary_to_term'] },

  *check(file, context) {
    for (const call of callsTo(file, [':erlang.binary_to_term/1', ':erlang.binary_to_term/2'])) {
      const [bytes, options] = call.args;
      const isSafe = options?.kind === 'list' && options.items.some((item) => isAtom(item, 'safe'));
      const source = bytes && untrustedSource(file, bytes, context.project?.code);
      if (!source || (source.found === 'signed' && isSafe) || (source.found === 'socket' && isClient(file))) continue;
      const hasNewAtoms = !isSafe && source.found !== 'request' && exchangesNodeNames(file, context.project?.code);
      yield {
        range: call.callee,
        message: messageFor(source.found === 'datagram' ? 'socket' : source.found, isSafe, hasNewAtoms),
        ...(isSafe && { severity: executedOriginsIn(file).has(call) ? 'warning' : 'info' }),
        ...((source.found === 'signed' || source.found === 'queue') && { severity: 'info' as const }),
        related: [{ message: 'The untrusted data enters here.', ...source.at }],
      };
    }
  },
} satisfies Rule;

/** Returns the origins of the values that the file calls or enumerates. A decoded function among them would be executed. */
const executedOriginsIn = onceFor((file: FileFacts): ReadonlySet<Expr> => {
  const run = collect(file.exprs, (e) => {
    if (e.kind === 'apply') return e.fun;
    if (e.kind === 'for') return arrowValuesOf(e);
    return e.kind === 'call' && (e.module === 'Enum' || e.module === 'Stream' || e.name === 'apply') ? e.args.slice(0, 1) : [];
  });
  return new Set(run.flatMap((e) => originsOf(file, e).flatMap((origin) => ('at' in origin ? origin.at : []))));
});

/**
 * Whether the file connects TCP or TLS sockets, and neither accepts any nor opens a UDP socket. Replies from a server that the code chose
 * are trusted.
 */
const isClient = (file: FileFacts): boolean =>
  callsTo(file, [':gen_tcp.connect', ':ssl.connect']).length > 0 &&
  callsTo(file, [':gen_tcp.accept', ':ssl.handshake', ':gen_udp.open']).length === 0;

function messageFor(from: InputSourceKind, isSafe: boolean, hasNewAtoms: boolean): string {
  if (hasNewAtoms && from !== 'signed')
    return `Unsafe deserialization: ${from} data can exhaust the atom table or carry code. Send node names as strings, then decode with \`[:safe]\`.`;
  if (from === 'signed')
    return `Unsafe deserialization of signed data: anyone who obtains the key can run code here. Use \`${decoder}/2\`.`;
  return isSafe
    ? `Unsafe deserialization: \`[:safe]\` still decodes functions from the ${from}, which can run code. Use \`${decoder}/2\`.`
    : `Unsafe deserialization: ${from} data can exhaust the atom table or carry code. Use \`${decoder}/2\` with \`[:safe]\`.`;
}
