/** Taint analysis for data from outside the cluster: sockets, requests and queues. */

import { defineFlow, type FlowSource } from '../../../analysis/solver/flow';
import type { Code } from '../../../analysis/summaries/project-code';
import { behaviourFromParameter } from '../../../analysis/summaries/summary';
import { parameterAt } from '../../../analysis/values/flow/backward';
import { type Selectors, withPath } from '../../../analysis/values/flow/parts';
import { callsTo, type FileFacts, type FunctionClause, onceFor, parentOf } from '../../../elixir/facts';
import { calledName, children, type Expr, isVariable, keywordValue } from '../../../elixir/ir';
import { functionsWithEffect, hasAnyEffect } from '../../../libraries/functions';
import { libraries } from '../../../libraries/index';
import { cookieReads } from '../../../libraries/phoenix';
import { isOneOf } from '../../../text/one-of';

/** Where the data comes from. `signed` data was verified or decrypted with a key, so only a holder of the key can have written it. */
export type InputSourceKind = 'socket' | 'datagram' | 'request' | 'queue' | 'signed';

const untrustedDataFlow = defineFlow<InputSourceKind>('data from outside', {
  crosses: ['argument', 'result', 'caller'],
  from(file, e, path) {
    if (e.kind === 'call') return sourceKindByFunction[calledName(e)] ?? (verifyCallPattern.test(calledName(e)) && 'signed');
    const parameter = parameterAt(file, e);
    if (parameter) return sourceKindOfParameter(parameter.owner, parameter.index, path);
    const clause = parentOf(file, e);
    if (clause?.kind === 'clause' && clause.patterns[0] === e)
      return parentOf(file, clause)?.kind === 'receive' && sourceKindOfMessage(path);
    return e.kind === 'field' && isVariable(e.subject, 'conn') && requestFields.test(e.name) && 'request';
  },
  stopAt: (file, e) => (e.kind === 'field' && e.name === 'cookies' && hasSignedCookies(file)) || hasLiteralTermHeader(e),
  through: (_file, e) =>
    e.kind === 'call' && (taintPropagatingPattern.test(calledName(e)) || hasAnyEffect(e, 'decodes'))
      ? withPath([e.args[0]], [])
      : undefined,
  beyond: (_file, { kind, at: { e } }) =>
    kind === 'operator' || isOneOf(e.kind, 'string', 'bitstring') ? withPath(children(e), []) : undefined,
});

/** Returns a source of outside data in the value. Datagrams and signed data come last. Without `code`, searches only the file. */
export function untrustedSource(file: FileFacts, e: Expr, code?: Code): FlowSource<InputSourceKind> | undefined {
  const { sources } = untrustedDataFlow.into(file, e, code);
  const unsigned = sources.filter(({ found }) => found !== 'signed');
  return unsigned.find(({ found }) => found !== 'datagram') ?? unsigned[0] ?? sources[0];
}

/** Matches functions that return data after verifying or decrypting it with a key. */
const verifyCallPattern = /(?:^|\.)Message(?:Verifier\.verify|Encryptor\.(?:verify_and_decrypt|decrypt))$/;

const sourceKindByFunction: Readonly<Record<string, InputSourceKind>> = {
  ':gen_tcp.recv': 'socket',
  ':gen_udp.recv': 'datagram',
  ':ssl.recv': 'socket',
  ':socket.recv': 'socket',
  ':socket.recvfrom': 'datagram',
  ...Object.fromEntries(functionsWithEffect('reads request').map((name) => [name, 'request'])),
};

/** Matches functions that propagate taint from their first argument to their result. */
const taintPropagatingPattern =
  /^(?:Base\.(?:url_)?decode\d+!?|:base64\.\w+|String\.(?:to_atom|to_existing_atom|trim\w*|slice|downcase|upcase|replace\w*|split|to_charlist)|Module\.concat|Module\.safe_concat|:zlib\.(?:uncompress|unzip|gunzip)|:erlang\.(?:iolist_to_binary|binary_to_atom|binary_to_existing_atom|list_to_atom|list_to_existing_atom)|:binary\.part|IO\.iodata_to_binary|URI\.decode\w*|Kernel\.(?:binary_part|to_string|to_charlist)|List\.to_atom|Enum\.(?:map|join))$/;

/** Fields of a connection that hold what the client sent. */
const requestFields = /^(?:params|body_params|query_params|path_params|cookies|req_cookies|query_string|req_headers|path_info)$/;

/**
 * Matches a binary such as `<<131, 90, data::binary>>`, where the code itself writes the version byte and the type tag of the encoded term.
 */
const hasLiteralTermHeader = (e: Expr): boolean =>
  e.kind === 'bitstring' && e.items[0]?.kind === 'integer' && e.items[0].value === 131 && e.items[1]?.kind === 'integer';

/** Whether the file reads cookies that are verified: `fetch_cookies(conn, signed: ["name"])`. */
const hasSignedCookies = onceFor((file: FileFacts) =>
  callsTo(file, cookieReads).some(({ args }) => keywordValue(args[1], 'signed') ?? keywordValue(args[1], 'encrypted')),
);

/**
 * Returns the source kind if the path selects the payload of a message such as `{:tcp, socket, data}` or `{:basic_deliver, payload, meta}`.
 */
function sourceKindOfMessage([part = '']: Selectors): InputSourceKind | undefined {
  const [index, size, tag = ''] = part.split(/[/:]/);
  if (tag === 'basic_deliver') return index === '1' ? 'queue' : undefined;
  // The payload is the last element, after the socket and any sender address and port.
  if (!(Number(size) > 2 && Number(index) === Number(size) - 1)) return undefined;
  return tag === 'udp' ? 'datagram' : /^(?:tcp|ssl|sctp|quic)$/.test(tag) ? 'socket' : undefined;
}

const inputsByCallback = new Map(libraries.flatMap(({ inputs = {} }) => Object.entries(inputs)));

/** Returns the source kind if the parameter holds input from a web server, a channel or a queue. */
function sourceKindOfParameter({ def, clause }: FunctionClause, index: number, path: Selectors): InputSourceKind | undefined {
  const key = path[0]?.startsWith('.') ? path[0].slice(1) : undefined;
  const entry = inputsByCallback.get(def.callback ?? '');
  if (entry) return entry.index === index && (entry.key ?? key) === key ? entry.from : undefined;
  if (index === 0 && def.arity === 2 && def.name === 'handle_info') return sourceKindOfMessage(path);
  if (index === 0 && def.arity === 2 && /^(?:websocket_handle|handle_in)$/.test(def.name)) return 'socket';
  if (key !== undefined && requestFields.test(key) && behaviourFromParameter(clause.patterns[index])) return 'request';
  // Match a controller action, `def show(conn, %{"id" => id})`, but not a plug's `call/2`, whose second argument is its options.
  const [first] = clause.patterns;
  if (def.arity !== 2 || index !== 1 || first?.kind !== 'variable' || !/^_?conn$/.test(first.name) || def.kind !== 'def') return undefined;
  return def.module.uses.some(({ module }) => /Web$|Controller/.test(module)) && def.name !== 'call' ? 'request' : undefined;
}
