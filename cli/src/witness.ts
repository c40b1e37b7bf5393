/** What a run has asked the disk, with a hash of each answer: while the answers stay the same, so does what the run finds. */
import { createHash } from 'node:crypto';
import { closeSync, constants, openSync, readSync, statSync } from 'node:fs';
import { maxFileSize } from '../../core/workspace/files';
import { disk, readRegularFile } from '../../server/src/disk.node';

/** For a baseline, in which a finding takes some 200 bytes, and for Netsplit itself. */
const maxLargeSize = 64 * 1024 * 1024;

const questions = {
  list: disk.list,
  stat: disk.stat,
  read: (file: string) => readRegularFile(file),
  readLarge: (file: string) => readRegularFile(file, maxLargeSize),
};

type Kind = keyof typeof questions;

export interface Witness {
  ask<K extends Kind>(kind: K, place: string): ReturnType<(typeof questions)[K]>;
  /** Every question, and the hash of its answer. */
  readonly answers: ReadonlyMap<string, string>;
}

export function createWitness(): Witness {
  const answers = new Map<string, string>();
  /** Where two answers differ, something has changed meanwhile: then no answer is the one that the run depends on. */
  const note = (question: string, hash: string): void => void answers.set(question, (answers.get(question) ?? hash) === hash ? hash : '');
  return {
    answers,
    ask(kind, place) {
      const answer = questions[kind](place) as ReturnType<(typeof questions)[typeof kind]>;
      note(`${kind} ${place}`, hashOf(answer));
      return answer;
    },
  };
}

/**
 * Whether the disk still gives each of these answers; may throw where it does not. Most files are there as they were, or still are not: both are found
 * out the short way.
 */
export function stillHolds(answers: Iterable<readonly [string, string]>): boolean {
  const room = Buffer.allocUnsafeSlow(maxFileSize + 1);
  for (const [question, answer] of answers) {
    const space = question.indexOf(' ');
    const [kind, place] = [question.slice(0, space) as Kind, question.slice(space + 1)];
    if (kind === 'read' && answer.startsWith('{"kind":"missing"')) {
      if (statSync(place, { throwIfNoEntry: false })) return false;
    } else if (hashOf(kind === 'read' && !isPlain(answer) ? bytesOf(place, room) : questions[kind](place)) !== answer) return false;
  }
  return true;
}

/** The bytes of a file that has had a content, as far as there is room. */
function bytesOf(file: string, room: Buffer): Buffer {
  const descriptor = openSync(file, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    return room.subarray(0, readSync(descriptor, room));
  } finally {
    closeSync(descriptor);
  }
}

/** What is short stands for itself. */
function hashOf(answer: ReturnType<(typeof questions)[Kind]>): string {
  const content = Buffer.isBuffer(answer) ? answer : (JSON.stringify(answer) ?? '{}');
  return typeof content === 'string' && content.length < 100 ? content : createHash('sha256').update(content).digest('base64');
}

const isPlain = (answer: string): boolean => /^[[{]/.test(answer);
