/** Marks the notice of a split in the StateLost condition. Plugins of other versions read it too, so it must not change. */
export const splitPhrase = "the members split into separate clusters";

/** Whether a message of the StateLost condition reports a split and no other loss. */
export const isSplitNotice = (message = "") => message.toLowerCase().startsWith(splitPhrase);
