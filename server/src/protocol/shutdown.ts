/** After `shutdown` every request is invalid, whichever handler it has. */
import { type ConnectionOptions, Message } from 'vscode-languageserver';

/** The method under which such requests arrive. */
export const afterShutdown = 'netsplit/afterShutdown';

/** The options of one connection. */
export function refusingAfterShutdown(): ConnectionOptions {
  let isShutDown = false;
  return {
    messageStrategy: {
      handleMessage(message, next) {
        if (!Message.isRequest(message)) return next(message);
        const request = isShutDown ? { ...message, method: afterShutdown } : message;
        isShutDown ||= message.method === 'shutdown';
        return next(request);
      },
    },
  };
}
