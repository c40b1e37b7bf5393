/** Libraries that matter only for the process behaviour they define, such as GenStage and Broadway. */

import { serverCallbacks } from './erlang';
import type { Behaviours } from './library';

const genServerTraits = { isProcess: true, isServer: true } as const;

export const behaviours: Behaviours = {
  GenStage: { callbacks: `${serverCallbacks} handle_demand/2 handle_events/3 handle_subscribe/4 handle_cancel/3`, ...genServerTraits },
  Connection: { callbacks: `${serverCallbacks} connect/2 disconnect/2`, isProcess: true },
  GenStateMachine: { callbacks: 'init/1 handle_event/4 terminate/3 code_change/4', ...genServerTraits, anyOfArity: 3 },
  Broadway: { callbacks: 'handle_message/3 handle_batch/4 handle_failed/2 prepare_messages/2', per: 'pool' },
  WebSock: { callbacks: 'init/1 handle_in/2 handle_control/2 handle_info/2 terminate/2', isProcess: true, per: 'connection' },
  ':cowboy_websocket': {
    callbacks: 'init/2 websocket_init/1 websocket_handle/2 websocket_info/2 terminate/3',
    isProcess: true,
    per: 'connection',
  },
  WebSockex: { callbacks: 'handle_connect/2 handle_frame/2 handle_cast/2 handle_info/2 handle_disconnect/2 terminate/2', isProcess: true },
};

export const inputs = { 'Broadway.handle_message/3': { index: 1, from: 'queue', key: 'data' } } as const;
