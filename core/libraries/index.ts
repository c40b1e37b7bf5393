/** Written by `npm run generate`. */
import * as cachex from './cachex';
import * as clocks from './clocks';
import * as conCache from './con-cache';
import * as cubdb from './cubdb';
import * as deltaCrdt from './delta-crdt';
import * as durableServer from './durable-server';
import * as ecto from './ecto';
import * as ekv from './ekv';
import * as erlang from './erlang';
import * as etcd from './etcd';
import * as ets from './ets';
import * as exAws from './ex-aws';
import * as flyRpc from './fly-rpc';
import * as genRpc from './gen-rpc';
import * as global from './global';
import * as group from './group';
import * as hammer from './hammer';
import * as hashRings from './hash-rings';
import * as highlander from './highlander';
import * as horde from './horde';
import * as httpClients from './http-clients';
import * as jason from './jason';
import * as khepri from './khepri';
import * as libcluster from './libcluster';
import type { LibraryFile } from './library-file';
import * as mailers from './mailers';
import * as mentat from './mentat';
import * as mnesia from './mnesia';
import * as mutex from './mutex';
import * as nebulex from './nebulex';
import * as oban from './oban';
import * as others from './others';
import * as partisan from './partisan';
import * as peerage from './peerage';
import * as pg from './pg';
import * as phoenix from './phoenix';
import * as phoenixPubsub from './phoenix-pubsub';
import * as pogo from './pogo';
import * as postgres from './postgres';
import * as pow from './pow';
import * as quantum from './quantum';
import * as ra from './ra';
import * as redis from './redis';
import * as redlock from './redlock';
import * as rpc from './rpc';
import * as samly from './samly';
import * as servers from './servers';
import * as singleton from './singleton';
import * as stripe from './stripe';
import * as swarm from './swarm';
import * as syn from './syn';
import * as timex from './timex';
import * as uuid from './uuid';
import * as yjs from './yjs';

export const libraries: readonly LibraryFile[] = [
  cachex,
  clocks,
  conCache,
  cubdb,
  deltaCrdt,
  durableServer,
  ecto,
  ekv,
  erlang,
  etcd,
  ets,
  exAws,
  flyRpc,
  genRpc,
  global,
  group,
  hammer,
  hashRings,
  highlander,
  horde,
  httpClients,
  jason,
  khepri,
  libcluster,
  mailers,
  mentat,
  mnesia,
  mutex,
  nebulex,
  oban,
  others,
  partisan,
  peerage,
  pg,
  phoenix,
  phoenixPubsub,
  pogo,
  postgres,
  pow,
  quantum,
  ra,
  redis,
  redlock,
  rpc,
  samly,
  servers,
  singleton,
  stripe,
  swarm,
  syn,
  timex,
  uuid,
  yjs,
];
