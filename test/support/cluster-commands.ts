/** The commands of the flavor `cluster` for the local cloud, whose model ignores their text. */
export const COMMANDS_WITHOUT_QUORUM = {
  Init: 'start',
  Members: 'members',
  Leave: 'leave',
  Remove: 'remove',
};

/** Properties of the flavor `cluster` with which a new group is accepted. */
export const COMMANDS = { ...COMMANDS_WITHOUT_QUORUM, Quorum: 'majority' };
