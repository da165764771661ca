import { ec2ErrorKindOf } from './ec2-errors.js';

/** The middleware position that sees each attempt of a command. */
export const PER_ATTEMPT_MIDDLEWARE = {
  step: 'finalizeRequest',
  priority: 'low',
  name: 'noteUnansweredTries',
} as const;

/**
 * Tracks whether any attempt of one SDK command got no response. That attempt may have taken effect, even if EC2 refuses a later
 * one.
 */
export const trackUnansweredAttempts = () => {
  let isInDoubt = false;
  return {
    isInDoubt: (): boolean => isInDoubt,
    note: async <Answer>(tried: Promise<Answer>): Promise<Answer> => {
      try {
        return await tried;
      } catch (error) {
        if (ec2ErrorKindOf(error) === 'unanswered') isInDoubt = true;
        throw error;
      }
    },
  };
};
