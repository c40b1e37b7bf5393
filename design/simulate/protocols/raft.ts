/**
 * Models Raft as in `:ra`. There are no heartbeats: a follower starts an election when it loses the connection to its leader, with a
 * pre-vote before the new term. Leader leases, which `:ra` lacks, are optional. Snapshots and membership changes are not modelled.
 */
import { majority } from '../../../core/libraries/quorum';
import { apply, type Host, type Options, type PendingRequest, type Protocol, type Replica, serve } from '../protocol';
import { leaderLease, renewalInterval } from './leader-lease';

/** An entry of the log; a leader opens its term with an empty one. */
export interface Entry {
  readonly term: number;
  readonly request?: PendingRequest;
}

export type RaftMessage =
  /** A vote request. A pre-vote only asks whether the sender would win, without starting a term or casting a vote. */
  | { readonly type: 'pre-vote' | 'vote'; readonly term: number; readonly lastTerm: number; readonly length: number }
  | { readonly type: 'pre-voted' | 'voted'; readonly term: number; readonly granted: boolean }
  | {
      readonly type: 'append';
      readonly term: number;
      readonly previous: number;
      readonly previousTerm: number;
      readonly entries: readonly Entry[];
      readonly commit: number;
    }
  /** A renewal of the leader lease, and its acknowledgement. */
  | { readonly type: 'renew' | 'renewed'; readonly term: number; readonly sentAt: number }
  /** `matching` is the last index at which the logs agree or, on failure, an upper bound for it. */
  | { readonly type: 'appended'; readonly term: number; readonly success: boolean; readonly matching: number };

/** Raft's persistent state. It is written before any message that depends on it is sent. */
export interface RaftDisk {
  readonly term: number;
  readonly votedFor: number | undefined;
  readonly log: readonly Entry[];
}

/** A node's state, exposed for tests. */
export interface RaftState extends RaftDisk {
  readonly role: 'leader' | 'candidate' | 'pre-candidate' | 'follower';
  readonly commit: number;
}

/** `:ra`'s election time-outs in milliseconds: after a lost connection, and while an election is under way. */
const leaderLossTimeout = [100, 600] as const;
const electionRetryTimeout = [1000, 2000] as const;

/** How often a leader looks for followers that are behind. */
const leaderTick = 1000;

/** The role that a node must have for each type of vote reply to count. */
const roleAwaitingReply = { 'pre-voted': 'pre-candidate', voted: 'candidate' } as const;

export type RaftReplica = Replica<RaftMessage, RaftDisk> & { state(): RaftState };

export const raft: Protocol<RaftMessage, RaftDisk> = { start: (host, options, disk) => startRaft(host, options, disk) };

