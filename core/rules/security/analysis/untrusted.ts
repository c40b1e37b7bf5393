/** Data that someone outside of the cluster has written: what arrives at sockets, in requests and from queues. */

import { defineFlow, type Source } from '../../../analysis/solver/flow';
import type { Code } from '../../../analysis/summaries/project-code';
import { behaviourTaking } from '../../../analysis/summaries/summary';
import { parameterAt } from '../../../analysis/values/flow/backward';
import { each, type Selectors } from '../../../analysis/values/flow/parts';
import { callsTo, type FileFacts, type FunctionClause, onceFor, parentOf } from '../../../elixir/facts';
import { calledName, children, type Expr, isVariable, keywordValue } from '../../../elixir/ir';
import { doesAny, functionsThat } from '../../../libraries/functions';
import { libraries } from '../../../libraries/index';
import { cookieReads } from '../../../libraries/phoenix';

/** Where the data comes in. `signed` data was verified or decrypted with a key, so nobody without the key wrote it. */
export type Entry = 'socket' | 'request' | 'queue' | 'signed';

const outside = defineFlow<Entry>('data from outside', {
  crosses: ['argument', 'result', 'caller'],
  from(file, e, path) {
    if (e.kind === 'call') return reads[calledName(e)] ?? (verifying.test(calledName(e)) && 'signed');
    const parameter = parameterAt(file, e);
    if (parameter) return entryOf(parameter.owner, parameter.index, path);
    const clause = parentOf(file, e);
    if (clause?.kind === 'clause' && clause.patterns[0] === e) return parentOf(file, clause)?.kind === 'receive' && entryOfMessage(path);
    return e.kind === 'field' && isVariable(e.subject, 'conn') && requestFields.test(e.name) && 'request';
  },
  stopAt: (file, e) => (e.kind === 'field' && e.name === 'cookies' && hasSignedCookies(file)) || fixesTermType(e),
  through: (_file, e) =>
    e.kind === 'call' && (transparent.test(calledName(e)) || doesAny(e, 'decodes')) ? each([e.args[0]], []) : undefined,
  beyond: (_file, { kind, at: { e } }) =>
    kind === 'operator' || /^(?:string|bitstring)$/.test(e.kind) ? each(children(e), []) : undefined,
});

/** Where the value comes from, if all of it or a part of it is data from outside; unverified data first. Without `code`, within the file. */
export function untrustedSource(file: FileFacts, e: Expr, code?: Code): Source<Entry> | undefined {
  const { sources } = outside.into(file, e, code);
  return sources.find(({ found }) => found !== 'signed') ?? sources[0];
}

/** Functions that answer the bytes for which a key vouches. */
const verifying = /(?:^|\.)Message(?:Verifier\.verify|Encryptor\.(?:verify_and_decrypt|decrypt))$/;

const reads: Readonly<Record<string, Entry>> = {
  ':gen_tcp.recv': 'socket',
  ':gen_udp.recv': 'socket',
  ':ssl.recv': 'socket',
  ':socket.recv': 'socket',
  ':socket.recvfrom': 'socket',
  ...Object.fromEntries(functionsThat('reads request').map((name) => [name, 'request'])),
};

/** Functions whose value holds what is in their first argument. */
const transparent =
  /^(?:Base\.(?:url_)?decode\d+!?|:base64\.\w+|String\.(?:to_atom|to_existing_atom|trim\w*|slice|downcase|upcase|replace\w*|split|to_charlist)|Module\.concat|Module\.safe_concat|:zlib\.(?:uncompress|unzip|gunzip)|:erlang\.(?:iolist_to_binary|binary_to_atom|binary_to_existing_atom|list_to_atom|list_to_existing_atom)|:binary\.part|IO\.iodata_to_binary|URI\.decode\w*|Kernel\.(?:binary_part|to_string|to_charlist)|List\.to_atom|Enum\.(?:map|join))$/;

/** Fields of a connection that hold what the client sent. */
const requestFields = /^(?:params|body_params|query_params|path_params|cookies|req_cookies|query_string|req_headers|path_info)$/;

/** `<<131, 90, data::binary>>`: the code chooses the type of the term that the data becomes. */
const fixesTermType = (e: Expr): boolean =>
  e.kind === 'bitstring' && e.items[0]?.kind === 'integer' && e.items[0].value === 131 && e.items[1]?.kind === 'integer';

/** Whether the file reads cookies that are verified: `fetch_cookies(conn, signed: ["name"])`. */
const hasSignedCookies = onceFor((file: FileFacts) =>
  callsTo(file, cookieReads).some(({ args }) => keywordValue(args[1], 'signed') ?? keywordValue(args[1], 'encrypted')),
);

/** Data of a message that a socket or a queue's client sends: `{:tcp, socket, data}`, `{:basic_deliver, payload, meta}`. */
function entryOfMessage([part = '']: Selectors): Entry | undefined {
  const [index, size, tag = ''] = part.split(/[/:]/);
  if (tag === 'basic_deliver') return index === '1' ? 'queue' : undefined;
  // What stands before the data is the socket, the sender's address, its port.
  return /^(?:tcp|udp|ssl|sctp|quic)$/.test(tag) && Number(size) > 2 && Number(index) === Number(size) - 1 ? 'socket' : undefined;
}

const entries = new Map(libraries.flatMap(({ inputs = {} }) => Object.entries(inputs)));

/** Where the parameter is what a web server, a channel or a queue hands over. */
function entryOf({ def, clause }: FunctionClause, index: number, path: Selectors): Entry | undefined {
  const key = path[0]?.startsWith('.') ? path[0].slice(1) : undefined;
  const entry = entries.get(def.callback ?? '');
  if (entry) return entry.index === index && (entry.key ?? key) === key ? entry.from : undefined;
  if (index === 0 && def.arity === 2 && def.name === 'handle_info') return entryOfMessage(path);
  if (index === 0 && def.arity === 2 && /^(?:websocket_handle|handle_in)$/.test(def.name)) return 'socket';
  if (key !== undefined && requestFields.test(key) && behaviourTaking(clause.patterns[index])) return 'request';
  // An action of a controller: `def show(conn, %{"id" => id})`. The second argument of a plug is its options.
  const [first] = clause.patterns;
  if (def.arity !== 2 || index !== 1 || first?.kind !== 'variable' || !/^_?conn$/.test(first.name) || def.kind !== 'def') return undefined;
  return def.module.uses.some(({ module }) => /Web$|Controller/.test(module)) && def.name !== 'call' ? 'request' : undefined;
}
