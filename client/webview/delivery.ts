/**
 * Reliable delivery to a page. VS Code unloads a hidden page and drops messages to one that is loading, so the extension numbers each message
 * and sends it again whenever the page reports ready, until the page has acknowledged it.
 */
import { isRecord, type ToPage } from './messages';

export interface Acknowledgement {
  readonly type: 'received';
  readonly sequence: number;
}

export interface Outbox {
  /** Sends a message, or queues it until the page has loaded. Replaces any unacknowledged message of the same type. */
  send(message: ToPage): void;
  /** Posts all unacknowledged messages. Call it whenever the page has loaded. */
  resend(): void;
  acknowledge(acknowledgement: Acknowledgement): void;
}

export function createOutbox(post: (message: ToPage & { readonly sequence: number }) => void): Outbox {
  let pending: (ToPage & { readonly sequence: number })[] = [];
  let sequence = 0;
  let hasLoaded = false;
  return {
    send(message) {
      const numbered = { ...message, sequence: ++sequence };
      pending = [...pending.filter(({ type }) => type !== message.type), numbered];
      if (hasLoaded) post(numbered);
    },
    resend() {
      hasLoaded = true;
      for (const message of pending) post(message);
    },
    acknowledge(acknowledgement) {
      pending = pending.filter((message) => message.sequence !== acknowledgement.sequence);
    },
  };
}

/** Creates the page's receiver, which acknowledges each numbered message and ignores duplicates. */
export function createInbox(
  handle: (message: ToPage) => void,
  reply: (acknowledgement: Acknowledgement) => void,
): (message: ToPage) => void {
  const handled = new Set<number>();
  return (message) => {
    const sequence = 'sequence' in message ? message.sequence : undefined;
    if (typeof sequence !== 'number') return handle(message);
    if (!handled.has(sequence)) handle(message);
    handled.add(sequence);
    reply({ type: 'received', sequence });
  };
}

export function isAcknowledgement(value: unknown): value is Acknowledgement {
  return isRecord(value) && value.type === 'received' && typeof value.sequence === 'number';
}
