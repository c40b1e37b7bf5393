/** A replicated tree on `:ra`. */
import type { Functions, Library } from './library';

export const khepri: Library = {
  name: 'Khepri',
  packages: [
    {
      name: 'khepri',
      version: '0.18.0',
      note: 'before 1.0: the API may still change',
    },
  ],
  partition: {
    majority: 'Stays available.',
    minority: 'Writes time out. Reads with `favor: :low_latency` return stale data, and reads with `favor: :consistency` time out.',
    heal: 'Members catch up. Nothing needs to be merged.',
  },
  needs: ['Three or five members with stable names and durable storage.', 'A data set that fits into the memory of each member.'],
  references: ['https://github.com/rabbitmq/khepri', 'https://rabbitmq.github.io/khepri/'],
};

export const functions: Functions = [
  [':khepri', 'isolates', 'transaction'],
  [':khepri', 'writes store', 'put create update delete'],
];

export const clusterPackages = ['khepri'];