/** `reads` is `quorum`, `local`, `lease` or `wall-clock-lease`; `batch` is the most entries in one message. */
export function startRaft(host: Host<RaftMessage>, { reads, batch = '128' }: Options, disk?: RaftDisk): RaftReplica {
  const { self, size } = host;
  const quorum = majority(size);
  let term = disk?.term ?? 0;
  let votedFor = disk?.votedFor;
  const log: Entry[] = [...(disk?.log ?? [])];

  let role: RaftState['role'] = 'follower';
  let leader: number | undefined;
  let commit = 0;
  const values = new Map<string, string>();

  const lease = reads?.endsWith('lease') ? leaderLease(host, reads === 'lease' ? host.monotonic : host.wall) : undefined;

  const votes = new Set<number>();
  let next: number[] = [];
  let match: number[] = [];
  const promised = new Map<number, PendingRequest>();
  let stopWaiting = () => {};

  if (host.first && self === 0) elect();
  else awaitElection(electionRetryTimeout);

  function termAt(index: number): number {
    return log[index - 1]?.term ?? 0;
  }

  function toPeers(message: (peer: number) => RaftMessage): void {
    for (let peer = 0; peer < size; peer++) if (peer !== self) host.send(peer, message(peer));
  }

  // Elections

  function awaitElection([low, high]: readonly [number, number]): void {
    stopWaiting();
    stopWaiting = host.after(host.random(low, high), () => (role === 'candidate' ? campaign() : elect()));
  }

  function elect(): void {
    if (lease?.isPromised()) awaitElection(leaderLossTimeout);
    else askForVotes('pre-candidate', 'pre-vote');
  }

  function campaign(): void {
    enter(term + 1);
    votedFor = self;
    host.note(`stands for election in term ${term}`);
    askForVotes('candidate', 'vote');
  }

  function askForVotes(as: 'candidate' | 'pre-candidate', type: 'vote' | 'pre-vote'): void {
    role = as;
    leader = undefined;
    votes.clear();
    awaitElection(electionRetryTimeout);
    toPeers(() => ({ type, term, lastTerm: termAt(log.length), length: log.length }));
    countVote(self);
  }

  function countVote(voter: number): void {
    if (votes.add(voter).size !== quorum) return;
    if (role === 'pre-candidate') campaign();
    else lead();
  }

  function enter(newTerm: number): void {
    if (newTerm > term) votedFor = undefined;
    term = newTerm;
  }

  function follow(newTerm: number): void {
    if (role === 'leader') host.note('is no longer the leader');
    enter(newTerm);
    role = 'follower';
    leader = undefined;
    promised.clear();
    awaitElection(electionRetryTimeout);
  }

  /** Whether the candidate's log is at least as up to date as this node's. */
  function isLogUpToDate({ lastTerm, length }: { readonly lastTerm: number; readonly length: number }): boolean {
    const ownTerm = termAt(log.length);
    return lastTerm > ownTerm || (lastTerm === ownTerm && length >= log.length);
  }

  function preVoteAsked(from: number, message: RaftMessage & { type: 'pre-vote' | 'vote' }): void {
    if (message.term > term) follow(message.term);
    // A leader responds by reasserting its leadership to all peers.
    if (role === 'leader') toPeers(appendEntriesFor);
    else host.send(from, { type: 'pre-voted', term, granted: message.term === term && isLogUpToDate(message) });
  }

  function voteAsked(from: number, message: RaftMessage & { type: 'pre-vote' | 'vote' }): void {
    if (message.term > term) follow(message.term);
    const granted = message.term === term && (votedFor === undefined || votedFor === from) && isLogUpToDate(message);
    if (granted) votedFor = from;
    host.send(from, { type: 'voted', term, granted });
  }

  function lead(): void {
    stopWaiting();
    role = 'leader';
    leader = self;
    next = new Array(size).fill(log.length + 1);
    match = new Array(size).fill(0);
    host.note(`leads term ${term}`);
    append({ term });
    tick(term);
    lease?.reset();
    renewLease(term);
  }

  function renewLease(ofTerm: number): void {
    if (lease === undefined || role !== 'leader' || term !== ofTerm) return;
    toPeers(() => ({ type: 'renew', term, sentAt: lease.now() }));
    host.after(renewalInterval, () => renewLease(ofTerm));
  }

  /**
   * Whether a read may bypass the log. A lease holder must first commit an entry of its own term, because only then is its commit index
   * current.
   */
  function mayReadLocally(): boolean {
    return reads === 'local' || (role === 'leader' && termAt(commit) === term && lease?.isHeld() === true);
  }

  function tick(ofTerm: number): void {
    host.after(leaderTick, () => {
      if (role !== 'leader' || term !== ofTerm) return;
      for (let peer = 0; peer < size; peer++)
        if (peer !== self && (match[peer] as number) < log.length) host.send(peer, appendEntriesFor(peer));
      tick(ofTerm);
    });
  }

  // Replication

  function appendEntriesFor(peer: number): RaftMessage {
    const previous = (next[peer] as number) - 1;
    return {
      type: 'append',
      term,
      previous,
      previousTerm: termAt(previous),
      entries: log.slice(previous, previous + Number(batch)),
      commit,
    };
  }

  function append(entry: Entry): void {
    log.push(entry);
    toPeers(appendEntriesFor);
    advance();
  }

  function acceptLeader(node: number, ofTerm: number): void {
    if (ofTerm > term || role !== 'follower') follow(ofTerm);
    stopWaiting();
    leader = node;
  }

  function appendAsked(from: number, message: RaftMessage & { type: 'append' }): void {
    const { previous, entries } = message;
    if (message.term < term) {
      host.send(from, { type: 'appended', term, success: false, matching: 0 });
      return;
    }
    acceptLeader(from, message.term);
    if (previous > log.length || termAt(previous) !== message.previousTerm) {
      host.send(from, { type: 'appended', term, success: false, matching: Math.min(previous - 1, log.length) });
      return;
    }
    for (const [offset, entry] of entries.entries()) {
      const index = previous + offset + 1;
      if (index <= log.length && termAt(index) === entry.term) continue;
      log.length = index - 1;
      log.push(entry);
    }
    const matching = previous + entries.length;
    commitUpTo(Math.min(message.commit, matching));
    host.send(from, { type: 'appended', term, success: true, matching });
  }

  function appendAnswered(from: number, { term: theirs, success, matching }: RaftMessage & { type: 'appended' }): void {
    if (theirs > term) follow(theirs);
    if (role !== 'leader' || theirs < term) return;
    if (success) {
      const wasFullBatch = matching - (next[from] as number) + 1 >= Number(batch);
      match[from] = Math.max(match[from] as number, matching);
      next[from] = (match[from] as number) + 1;
      if (wasFullBatch && matching < log.length) host.send(from, appendEntriesFor(from));
      advance();
    } else {
      next[from] = Math.max(match[from] as number, matching) + 1;
      host.send(from, appendEntriesFor(from));
    }
  }

  function advance(): void {
    const reached = match.map((index, node) => (node === self ? log.length : index)).sort((a, b) => b - a)[quorum - 1] ?? 0;
    // Commit by counting replicas only for an entry of the current term. Earlier entries are committed along with it.
    if (reached <= commit || termAt(reached) !== term) return;
    commitUpTo(reached);
    toPeers(appendEntriesFor);
  }

  function commitUpTo(index: number): void {
    while (commit < index) {
      const request = log[commit++]?.request;
      if (request === undefined) continue;
      const waiting = promised.get(commit);
      promised.delete(commit);
      if (waiting === request) serve(host, values, request);
      else apply(values, request);
    }
  }

  return {
    receive(from, message) {
      switch (message.type) {
        case 'pre-vote':
          return lease?.isPromised() && role !== 'leader' ? undefined : preVoteAsked(from, message);
        case 'vote':
          return lease?.isPromised() && role !== 'leader' ? undefined : voteAsked(from, message);
        case 'renew':
          if (message.term < term) return host.send(from, { type: 'appended', term, success: false, matching: 0 });
          acceptLeader(from, message.term);
          lease?.promise();
          return host.send(from, { ...message, type: 'renewed' });
        case 'renewed':
          if (message.term === term) lease?.acknowledge(from, message.sentAt);
          return;
        case 'pre-voted':
        case 'voted':
          if (message.term > term) return follow(message.term);
          // Vote replies pass through the process that requested them, so delay them: a leader's direct message arrives first.
          if (message.granted) host.after(1, () => message.term === term && role === roleAwaitingReply[message.type] && countVote(from));
          return;
        case 'append':
          return appendAsked(from, message);
        case 'appended':
          return appendAnswered(from, message);
      }
    },
    request(request) {
      // Models `:ra.local_query/2`. A consistent query needs the same majority as a command, so it goes through the log here.
      if (request.do === 'read' && mayReadLocally()) return host.accept(request, values.get(request.key));
      if (role === 'leader') {
        promised.set(log.length + 1, request);
        append({ term, request });
      } else if (leader !== undefined) host.forward(request, leader);
      // Without a known leader the request gets no response, and the client times out.
    },
    nodeDown(peer) {
      if (peer === leader) awaitElection(leaderLossTimeout);
    },
    disk: () => ({ term, votedFor, log: [...log] }),
    state: () => ({ term, votedFor, log, role, commit }),
    view: () => ({ role: `${role}, term ${term}`, active: role === 'leader', data: values, leader, term }),
    log: () => ({ term, log: log.map((entry) => ({ term: entry.term, text: entry.request?.text ?? 'no-op' })), committed: commit }),
  };
}
