import assert from 'node:assert/strict';
import test from 'node:test';
import { splitMessage } from '../../../../cli/src/race/headline';

const call = 'Shop.Sales.Orders.pay/1';

test('a headline is the first sentence, and a full stop in a value does not end it', () => {
  const headline = `${call} races with itself: \`name\` is "Dr. No".`;
  const notes = ['What is read here is stale.', 'This confirms `a` at lib/a.ex:1.'];
  assert.deepEqual(splitMessage([headline, ...notes].join(' '), headline.length, [call]), { headline, overflow: '', notes });
});

test('a long headline drops a namespace only if the report has it elsewhere', () => {
  const message = `${call} races with itself: an update is lost.`;
  assert.equal(splitMessage(message, 55, [call]).headline, 'Orders.pay/1 races with itself: an update is lost.');
  assert.equal(splitMessage(message, 55, []).headline, `${call} races with itself:`);
});

test('a headline ends with a clause, and nothing is lost at any width', () => {
  const message = `${call} stays half done, since its retry returns \`{:error, :gone}\` without finishing: \`paid\` is false. Use a transaction.`;
  assert.equal(splitMessage(message, 80, []).headline, `${call} stays half done,`);
  for (let room = 1; room <= message.length; room++) {
    const { headline, overflow, notes } = splitMessage(message, room, []);
    assert.ok(headline.length <= room, headline);
    assert.equal([headline, overflow, ...notes].join('').replaceAll(' ', ''), message.replaceAll(' ', ''));
  }
});
