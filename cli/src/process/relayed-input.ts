/**
 * Receives standard input through a relay under `mix netsplit`, because an Erlang VM before OTP 28 consumes it first. The other end is
 * `Mix.Netsplit.Input`.
 */
import { writeSync } from 'node:fs';
import { Readable } from 'node:stream';

const relayEnvVar = 'NETSPLIT_RELAYED_INPUT';
const [replyDescriptor, requestDescriptor] = [3, 4];
const headerSize = 4;

/** Replaces `process.stdin` with the relay, if the Mix task has set one up. */
export function useRelayedInput(): void {
  if (!process.env[relayEnvVar]) return;
  delete process.env[relayEnvVar];
  const { isatty }: typeof import('node:tty') = require('node:tty');
  const input = openRelay();
  if (isatty(0)) {
    const terminal = process.stdin;
    Object.assign(input, { isTTY: true, setRawMode: (isRaw: boolean) => terminal.setRawMode(isRaw) });
  }
  Object.defineProperty(process, 'stdin', { value: input });
}

/** Opens the relayed stream. Like the real stdin, it keeps the process alive only while it is being read. */
function openRelay(): Readable {
  const { Socket }: typeof import('node:net') = require('node:net');
  const socket = new Socket({ fd: replyDescriptor, readable: true, writable: false }).unref();
  let isPaused = false;
  let isWaiting = false;
  const hold = () => (isWaiting && !isPaused ? socket.ref() : socket.unref());
  const input = new Readable({
    read() {
      isWaiting = true;
      hold();
      writeSync(requestDescriptor, Buffer.from([0, 0, 0, 1, 0]));
    },
  });
  for (const event of ['pause', 'resume', 'close'])
    input.on(event, () => {
      isPaused = event !== 'resume';
      hold();
    });

  let size: number | undefined;
  socket.on('readable', () => {
    size ??= socket.read(headerSize)?.readUInt32BE();
    const bytes: Buffer | null = size ? socket.read(size) : null;
    if (bytes === null && size !== 0) return;
    [size, isWaiting] = [undefined, false];
    hold();
    input.push(bytes);
  });
  return input;
}
