import type { LocalCloud } from '../../../lib/local/local-cloud.js';
import { HOOK_FUNCTION } from '../generators/keys/rollouts.js';
import type { PlaneName, Story } from '../generators/story.js';
import type { Truth } from '../witnesses/truth.js';
import type { SimulatedWorld } from './world.js';

interface Asked {
  readonly stack: string;
  readonly group: string;
  readonly instance: string;
  readonly hook: 'BeforeService' | 'BeforeEnd';
  readonly token: string;
}

/** A user's hook handler, called by events or as a hook's `Function`. Requests that arrive while it is dead are lost. */
export class HookHandler {
  alive = true;
  /** The handler answers only for new members. A termination must not wait for it forever. */
  prepares = false;

  constructor(
    { cloud, truth, story }: { readonly cloud: LocalCloud; readonly truth: Truth; readonly story: Story },
    answer: (plane: PlaneName, asked: Asked, result: 'done' | 'fail') => void,
  ) {
    const handle = (asked: Asked): void => {
      const { stack, hook, token } = asked;
      const luck = Number.parseInt(token.replace(/[^0-9a-z]/gi, '').slice(0, 6), 36);
      cloud.clock.at(cloud.clock.now() + (luck % 40_000), () => {
        if (!this.alive || (this.prepares && hook === 'BeforeEnd')) return;
        answer(
          stack === 'holdfast-a' ? 'one' : 'two',
          asked,
          luck % 10 === 0 && !this.prepares ? 'fail' : 'done',
        );
      });
    };
    const isFunction = story.steps.some(
      (step) => 'wanted' in step && Object(step.wanted.hooks?.BeforeEnd).Function,
    );
    if (isFunction)
      cloud.registerFunction(
        HOOK_FUNCTION.split(':').at(-1) ?? '',
        async (event) => handle(Object(event).detail),
        { timeoutSeconds: 10 },
      );
    cloud.events.onEvent(({ 'detail-type': type, detail }) => {
      if (type !== 'instance.waiting') return;
      const asked: Asked = Object(detail);
      if (asked.hook === 'BeforeService') truth.exceptions.unprepared.add(asked.instance);
      if (!isFunction) handle(asked);
    });
  }
}

/** Sends an answer as such a program would, from outside of the control plane. */
export const answerBy =
  (world: () => Pick<SimulatedWorld, 'ask' | 'clock' | 'note' | 'trouble'>) =>
  (plane: PlaneName, { group, instance, hook, token }: Asked, result: 'done' | 'fail'): void => {
    const { ask, clock, note, trouble } = world();
    if (result === 'fail') trouble.isHarmed = true;
    const params = { ID: group, Instance: instance, Hook: hook, Result: result, Token: token };
    void clock
      .run(() => ask(plane, 'Group.CompleteHook', params), 'user')
      .then((response) => note(`< ${hook} of ${instance}: ${JSON.stringify(response)}`));
  };
