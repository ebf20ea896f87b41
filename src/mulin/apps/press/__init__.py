"""Community newspaper and website (社区报, 社区网): articles, issues, methods, logos and signs.

An article runs under a register number. What it says lies in typed blocks (`rules.blocks`), so that the newspaper, the
website, a letter and a loudspeaker say the same; what was published can be changed only with a correction everybody
sees, because its entry holds the hash of its words.
"""
