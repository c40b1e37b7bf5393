/** Rejects every request that arrives after `shutdown`. */
import { type ConnectionOptions, Message } from 'vscode-languageserver';

/** Requests after `shutdown` are rerouted to this method, whose handler returns an error. */
export const afterShutdownMethod = 'netsplit/afterShutdown';

/** Returns connection options that do the rerouting. They are stateful, so create them once per connection. */
export function refusingAfterShutdown(): ConnectionOptions {
  let isShutDown = false;
  return {
    messageStrategy: {
      handleMessage(message, next) {
        if (!Message.isRequest(message)) return next(message);
        const request = isShutDown ? { ...message, method: afterShutdownMethod } : message;
        isShutDown ||= message.method === 'shutdown';
        return next(request);
      },
    },
  };
}
