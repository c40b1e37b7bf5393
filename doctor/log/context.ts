/** Log lines that are not symptoms themselves, but help to choose among another line's causes. */
import type { Log, LogLine, LogMatch } from './log-line';
import { hostOf, isShell, nonDistributedName } from './node-names';

/** The name of the node on which something was typed or logged: a prompt, Logger metadata, or the value of `node()`. */
const ownNodeNameLine: LogLine = {
  forms: ['iex(<self>)', 'node=<self>', 'node": <self>', 'RELEASE_NODE=<self>', 'node() <node>', 'Node.self() <node>', 'Mnesia(<self>)'],
};

export const connectedLine: LogLine = { forms: ['[libcluster:<word>] connected to <peer>', 'connected to <node>'] };

export const disconnectedLine: LogLine = { forms: ['[libcluster:<word>] disconnected from <peer>'] };

export const nodeDownMessageLine: LogLine = { forms: ['nodedown', 'Node down', 'node down', 'noconnection'] };

export const sigtermLine: LogLine = { forms: ['SIGTERM received'] };

export const gossipStrategyLine: LogLine = { forms: ['Strategy.Gossip', '[libcluster:gossip'] };

export const gossipHeartbeatLine: LogLine = { forms: ['received heartbeat from <peer>'] };

/** The command that opens a remote shell or makes a remote call. */
export const shellCommand: LogLine = {
  forms: ['bin/<word> remote', 'bin/<word> rpc', '--remsh', '-remsh', '--rpc-eval', 'remote_console'],
};

/** A row of `kubectl get services`. */
export const clusterIp: LogLine = { forms: ['ClusterIP <host>'] };

/** Matches epmd's list of names. `name` is captured only if the host has a single node. */
export const epmdNames: LogLine = {
  forms: ['erl_epmd.names(<host>)', 'erl_epmd:names(<host>).', 'net_adm.names(<host>)', 'net_adm:names(<host>).'].flatMap((call) => [
    `${call} {:ok, [{<name>, <port>}]}`,
    `${call} {:ok, [{<word>, <number>},`,
  ]),
};

/** Matches a cookie that starts with a sign. Only the sign is captured, never the cookie. */
export const cookieWithSign: LogLine = { forms: ['RELEASE_COOKIE=<sign>', 'setcookie <sign>', '--cookie <sign>'] };

export const setCookieCallLine: LogLine = { forms: ['Node.set_cookie', 'erlang:set_cookie', 'erlang.set_cookie'] };

export const allowNodesCallLine: LogLine = { forms: ['net_kernel.allow', 'net_kernel:allow'] };

export const otpVersion: LogLine = { forms: ['Erlang/OTP <number> ['] };

/**
 * Matches the rejected node name in the supervisor report of a failed distribution start. The name is in a map since OTP 25, and in a list
 * before.
 */
export const rejectedName: LogLine = {
  forms: ['net_kernel', 'erl_distribution'].flatMap((module) =>
    [' [[<name>,', '…name => <name>,', '…name => <name>}', '…name: <name>,'].map((name) => `${module}, :start_link,${name}`),
  ),
};

export const evaluatedFunction: LogLine = { forms: ['in :erl_eval.', '#Fun<erl_eval.'] };

export const nxdomain: LogLine = { forms: ['nxdomain'] };

export const sslMissing: LogLine = { forms: ['undef, [{:ssl', 'ssl_not_started', 'function :ssl.'] };

/** Matches output of `kubectl get endpoints` that lists no endpoints. */
export const noEndpoints: LogLine = { forms: ['ENDPOINTS AGE <word> <none'] };

export const notifierRecovered: LogLine = { forms: ['notifier is receiving messages from other nodes'] };

export const stagerRecovered: LogLine = { forms: ['job staging switched back to global mode'] };

/** Logged by Bandit and Cowboy when they start an HTTPS listener. */
export const httpsListener: LogLine = { forms: ['(https)'] };

export const tlsAlert: LogLine = {
  forms: ['CLIENT', 'SERVER'].flatMap((side) =>
    [
      'Unknown CA',
      'Bad Certificate',
      'Certificate Expired',
      'Certificate required',
      'Handshake Failure',
      'Protocol Version',
      'Insufficient Security',
    ].map((alert) => `${side} ALERT: Fatal - ${alert}`),
  ),
};

