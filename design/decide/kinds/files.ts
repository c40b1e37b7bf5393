import { kindFrom } from '../option-page';
import { ringCopies } from '../options/ring-copies';
import page from './files.md';

export const files = kindFrom(page, {
  detail: 'Pictures, documents and reports that are written once.',
  keywords: ['upload', 'S3', 'blob', 'images', 'attachments', 'storage'],
  requires: ['None', 'A file is written once, and every node can serve it.'],
  subject: 'the files',
  normal: { runs: ['postgres', 'store'] },
  notRedis: 'It would hold every file in memory.',
  fits: {
    'key-value': [
      10,
      'Every node reaches them, and clients transfer them without passing through your nodes.',
      {
        name: 'Object store',
        multiRegionDrawback: 'Clients in other regions transfer to and from the bucket’s region, unless you add a CDN.',
      },
    ],
    postgres: [
      5,
      'Enough for a few small ones: they are saved and backed up with the rest.',
      {
        most: { gigabytes: [50, 'backups and replicas carry each of them'] },
      },
    ],
    'ring-copies': [
      5,
      'For a product that has to bring its own storage.',
      {
        keeps: 'disk',
        decides: 'nobody',
        steps: [
          'Rank the nodes by the hash of key and node: the first three own the file.',
          'Write each file once under a new key, with a checksum, to the disks of its owners.',
          'When nodes join or leave, copy each file to its new owners.',
        ],
        watch: ringCopies.watch.slice(1),
      },
    ],
  },
});
