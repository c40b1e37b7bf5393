/** The server in this process, over streams in memory. It is for tests of what the server answers; `transports.ts` has the real processes. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { PassThrough } from 'node:stream';
import { pathToFileURL } from 'node:url';
import { createConnection, type Message, StreamMessageReader, StreamMessageWriter } from 'vscode-languageserver/node';
import { disk } from '../../host/disk';
import { refusingAfterShutdown } from '../../server/src/protocol/shutdown';
import { startServer } from '../../server/src/server';
import type { Transport } from './transports';

/** The server's library watches the client's process with an endless timer, and ends its own on `exit`. Here the two are one process. */
class ClientWriter extends StreamMessageWriter {
  override write(message: Message & { readonly method?: string; readonly params?: object }): Promise<void> {
    assert.notEqual(message.method, 'exit', 'A server in memory cannot exit: use `stdio`.');
    const sent = message.method === 'initialize' ? { ...message, params: { ...message.params, processId: null } } : message;
    return super.write(sent);
  }
}

function readerOf(stream: PassThrough): StreamMessageReader {
  const reader = new StreamMessageReader(stream);
  reader.partialMessageTimeout = 0;
  return reader;
}

export const inMemory: Transport = {
  name: 'in memory',
  hasDisk: true,
  async start(t) {
    const [input, output] = [new PassThrough(), new PassThrough()];
    const connection = createConnection(readerOf(input), new StreamMessageWriter(output), refusingAfterShutdown());
    startServer(connection, { disk, pages: pathToFileURL(path.resolve('docs/rules')).href });
    const writer = new ClientWriter(input);
    // Ends what the server does in the background.
    t.after(() => writer.write({ jsonrpc: '2.0', id: 'last', method: 'shutdown' } as Message));
    return { reader: readerOf(output), writer, ended: new Promise(() => {}), errors: () => '' };
  },
};
