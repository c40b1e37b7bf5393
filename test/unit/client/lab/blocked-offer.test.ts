import assert from 'node:assert/strict';
import test from 'node:test';
import { offerFor } from '../../../../client/src/lab/blocked-offer';

test('hosts and programs can be allowed together, and only hosts ignored', () => {
  const offer = offerFor([{ host: 'pay:443' }, { program: 'git', from: 'lib/a.ex:3' }, { program: 'bash' }, { program: 'ssh' }]);
  assert.match(
    String(offer?.message),
    /^The lab blocked connections to pay:443, and the start of git \(from lib\/a\.ex:3\), bash and ssh\./,
  );
  assert.deepEqual(
    [...(offer?.buttons ?? [])].map(([button, additions]) => [button, ...additions.map(({ setting, value }) => `${setting} ${value}`)]),
    [
      ['Allow and Run Again', 'lab.allowHosts pay:443', 'lab.allowPrograms git', 'lab.allowPrograms ssh'],
      ['Ignore and Run Again', 'lab.ignoreHosts pay:443'],
    ],
  );
});

test('a shell and a folder get no button, but the name of their setting', () => {
  const offer = offerFor([{ program: 'sh' }, { program: 'env' }, { folder: '/var/[a](command:x)' }]);
  assert.equal(offer?.buttons.size, 0);
  assert.match(offer.message, /\[a\] \(command:x\).*netsplit\.lab\.allowPrograms.*netsplit\.lab\.allowWrites/);
  assert.equal(offerFor([]), undefined);
});
