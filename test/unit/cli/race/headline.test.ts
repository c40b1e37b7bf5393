import assert from 'node:assert/strict';
import test from 'node:test';
import { fitHeadline } from '../../../../cli/src/race/headline';

const call = 'Shop.Sales.Orders.pay/1';

test('a sentence that fits is the headline', () => {
  const headline = `${call} races with itself: \`name\` is "Dr. No".`;
  assert.deepEqual(fitHeadline(headline, headline.length, [call]), { headline, overflow: '' });
});

test('a long headline drops a namespace only if the report has it elsewhere', () => {
  const message = `${call} races with itself: an update is lost.`;
  assert.equal(fitHeadline(message, 55, [call]).headline, 'Orders.pay/1 races with itself: an update is lost.');
  assert.equal(fitHeadline(message, 55, []).headline, `${call} races with itself:`);
});

test('a headline ends with a clause, and nothing is lost at any width', () => {
  const message = `${call} stays half done, since its retry returns \`{:error, :gone}\` without finishing: \`paid\` is false.`;
  assert.equal(fitHeadline(message, 80, []).headline, `${call} stays half done,`);
  for (let room = 1; room <= message.length; room++) {
    const { headline, overflow } = fitHeadline(message, room, []);
    assert.ok(headline.length <= room, headline);
    assert.equal([headline, overflow].join('').replaceAll(' ', ''), message.replaceAll(' ', ''));
  }
});
