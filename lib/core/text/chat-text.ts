/** The longest text in a chat message: half of what Slack takes as one text (Block Kit, "Section block": 3,000 characters). */
const MAX_CHAT_CHARACTERS = 1_500;

/**
 * The escapes for Slack, which reads `&`, `<` and `>` as markup wherever they stand (Slack, "Formatting message text", "Escaping
 * text"). A backtick is replaced, because it would end the text between backticks.
 */
const AS_TEXT: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '`': "'" };

/** Untrusted text, escaped and shortened so that it can stand between backticks in a chat's Markdown. */
export const escapeForChat = (text: string): string => {
  let said = '';
  for (const character of text) {
    const next = AS_TEXT[character] ?? character;
    if (said.length + next.length >= MAX_CHAT_CHARACTERS) return `${said}…`;
    said += next;
  }
  return said;
};