/** The failure of `--remsh`, `bin/app remote` and `bin/app rpc`. */
export const shellFailedForms: readonly string[] = [
  'Could not contact remote node <peer>, reason',
  'Could not contact remote node <peer>',
  'Could not connect to <node>',
  '^Could not connect to node <erlang>$',
  '^Could not connect to <erlang>$',
  'RPC failed with reason :noconnection',
  'RPC failed with reason :nodedown',
  'Node <erlang> not responding to pings',
];

export const shellFailure: LogLine = { forms: shellFailedForms };

export const longOrShortNamesLine: LogLine = { forms: ['longnames', 'shortnames'] };

/** Stack frames and commands which show that the VM has not started the application. */
export const releaseTask: LogLine = {
  forms: ['Ecto.Migrator.', 'Ecto.Migration.Runner.', 'bin/<word> eval', '.Release.', '--no-start'],
};

export const childStartFailureLine: LogLine = { forms: ['failed to start child', 'failed_to_start_child'] };

/** Signs that an error and its caller were on different nodes. */
export const remoteCaller: LogLine = {
  forms: [
    ':erpc.call/',
    ':erpc.execute_call/',
    '{erpc,call,',
    'badrpc, {',
    'Last message (from <remote>)',
    'started from <remote>',
    'Client <remote> is remote',
  ],
};

/** Frames of libraries whose tables exist only while their supervisor runs. */
export const libraryTableFrameLine: LogLine = {
  forms: [
    'Phoenix.Tracker.',
    'Phoenix.PubSub.',
    'Phoenix.Config.',
    'Endpoint.config/',
    'Horde.Registry.',
    'Ecto.Repo.Registry.',
    'Swarm.Registry.',
    'Hammer.',
    'Cachex.Services.Overseer.',
  ],
};

export const databaseDown: LogLine = {
  forms: ['failed to connect: ** (DBConnection.ConnectionError)', 'failed to connect: ** (Postgrex.Error)'],
};

/** Matches the detail of a PostgreSQL deadlock on a row or an advisory lock. */
export const rowLockWaitLine: LogLine = { forms: ['transaction', 'tuple', 'advisory lock'].map((on) => `waits for <word> on ${on}`) };
export const tableLockWaitLine: LogLine = { forms: ['relation', 'virtual transaction'].map((on) => `waits for <word> on ${on}`) };

/** Functions that raise `system_limit` for a value that is too large. */
export const oversizedValueFrameLine: LogLine = {
  forms: ['binary_to_atom', 'list_to_atom', 'String.to_atom', 'binary_to_integer', ':erlang.bsl', ':erlang.*'],
};

export const crashReport: LogLine = { forms: ['terminating **', 'CRASH REPORT'], isOrdinary: true };

export const contextLines: readonly LogLine[] = [
  crashReport,
  shellFailure,
  longOrShortNamesLine,
  releaseTask,
  childStartFailureLine,
  remoteCaller,
  libraryTableFrameLine,
  databaseDown,
  rowLockWaitLine,
  tableLockWaitLine,
  oversizedValueFrameLine,
  httpsListener,
  tlsAlert,
  ownNodeNameLine,
  connectedLine,
  disconnectedLine,
  nodeDownMessageLine,
  sigtermLine,
  otpVersion,
  gossipStrategyLine,
  gossipHeartbeatLine,
  shellCommand,
  clusterIp,
  epmdNames,
  cookieWithSign,
  setCookieCallLine,
  allowNodesCallLine,
  rejectedName,
  evaluatedFunction,
  nxdomain,
  sslMissing,
  noEndpoints,
  notifierRecovered,
  stagerRecovered,
];

/** The node that a line is about. */
export const peerOf = ({ values }: LogMatch): string | undefined => values.peer ?? values.node ?? values.erlang;

export interface NamedNode {
  readonly name: string;
  readonly seen: LogMatch;
}

const namesIn = (log: Log): readonly NamedNode[] =>
  log.all(ownNodeNameLine).map((seen) => ({ name: seen.values.self ?? seen.values.node ?? '', seen }));

/** Returns the names that the logging nodes report for themselves, excluding remote shells and unnamed nodes. */
export const ownNames = (log: Log): readonly NamedNode[] =>
  namesIn(log).filter(({ name }) => hostOf(name) && name !== nonDistributedName && !isShell(name));

export const unnamedNode = (log: Log): LogMatch | undefined => namesIn(log).find(({ name }) => name === nonDistributedName)?.seen;
